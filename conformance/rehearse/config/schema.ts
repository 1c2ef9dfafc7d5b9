/**
 * The schema of the cluster file, which is all that a rehearsal knows of a store: how to start, call and cut it over.
 */
import { z } from 'zod';

/** The calls that a client program can take. */
const CALLS = ['write', 'read', 'cutover', 'leader', 'lead', 'encrypt_storage'] as const;

export type Call = typeof CALLS[number];

const command = (what: string): z.ZodString => z.string().min(1).describe(`Shell command: ${what}`);

export const clusterFile = z.strictObject({
  $schema: z.string().optional(),
  name: z.string().min(1).max(100).describe('What the report calls the cluster.'),
  nodes: z.int().min(1).max(9).optional().describe('The number of nodes, which are called n1, n2 and so on. Default: 3.'),
  before: command('runs once, before the first node starts.').optional(),
  start: command('starts a node and stays in the foreground. The same command starts it again.'),
  peer: z.string().min(1).optional().describe('The text for one other node, with {id} and {address} of that node. {peers} in "start" is this text for each of them.'),
  ready_text: z.string().min(1).optional().describe('The node is ready when it prints this.'),
  ready_command: command('exits with 0 when the node is ready. It is repeated until then.').optional(),
  after: command('runs once, when all nodes are ready. It is repeated until it exits with 0.').optional(),
  write: command('stores {value} under {key}. Exit code 0: it is stored. Any other: the outcome is unknown.').optional(),
  read: command('prints the value of {key}. Exit code 0, or the text of "absent": the store has answered.').optional(),
  absent: z.string().min(1).optional().describe('"read" prints this when there is no such key. Default: it prints nothing then, and exits with 0.'),
  client: z.string().min(1).describe('In place of "write" and "read", and faster: http://{address}/PATH/{key} for PUT and GET, redis://{address} for SET and GET, or a shell command. The command is a program that takes all calls as lines of JSON, many at a time; "cutcheck admin client --help" shows them.').optional(),
  client_for: z.array(z.enum(CALLS)).min(1).optional().describe('The calls that the program of "client" takes. The commands of this file make the other calls. Default: all calls.'),
  stale_reads: z.boolean().optional().describe('True: a read may return an older value for a moment, and that is not a failure.'),
  cutover: command('requests the cutover. Exit code 0: it is done, now or earlier. Optional in a file with "restart".').optional(),
  cutover_seconds: z.int().min(1).max(3_600).optional().describe('The timeout of the cutover request, in seconds. Default: 30.'),
  restart: z.union([command('starts a node with the new configuration, like "start". The change restarts one node after the other with it.'), z.array(z.string().min(1)).min(1).max(9)])
    .describe('Shell command: starts a node with the new configuration, like "start". The change restarts one node after the other with it. A list: each command is one round over all nodes.').optional(),
  downtime: z.boolean().optional().describe('True: each round of "restart" stops all nodes, and then starts all.'),
  longest_gap: z.number().positive().max(86_400).optional().describe('The longest time in seconds without an acknowledged write, outside faults. Default: 30, and 10 after the last fault; no limit with "downtime".'),
  healthy: command('exits with 0 when all nodes are there and have caught up. It is repeated until then: before the first client, and after each restart.').optional(),
  took_effect: command('exits with 0 if the change has taken effect on the node {id}. It runs for each node at the end.').optional(),
  leader: command('prints the id of the node that leads.').optional(),
  lead: command('transfers leadership to the node {id}.').optional(),
  rotate: command('rotates a key.').optional(),
  encrypt_storage: command('encrypts the values in the storage from now on.').optional(),
  join: command('starts the node {id}, which joins the running cluster. Like "start".').optional(),
  join_ready: command('exits with 0 when the node {id}, which "join" has started, can be added. Default: it is added when it is ready as the others are.').optional(),
  add: command('adds the node {id}, which "join" has started at {announced}. It is repeated until it exits with 0.').optional(),
  snapshot_text: z.string().min(1).optional().describe('A node prints this when it has installed a snapshot.'),
  compact: command('compacts the log of the node at {address}, so that a node that was down needs a snapshot.').optional(),
  applied: command('prints the index up to which the node at {address} has applied its log.').optional(),
  log_files: z.array(z.string().min(1)).optional().describe('Files and directories below {dir} that hold the Raft log.'),
  log: command('prints the log of the node {id}, in the form that "cutcheck audit --help" shows.').optional(),
});

export type ClusterFile = z.infer<typeof clusterFile>;

/** Returns the command of each round of "restart". */
export const roundsOf = ({ restart }: Pick<ClusterFile, 'restart'>): readonly string[] => restart === undefined ? [] : typeof restart === 'string' ? [restart] : restart;
