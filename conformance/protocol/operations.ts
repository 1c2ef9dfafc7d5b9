/**
 * Operations of the node adapter protocol beyond vectors: level L1, a replica that takes a committed log from the suite. Those of a
 * leader, level L2, are in leader-operations.ts, those of an operator in admin-operations.ts, and join them here.
 *
 * The suite is the consensus layer. It gives entries, says up to where they are committed, and has them applied; the
 * node owns its log and its state, on a real directory or on a virtual disk of its own that the suite can look into.
 */
import { z } from 'zod';
import { adminOperations } from './admin-operations.js';
import { leaderOperations, leaderState } from './leader-operations.js';
import { CRASH_STATUS } from './limits.js';
import { crashed, logEntry, noArgs, nothing, type LogEntryMessage } from './shared.js';
import { hex, u16, u32, u64 } from './values.js';

const reason = z.string().min(1);

/** The capabilities that this version asks of an adapter, beside its level. */
export const CAPABILITIES = {
  'disk.dir': 'Nodes keep real files below the directory that `open` names. `files` says where.',
  'disk.virtual': 'Nodes can also run on a disk of their own that loses what was not synced: `open` with `disk` "virtual", and `disk.list`, `disk.read`, `disk.write`, `disk.remove`.',
  'disk.faults': 'The virtual disk can refuse to sync: `open` with `fails`.',
  'start.options': 'Nodes can start with encryption off, with another KEK or none, and with members and raft groups: `open` with `as`.',
  'crash.points': 'Nodes crash at the points in `crashPoints`: `crash.arm`, `crash.disarm` and `crash.now`.',
  'snapshot.header': 'Nodes return the header of a snapshot taken now.',
  'snapshot': 'Nodes take and install snapshots: `snapshot.take` and `snapshot.install`.',
  'compact': 'Nodes remove the applied part of their log: `compact`.',
  'admin.enable': 'Nodes serve the admin RPCs `EnableRaftEnvelope` and `GetCapability`.',
  'admin': 'Nodes serve all eight admin RPCs, `members.add` and `sidecar.resync`. It implies `admin.enable`.',
  'disk.failures': 'Writes of a node that runs can fail: `disk.fail` and `disk.heal`.',
  'groups': 'A node runs several Raft groups in one process, each with its own log, keys and cutover: `open` with `group`.',
} as const;
export type Capability = keyof typeof CAPABILITIES;

/** For a capability, the wider one that can stand in for it. */
const IMPLIED_BY: Partial<Record<Capability, Capability>> = { 'admin.enable': 'admin', 'disk.dir': 'disk.virtual' };

/** Do the declared capabilities include this one, or one that implies it? */
export const hasCapability = (declared: readonly string[], capability: Capability): boolean =>
  declared.some((name) => name === capability || name === IMPLIED_BY[capability]);

/** Honest designs that differ from the usual one. An adapter declares them among its capabilities. No scenario needs them. */
export const WAYS = {
  'text.encode': 'The adapter makes the payload of a client request from its text: `text.encode`. Otherwise it is `00` and the text in UTF-8.',
  'members.kept': 'Nodes store their members and the number of Raft groups. `as` of `open` names them only when they change, and they hold until it names others.',
  'call.outlives-term': 'A call of the cutover continues when its node loses the term. The suite then takes its steps to the end. If the call waits, its caller cancels.',
} as const;
export type Way = keyof typeof WAYS;

export { CRASH_STATUS };

/** Roles of files: what `files` of the handshake maps to paths and patterns below the directory of a node. */
export const FILE_ROLES = {
  sidecar: 'The sidecar.',
  identity: 'The file beside the sidecar that holds the identity of the log.',
  log: 'The log: all files of its store.',
  fsm: 'The state of the state machine: all files of its store.',
} as const;
export type FileRole = keyof typeof FILE_ROLES;

export { logEntry, noArgs, nothing, type LogEntryMessage };

// ── Arguments ───────────────────────────────────────────────────────────────────────────────────────────────

/** What a virtual disk can refuse in one load. */
export const DISK_FAULTS = ['file-sync', 'directory-sync'] as const;
export type DiskFault = (typeof DISK_FAULTS)[number];
/** How a node is started. */
export const startOptions = z.object({
  encryption: z.boolean().optional().describe('False: encryption is off.'),
  kek: z.enum(['none', 'other']).optional().describe('`none`: no KEK is configured. `other`: a KEK that does not fit the keys of this run.'),
  members: z.array(z.string().min(1)).optional().describe('The raft ids of all members of the group, this node among them. Empty: none are known.'),
  groups: z.int().min(0).max(64).optional().describe('The number of Raft groups that share the sidecar. 1 if left out.'),
}).meta({ id: 'StartOptions', description: 'Start options. Without them a node starts with encryption on, with the KEK of the run, and without a list of members.' });
export type StartOptions = z.infer<typeof startOptions>;
export const openArgs = z.object({
  disk: z.enum(['dir', 'virtual']).describe('"dir": real files. "virtual": a disk of the node\'s own, empty at first, which it keeps until `reset`.'),
  directory: z.string().describe('Only for this node. With "dir" the path of an existing directory below `dataRoot`. With "virtual" only a name.'),
  sync: z.boolean().describe('False: the scenario is not about the disk, so the node may skip fsync.'),
  fails: z.enum(DISK_FAULTS).optional().describe('With "virtual", until the node is closed: no file in the directory of the sidecar can be synced ("file-sync"), or the directory itself cannot ("directory-sync"). All else works.'),
  as: startOptions.optional(),
  group: z.string().optional().describe('The Raft group of this replica. Left out: the first group of the node. For another one `node` of the requests is the raft id, `/` and this name.'),
}).meta({ id: 'OpenArgs' });
export const appendArgs = z.object({ entries: z.array(logEntry).min(1) }).meta({ id: 'AppendArgs' });
export const commitArgs = z.object({ to: u64 }).meta({ id: 'CommitArgs' });
export const applyArgs = z.object({
  to: u64.optional().describe('Apply up to this index, but never above the commit index. Absent: up to the commit index.'),
  step: z.boolean().optional().describe('True: apply entries until one produces a result. Empty `results` mean that nothing is left.'),
}).meta({ id: 'ApplyArgs' });
export const crashArmArgs = z.object({
  point: z.string().describe('One of `crashPoints`.'),
  nth: z.int().min(1).describe('Crash when the point is reached this many times, counted from now.'),
  power: z.boolean().optional().describe('True: the power fails too, and what was not synced is lost: all of it, or a part if `chance` is there. Only on a virtual disk.'),
  chance: z.string().min(1).optional().describe('Only beside `power`. The loss is drawn from this text and the seed of the handshake, the same from the same: of what was not synced a part survives, as a disk may have it (in another order, or torn in the middle of a write). A node that knows no such loss loses all.'),
}).meta({ id: 'CrashArmArgs' });
export const crashNowArgs = z.object({
  power: z.boolean().optional().describe('True: the power fails too, and what was not synced is lost. Only on a virtual disk.'),
}).meta({ id: 'CrashNowArgs' });
export const diskPathArgs = z.object({ path: z.string().describe('Below the directory of the node, with `/` between its parts.') }).meta({ id: 'DiskPathArgs' });
/** What of a node can fail to be written. */
export const WRITTEN = ['log', 'fsm', 'sidecar'] as const;
export const diskFailArgs = z.object({
  what: z.enum(WRITTEN).describe('The role whose files cannot be written.'),
  from: z.int().min(1).describe('1: the next write fails. 2: the next one is done, and the one after it fails.'),
}).meta({ id: 'DiskFailArgs' });
export const textArgs = z.object({ text: z.string() }).meta({ id: 'TextEncodeArgs' });
export const diskWriteArgs = diskPathArgs.extend({ data: hex }).meta({ id: 'DiskWriteArgs' });

// ── Members of `ok` ─────────────────────────────────────────────────────────────────────────────────────────

/** The result of applying one entry. */
export const applied = z.object({
  index: u64,
  outcome: z.enum(['apply', 'skip', 'drop', 'reapply']).describe('`apply`: the state machine got it. `skip`: passed over, and applied from now on. `drop`, `reapply`: it was applied before; the state machine did not get it again, or did.'),
  refused: z.array(reason).optional().describe('The reasons, if the state machine refused it with an ordinary error.'),
}).meta({ id: 'Applied' });
export type AppliedMessage = z.infer<typeof applied>;

export const openReply = z.object({
  results: z.array(applied).optional().describe('The entries that the start applied again. Only entries that were applied before.'),
  crashed,
}).meta({ id: 'OpenReply' });
export const appendReply = z.object({ last: u64.optional().describe('Index of the last entry of the log.'), crashed }).meta({ id: 'AppendReply' });
export const applyReply = z.object({
  applied: u64.optional().describe('The applied index afterwards.'),
  results: z.array(applied).default([]).describe('In the order of the log. Empty if there was nothing to apply. A `drop` may be left out.'),
  crashed,
}).meta({ id: 'ApplyReply' });
export const compactReply = z.object({ through: u64.optional().describe('The applied index: the log was removed up to here.'), crashed }).meta({ id: 'CompactReply' });
export const headerReply = z.object({ header: hex }).meta({ id: 'SnapshotHeaderReply' });

/** What a node says of itself. Members that a node does not know are left out, never null; checks that need them then fail as unsupported. */
export const stateReply = z.object({
  applied: u64,
  cutover: u64.describe('The cutover index that the node uses. "0" is none.'),
  wrap: z.boolean().describe('The wrap switch.'),
  halted: z.array(reason).nullable().describe('The reasons for which the node halted, or null.'),
  sidecar: z.object({ index: u64, cutover: u64, storage: z.boolean(), storage_cutover: u64 }).nullable().describe('The content of the file, or null if there is none.'),
  keys: z.array(z.object({ id: u32, purpose: z.enum(['storage', 'raft']), epoch: u16, loaded: z.boolean(), active: z.boolean() })).describe('The keys in the sidecar, by ascending id. `loaded` says whether the node has the key in memory.'),
  epochs: z.object({ storage: u16, raft: u16 }).describe('The epochs of this run of the process.'),
  registry: z.array(z.object({ dek_id: u32, full_node_id: u64, first_seen: u16, last_seen: u16 })).describe('By ascending dek_id, then by the low 16 bits of full_node_id.'),
  lease_ms: u64.describe('The lease ceiling.'),
  log: z.object({ first: u64, last: u64, commit: u64 }).describe('First and last index of the log ("0" if it is empty) and the commit index. After a snapshot `first` is the next index, and `last` is at least the index of the snapshot.'),
  chain: hex.describe('A hash over all payloads that the state machine got. docs/operations.md defines it.'),
  ...leaderState,
}).partial().required({ applied: true }).meta({ id: 'StateReply' });
export type StateMessage = z.infer<typeof stateReply>;

const reached = z.object({ reached: z.boolean() }).meta({ id: 'CrashDisarmReply' });
const diedNow = z.object({ crashed }).meta({ id: 'CrashNowReply' });
const paths = z.object({ paths: z.array(z.string()).describe('In any order.') }).meta({ id: 'DiskListReply' });
const payload = z.object({ data: hex.describe('The payload with its first byte, as the state machine gets it.') }).meta({ id: 'TextEncodeReply' });
const content = z.object({ data: hex.nullable() }).meta({ id: 'DiskReadReply' });

/** The operations by name: arguments, members of `ok`, the level or capability that they need, and what they do. */
export const operations = {
  'open': { args: openArgs, ok: openReply, needs: 'L1', about: 'Start the node from its directory. It applies nothing, and knows of no commit index. If it cannot start, it refuses with the reason.' },
  'close': { args: noArgs, ok: nothing, needs: 'L1', about: 'Stop the node cleanly, also a halted one. If it is not open, answer `ok`.' },
  'append': { args: appendArgs, ok: appendReply, needs: 'L1', about: 'Put entries into the log. They are durable when the node answers. They overwrite what is not committed, from the first given index on.' },
  'commit': { args: commitArgs, ok: nothing, needs: 'L1', about: 'Set the commit index. The suite sends it again after every `open`.' },
  'apply': { args: applyArgs, ok: applyReply, needs: 'L1', about: 'Apply committed entries. If the node halts, it answers `halted` with the index, and with the `results` before it.' },
  'state': { args: noArgs, ok: stateReply, needs: 'L1', about: 'The state of the node, also of a halted one. All fields but `applied` are optional.' },
  'snapshot.header': { args: noArgs, ok: headerReply, needs: 'snapshot.header', about: 'The first bytes of a snapshot taken now.' },
  'compact': { args: noArgs, ok: compactReply, needs: 'compact', about: 'Remove the log up to the applied index, durably. The node keeps a snapshot instead. Later entries stay.' },
  'text.encode': { args: textArgs, ok: payload, needs: 'text.encode', about: 'The payload of a client request with this text. The node need not be open. Put the text into a value, not into a key: the suite searches the disk for it, and keys stay readable.' },
  ...leaderOperations,
  ...adminOperations,
  'crash.arm': { args: crashArmArgs, ok: nothing, needs: 'crash.points', about: `Crash at a point. The node need not be open yet.` },
  'crash.disarm': { args: noArgs, ok: reached, needs: 'crash.points', about: 'Disarm the point, and say whether this process has reached it.' },
  'crash.now': { args: crashNowArgs, ok: diedNow, needs: 'crash.points', about: `Crash now. On real files the process exits and does not answer. Afterwards nothing is armed.` },
  'disk.list': { args: noArgs, ok: paths, needs: 'disk.virtual', about: 'The paths of all files on the virtual disk of the node, below its directory.' },
  'disk.read': { args: diskPathArgs, ok: content, needs: 'disk.virtual', about: 'The bytes of a file, or null if there is none.' },
  'disk.write': { args: diskWriteArgs, ok: nothing, needs: 'disk.virtual', about: 'Write a file, durably, while the node is closed. Make missing directories.' },
  'disk.fail': { args: diskFailArgs, ok: nothing, needs: 'disk.failures', about: 'Writes to these files fail from now on, or after some more. A failed write changes nothing. Reads work. The node continues to run.' },
  'disk.heal': { args: noArgs, ok: nothing, needs: 'disk.failures', about: 'All writes work again. The node may be open or closed.' },
  'disk.remove': { args: diskPathArgs, ok: nothing, needs: 'disk.virtual', about: 'Remove a file, durably, while the node is closed. A missing file is no error.' },
} as const satisfies Readonly<Record<string, { readonly args: z.ZodType; readonly ok: z.ZodType; readonly needs: 'L1' | 'L2' | Capability | Way; readonly about: string }>>;
export type OperationName = keyof typeof operations;

/** The arguments of an operation, checked. */
export type OperationArgs<Name extends OperationName> = z.output<(typeof operations)[Name]['args']>;
/** The members of `ok` as an adapter writes them: what has a default may be left out. */
export type OperationAnswer<Name extends OperationName> = z.input<(typeof operations)[Name]['ok']>;

export const isOperation = (name: string): name is OperationName => Object.hasOwn(operations, name);
