/** The reference page of the protocol, `docs/protocol.md`, made from the same schemas as everything else. */
import type { z } from 'zod';
import { adminOperations } from '../../../conformance/protocol/admin-operations.js';
import { leaderOperations, REMEMBERED } from '../../../conformance/protocol/leader-operations.js';
import { helloArgs, helloReply, level, MAX_DEPTH, MAX_LINE, MIN_LINE, outcomes, PROTOCOL, request, vecArgs, vecReply } from '../../../conformance/protocol/messages.js';
import { CAPABILITIES, CRASH_STATUS, FILE_ROLES, operations, WAYS, type OperationName } from '../../../conformance/protocol/operations.js';
import { cell, explainingOnce, schemaOf, typesOf, wrapped, type Node, type TypeBlock } from './type-text.js';

/** An answer without its crash on a virtual disk, which the page states once for all of them. */
const living = (node: Node): Node => ({
  ...node, ...(node.anyOf !== undefined && { anyOf: node.anyOf.filter(({ properties = {} }) => Object.keys(properties).join() !== 'crashed') }),
  ...(node.properties !== undefined && { properties: Object.fromEntries(Object.entries(node.properties).filter(([name]) => name !== 'crashed')) }),
});
const only = (node: Node): Node => node.anyOf?.length === 1 ? node.anyOf[0] ?? node : node;
const isEmpty = (node: Node): boolean => node.properties !== undefined && Object.keys(node.properties).length === 0;

const isLevel = (needs: string): boolean => level.options.some((each) => each === needs);
const isOfLeaders = (name: string): boolean => Object.hasOwn(leaderOperations, name);
const isOfOperators = (name: string): boolean => Object.hasOwn(adminOperations, name);

/** One operation: what it does, what it takes and what it answers. */
const operationPart = (name: OperationName, typeBlock: TypeBlock): string[] => {
  const { args, ok, needs, about } = operations[name];
  const types = [['args', schemaOf(args)], ['ok', name === 'crash.now' ? schemaOf(ok) : only(living(schemaOf(ok)))]] as const;
  return [
    `#### \`${name}\``, '', ...wrapped(`${isLevel(needs) ? `Level ${needs}.` : `Capability \`${needs}\`.`} ${about}`), '',
    ...typeBlock(types.filter(([, node]) => !isEmpty(node))),
  ];
};
const operationParts = (chosen: (name: string) => boolean, typeBlock: TypeBlock): string[] =>
  (Object.keys(operations) as OperationName[]).filter(chosen).flatMap((name) => operationPart(name, typeBlock));

/** Names and what they mean. */
const nameTable = (first: string, names: Readonly<Record<string, string>>): string[] =>
  [`| ${first} | meaning |`, '|---|---|', ...Object.entries(names).map(([name, about]) => `| \`${name}\` | ${cell(about)} |`), ''];
/** The same, where the texts are longer than a table can take. */
const nameList = (names: Readonly<Record<string, string>>): string[] => [...Object.entries(names).flatMap(([name, about]) => wrapped(`\`${name}\`: ${about}`, '- ', '  ')), ''];

const messages: readonly z.ZodType[] = [request, ...Object.values(outcomes), helloArgs, helloReply, vecArgs, vecReply, ...Object.values(operations).flatMap(({ args, ok }) => [args, ok])];

const HEAD = `Version ${PROTOCOL.max}. This is the reference for stores that follow Stage 6E; start with [Connect a Stage 6E store](adapter-guide.md).
The profile \`safety\` has [its own protocol](safety-protocol.md).

The runner starts an adapter as a child process, writes requests to its stdin and reads replies from its stdout.

- Each message is one JSON object on one line: UTF-8, ended by \`\\n\`, no byte order mark.
- A line has at most ${MAX_LINE} bytes and ${MAX_DEPTH} levels of nesting. An adapter may ask for shorter lines, down to
  ${MIN_LINE} bytes.
- One request is outstanding at a time. The reply repeats its \`id\`.
- stdout belongs to the protocol. stderr is free, and the runner keeps it for the report.
- Readers ignore unknown fields.

The same types are in \`schemas/\` as JSON Schema.

## Notation

- **Bytes** are lower-case hex, two digits a byte, without spaces.
- **64-bit integers** are decimal strings, since JSON numbers lose precision. Smaller integers are numbers.
- **\`null\`** means "not there". It is not the same as an empty string, list or object.
- \`name?\` is an optional field. \`[X]\` is a list of X. \`{name: X}\` is a map.
- A name with a capital letter, such as \`LogEntry\`, is defined under [Types](#types).
- A field that recurs with the same meaning has its comment where it first occurs.

\`\`\`
→ {"id":0,"op":"hello","args":{"protocol":{"min":1,"max":1},…}}
← {"id":0,"ok":{"protocol":1,"implementation":{"name":"my-node"},"level":"L0","profile":"repaired","formats":{"raft-envelope":["codec"]}}}
→ {"id":1,"op":"vec","args":{"format":"raft-envelope","group":"aad","input":{"key_id":8,"version":1}}}
← {"id":1,"ok":{"result":"valid","observed":{"aad":"520100000008"}}}
\`\`\`
`;

const REPLIES = `A reply holds the \`id\` of its request and exactly one of six outcomes. A refusal is a correct answer, not an error of
the adapter.
`;

const HELLO = `The first request. Directly after it the runner asks for an operation with a random name. Answer that with
\`unsupported\`.
`;

const DESIGNS = `These optional declarations describe a node that differs from what the scenarios assume.

- **Its log does not begin at 1.** Declare \`firstIndex\`. The suite shifts every index that it sends or receives, also in the
  header of a snapshot. Reports and scenarios count from 1.
- **Its log entries have another layout.** Declare \`"wire": "own"\`, and
  [translate the entries](adapter-guide.md#your-own-entry-format).
- **Its process ends when it refuses to start a node.** Declare the status in \`exits\`. This works only with real files.
- **Start-up replays applied entries.** Return these entries in \`results\` of \`open\`. Entries above the
  highest index that was ever applied wait for \`apply\`. If the start halts, return \`halted\` from the next \`apply\`.
- **It blocks a call instead of refusing it.** Return \`waits\` from \`propose\` or \`cutover.begin\`. The suite cancels
  the call at once (\`cancel\`, \`cutover.expire\`), and treats the reason as a refusal. Only the scenarios
  \`gate/waiting-*\` let the caller wait until the gate opens.

The others are declared in \`caps\`:
`;

const NODES = `\`node\` of the request names the replica by its raft id. [L1: a replica](operations.md#l1-a-replica) has examples.

- \`halted\`: the replica stopped before an entry. From then on it answers only queries such as \`state\`, and \`close\`.
  Mutating requests get \`refused\` with \`replica-halted\`, or \`halted\` again.
- \`fault\`: the request is invalid, such as one for a node that is not open.
- \`unsupported\`: the operation belongs to a capability that the adapter has not declared.
`;

const LEADERS = `[L2: a leader](operations.md#l2-a-leader) has examples.

- The runner never asks for a ticket or a call that the open node has not given. Answer \`fault\` if it happens.
- \`propose\`, \`admit\` and \`cutover.*\` may have the outcome \`unknown\`, if the result is indeterminate.
- A node may forget tickets and calls that have ended, but not the last ${REMEMBERED} of each.
- Replies must be consistent. Each ticket and each call gets a new name. A leader appends after the last entry of its
  log, in its term. A step leads to the next phase only. Queries have no side effects. An answer to a caller never
  changes.
`;

const OPERATORS = `[Calls of an operator](operations.md#calls-of-an-operator) has an example. Omitted fields of a request are 0 or empty.

| call | fields of its response |
|---|---|
| \`GetCapability\` | those of \`CapabilityReport\` |
| \`GetSidecarState\` | \`wrapped_deks_by_id\`, \`active_storage_id\`, \`active_raft_id\`, \`storage_envelope_active\`, \`raft_envelope_cutover_index\`, \`writer_registry_for_caller\`, \`latest_applied_index\` |
| \`ResyncSidecar\` | the same, but \`leader_latest_applied_index\` in place of the last; also \`storage_envelope_cutover_index\` and \`purposes_by_id\` |
| \`RotateDEK\`, \`RegisterEncryptionWriter\` | \`applied_index\` |
| \`BootstrapEncryption\` | \`applied_index\`, \`was_already_active\` |
| \`EnableRaftEnvelope\` | \`applied_index\`, \`was_already_active\`, \`capability_summary\` |
| \`EnableStorageEnvelope\` | the same, and \`cutover_index_unknown\` |

The maps have a key id as the name. In \`purposes_by_id\`, 1 means storage and 2 raft. \`writer_registry_for_caller\` has
the caller's last epoch under each key.
`;

const FILES = `With \`disk.dir\` the suite changes the files of a closed node: it truncates them, flips bits and restores older copies.
\`files\` in the answer to \`hello\` gives their paths, relative to the node's directory. \`*\` stands for a part of a name,
\`**\` for any directories. Leave out a role that your node does not have.
`;

const CRASHES = `With \`crash.points\` a node crashes at [a point](operations.md#crash-points) that the suite names.
The suite arms a point for its first hit, then for its second, and so on, until \`crash.disarm\` says that it
was not reached. A crash disarms the point.

- On real files the adapter process exits with status ${CRASH_STATUS} in the middle of the operation. It answers nothing
  and closes nothing. The suite starts another process and opens the node in the same directory.
- On a virtual disk the process continues. The operation answers \`{"crashed": "NAME OF THE POINT"}\`, also where a type
  below has no such field. The node is closed, and its disk stays as it was at that moment.
- With \`power\` the virtual disk also loses data that was not fsynced: all of it, or with \`chance\` a random part. That part
  may consist of bytes, 512-byte sectors, directory entries or whole batches.

The interrupted step must be atomic for the sidecar and for the state, separately. The state is never newer
than the sidecar. When the suite repeats the step, the node ends where it would have been without the crash.
`;

const END = `\`reset\` closes all nodes and forgets them, with their virtual disks and armed points. Files in directories of the suite
stay. An adapter without nodes answers \`ok\`. \`bye\` is the last request: answer \`{"id":…,"ok":{}}\` and exit with status
0.
`;

/** The whole page in Markdown. */
export const protocolPage = (): string => pageWith(explainingOnce());

const pageWith = (typeBlock: TypeBlock): string => [
  '<!-- Made by `npm run generate` from conformance/protocol and test/tools/publish; change it there. -->',
  '# The adapter protocol', '', HEAD,
  '## Request', '', ...typeBlock([['request', schemaOf(request)]]),
  '## Reply', '', REPLIES, ...typeBlock(Object.entries(outcomes).map(([name, schema]) => [name, schemaOf(schema)])),
  '## `hello`', '', HELLO, ...typeBlock([['args', schemaOf(helloArgs)], ['ok', schemaOf(helloReply)]]),
  '### Capabilities', '', ...nameList(CAPABILITIES),
  '### Other designs', '', DESIGNS, ...nameList(WAYS),
  '### Files', '', FILES, ...nameTable('role', FILE_ROLES),
  '## `vec`', '', 'One test vector. [Formats](formats.md) has the inputs and outputs of every group. A refusal of the code under test is data in `ok`, not an outcome.', '',
  ...typeBlock([['args', schemaOf(vecArgs)], ['ok', schemaOf(vecReply)]]),
  '## The operations of a node', '', NODES, ...operationParts((name) => !isOfLeaders(name) && !isOfOperators(name), typeBlock),
  '### Crashes', '', CRASHES,
  '### A node that leads', '', LEADERS, ...operationParts(isOfLeaders, typeBlock),
  '### Calls of an operator', '', OPERATORS, ...operationParts(isOfOperators, typeBlock),
  '## `reset`, `bye`', '', END,
  '## Types', '', ...typeBlock(typesOf(messages)),
].join('\n');
