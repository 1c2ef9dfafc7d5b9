/**
 * Messages of the node adapter protocol, version 1: one JSON object a line, UTF-8, over the adapter's stdin and stdout.
 *
 * The runner sends a request and waits for the reply with the same id before it sends the next. A reply holds exactly
 * one of six outcomes. A refusal is a correct answer, not an error: `fault` alone says that the adapter itself broke.
 * Within one protocol number only additive changes are made, so a reader ignores members that it does not know.
 */
import { z } from 'zod';
import { hex, positiveU64, u64 } from './values.js';
import { vectorClass } from './formats/format.js';
import { MAX_DEPTH, MAX_LINE, MIN_LINE } from './limits.js';
import { applied, FILE_ROLES } from './operations.js';
import { byKit } from './shared.js';

/** The protocol numbers that this suite speaks. */
export const PROTOCOL = { min: 1, max: 1 } as const;
export { MAX_DEPTH, MAX_LINE, MIN_LINE };

export const level = z.enum(['L0', 'L1', 'L2', 'L3']);
export type Level = z.infer<typeof level>;
/** What is demanded: the proposal to the letter, or as the repair rules complete it. */
export const profile = z.enum(['proposal', 'repaired']);
export type Profile = z.infer<typeof profile>;

const reason = z.string().min(1).describe('A published reason, or a name that `reasons` of the handshake maps to one.');
const id = z.int().min(0).describe('The runner chooses this number. Repeat it in the reply.');

// ── Requests ────────────────────────────────────────────────────────────────────────────────────────────────

export const helloArgs = z.object({
  protocol: z.object({ min: z.int().min(1), max: z.int().min(1) }).describe('The range of protocol versions that the runner supports.'),
  suite: z.string().describe('The version of the suite.'),
  digest: z.string().describe('A hash of the vectors and the spec of the suite.'),
  profile: profile.describe('The profile that this run judges.'),
  seed: hex.describe('The seed of the run. Derive simulated faults from it, so that a run can be repeated.'),
  dataRoot: z.string().describe('A directory for the adapter, removed after the run. The directories of nodes are below it.'),
  kek: hex.describe('The key-encryption key for the nodes of this run, 32 bytes. It is made for the run, and is no secret.'),
  nodeIds: z.array(z.string()).describe('The raft ids of the nodes that the run may open. `node` of a request is one of them, or begins with one.'),
}).meta({ id: 'HelloArgs' });

export const vecArgs = z.object({
  format: z.string(),
  group: z.string(),
  input: z.record(z.string(), z.unknown()).describe('The input that conformance/vectors/formats.md defines for the group. It is never abbreviated, even if the vector file is.'),
}).meta({ id: 'VecArgs', description: 'One vector. The expectation and the id of the case are never sent.' });

export const request = z.object({
  id,
  op: z.string().min(1).describe('`hello`, `vec`, `reset`, `bye`, or an operation of a node. If the adapter does not support an operation, it answers `unsupported`.'),
  node: z.string().optional().describe('The raft id of the node, if the operation belongs to one. If the node runs several Raft groups, the name of each further one follows a slash: `n1/b`.'),
  args: z.record(z.string(), z.unknown()),
}).meta({ id: 'Request' });
export type Request = z.infer<typeof request>;

// ── Replies ─────────────────────────────────────────────────────────────────────────────────────────────────

export const helloReply = z.object({
  protocol: z.int().min(1).describe('The highest protocol version that both sides support.'),
  implementation: z.object({
    name: z.string().min(1), version: z.string().optional(), language: z.string().optional(), issues: z.string().optional(),
  }).describe('The store under test, as the report names it. `issues` is the address of its issue tracker.'),
  level: level.describe('The highest level that the adapter can answer.'),
  profile: profile.describe('The profile that the implementation claims.'),
  formats: z.record(z.string(), z.array(vectorClass)).describe('Maps each vector format that the adapter answers to its classes. The store must pass every one that you declare.'),
  caps: z.array(z.string()).default([]).describe('Capabilities beyond the level. Unknown names are ignored.'),
  limits: z.object({
    maxLine: z.int().min(MIN_LINE).max(MAX_LINE).optional(), maxNodes: z.int().min(1).optional(),
  }).default({}).describe('The longest request line that the adapter can read, in bytes, and the most nodes that it can run.'),
  files: z.record(z.string(), z.string()).default({})
    .describe(`Maps each file role (${Object.keys(FILE_ROLES).map((name) => `\`${name}\``).join(', ')}) to its path below the directory of a node, or to a pattern with \`*\` and \`**\`.`),
  crashPoints: z.array(z.string()).default([]).describe('The points at which a node can crash on request. Put one after each effect that is visible on the disk.'),
  choices: z.record(z.string(), z.string()).default({}).describe('For each clause that leaves a choice, name the alternative that your store implements. The suite tests only that one.'),
  reasons: z.record(z.string(), z.string()).default({}).describe("Maps your store's own error names to the reasons of docs/reasons.md."),
  firstIndex: positiveU64.optional().describe('The index of the first entry that a new node accepts, if it is above 1.'),
  wire: z.literal('own').optional()
    .describe('`own`: the log entries of the store have another layout than those of the suite, and the adapter translates them. The suite then accepts any reason for an entry that fails to decrypt.'),
  stateEncrypted: z.boolean().optional()
    .describe('Set this if the store encrypts its state too, from the cutover of the log on. The search for plaintext then needs no `sidecar` in `state`.'),
  exits: z.record(z.string().regex(/^[0-9]{1,3}$/), reason).optional()
    .describe('If your process exits when it refuses to start a node, map each such exit status to its reason. Any other exit counts as a crash.'),
  kit: z.object({
    name: z.string().min(1),
    reasons: z.array(z.string()).optional().describe('The kit refuses with these reasons, without asking the store.'),
    clauses: z.array(z.string()).optional().describe('The kit implements these clauses.'),
    operations: z.array(z.string()).optional().describe('The kit answers these operations.'),
    raceDetector: z.boolean().optional().describe('The Go adapter was built with `-race`.'),
  }).optional()
    .describe('What a kit answers in place of the store. The report marks those checks, since they test only the kit.'),
}).meta({ id: 'HelloReply' });
export type HelloReply = z.infer<typeof helloReply>;
/** The same as an adapter writes it: what is optional may be left out. */
export type HelloAnswer = z.input<typeof helloReply>;

/** Verdict on one vector. */
export const vecReply = z.object({
  result: z.enum(['valid', 'invalid', 'skip', 'halt']),
  reasons: z.array(reason).default([]).describe('List the root cause first, then the errors that wrap it. The suite compares them as a set, so a surplus reason fails too.'),
  observed: z.record(z.string(), z.unknown()).default({}).describe('The outputs of the group.'),
}).meta({ id: 'VecReply' });
export type VecReply = z.infer<typeof vecReply>;
/** The same as an adapter writes it. */
export type VecAnswer = z.input<typeof vecReply>;

const reasonsOfNo = z.array(reason).min(1).describe('List the root cause first, then the errors that wrap it.');
const text = z.string().optional();

/** The six outcomes. */
export const outcomes = {
  ok: z.record(z.string(), z.unknown()).describe('The operation succeeded. The fields depend on the operation.'),
  refused: z.object({ reasons: reasonsOfNo, detail: text, by_kit: byKit })
    .describe('The node refused the operation. Many checks expect this outcome. '
      + 'Nothing has changed, unless the spec says otherwise, as it does for a failed write.'),
  halted: z.object({
    reasons: reasonsOfNo, index: u64.optional(), results: z.array(applied).optional().describe('In a reply to `apply`, the results of the entries before the halt.'), detail: text,
    trace: text,
  }).describe('The replica halted before the entry at this index.'),
  unsupported: z.object({ what: z.string() }).describe('The adapter does not support this. If the handshake declared it, that is a failure.'),
  unknown: z.object({ detail: text }).describe('The node cannot tell whether the operation took effect, as after a failed log write. Use it only for proposals, the cutover and admin calls.'),
  fault: z.object({
    message: z.string(), trace: text,
    panic: z.boolean().optional().describe(
      'Set this for a panic or an unexpected exception in the store. It fails the run, whichever check meets it.'),
  }).describe('The adapter itself failed, which always fails the check. Put the stack trace into `trace`.'),
};
export type OutcomeKind = keyof typeof outcomes;

const reply = <K extends OutcomeKind>(kind: K) => z.object({ id, [kind]: outcomes[kind] } as { id: typeof id } & { [P in K]: (typeof outcomes)[P] });

/** A reply: the id of its request and exactly one outcome. */
export const replyShapes = {
  ok: reply('ok'), refused: reply('refused'), halted: reply('halted'),
  unsupported: reply('unsupported'), unknown: reply('unknown'), fault: reply('fault'),
};
export const replySchema = z.union([
  replyShapes.ok, replyShapes.refused, replyShapes.halted, replyShapes.unsupported, replyShapes.unknown, replyShapes.fault,
]).meta({ id: 'Reply' });
export type Reply = z.infer<typeof replySchema>;

/** What an adapter may send unasked: one event of a trace. */
export const event = z.object({ event: z.string() }).loose().meta({ id: 'Event' });

/** The names of the outcomes that a parsed reply holds; a good reply holds one. */
export const outcomesIn = (parsed: Readonly<Record<string, unknown>>): OutcomeKind[] =>
  (Object.keys(outcomes) as OutcomeKind[]).filter((kind) => Object.hasOwn(parsed, kind));
