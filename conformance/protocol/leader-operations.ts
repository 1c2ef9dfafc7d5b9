/**
 * Operations of the node adapter protocol at level L2: a node that leads over a log of which the suite is the consensus layer.
 *
 * The suite says who leads in which term, carries what the leader appends to the others, and says what is committed. The
 * node decides what it takes, in which form, and when: accepting a proposal and appending it are two requests, and so is
 * each step of the cutover, so that the suite can put any other request between them. Snapshots are a capability of their own.
 */
import { z } from 'zod';
import { crashed, logEntry, noArgs, unlessCrashed } from './shared.js';
import { hex, positiveU64, u32, u64 } from './values.js';

const reasonsOfNo = z.array(z.string().min(1)).min(1).describe('The cause first, then the errors that wrap it. Compared as a set.');

/** Who proposes: the classes of callers, each with what it is. By its class the gate knows whom to hold. */
export const CALLERS = {
  'client-write': 'A write of a client, made at this node.',
  'forwarded-write': 'A write of a client, forwarded by another node.',
  'lease-renewal': 'The leader renews its lease by itself.',
  'registration': 'A node registers itself as a writer. Without `data` it is the registration of this node, which it makes itself: its active raft key and the raft epoch of this run.',
  'pre-registration': 'The leader registers a new member.',
  'rotation': 'A key is rotated.',
  'storage-cutover': 'The storage envelope is enabled.',
  'bootstrap': 'The first keys.',
} as const;
export type Caller = keyof typeof CALLERS;
const caller = z.enum(Object.keys(CALLERS) as [Caller, ...Caller[]])
  .meta({ id: 'Caller', description: Object.entries(CALLERS).map(([name, about]) => `\`${name}\`: ${about}`).join(' ') });

/** The phases of the cutover, in their order; the last step leads back to the first. */
export const PHASES = ['idle', 'gated', 'drained', 'proposed', 'applied', 'switched'] as const;
export type Phase = (typeof PHASES)[number];
const phase = z.enum(PHASES).meta({ id: 'CutoverPhase', description: 'The phases of a cutover call, in their order.' });

/** The states of a ticket. */
export const TICKET_STATES = {
  accepted: 'In flight, not appended.',
  admitted: 'Appended, not applied.',
  done: 'Its own entry was applied. If the state machine refused it with an ordinary error, `refused` has the reasons.',
  refused: 'Not appended, and never will be. `refused` has the reasons.',
  cancelled: 'Not appended, and never will be: its caller left.',
  lost: 'It has no effect, and never will. The node lost its term before the append, or another entry was applied at that index.',
  unknown: 'Appended, and the node does not know the result: it halted or lost its term, or the caller left.',
} as const;
export type TicketState = keyof typeof TICKET_STATES;

/** So many tickets and calls that have ended are asked for again, the last of each: a node may forget what ended before them. */
export const REMEMBERED = 100;

/** What the caller of the cutover is told. Once it was told, it stays. */
export const cutoverAnswer = z.discriminatedUnion('is', [
  z.object({
    is: z.literal('applied'), index: positiveU64.describe('N, the cutover index.'),
    already: z.boolean().describe('True: it was applied before this call.'),
  }),
  z.object({ is: z.literal('not-appended'), reasons: reasonsOfNo }),
  z.object({ is: z.literal('unknown') }),
]).meta({
  id: 'CutoverAnswer',
  description: '`applied`: the cutover index is N. `not-appended`: this call has no effect, and never will. `unknown`: it may have an effect, and a later call says so.',
});
export type CutoverAnswerMessage = z.infer<typeof cutoverAnswer>;

// ── Arguments ───────────────────────────────────────────────────────────────────────────────────────────────

export const roleArgs = z.union([
  z.object({ is: z.literal('leader'), term: positiveU64.describe('Above every term that the node knows. The suite gives a term to one node only.') }),
  z.object({
    is: z.literal('follower'), term: positiveU64.optional().describe('The term of the new leader, if there is one.'),
    leader: z.string().min(1).optional().describe('The raft id of the new leader, if it is known.'),
  }),
]).meta({ id: 'RoleArgs' });
export const proposeArgs = z.object({
  source: caller,
  data: hex.optional().describe('The plaintext payload with its first byte. It may be left out only for `registration`.'),
}).meta({ id: 'ProposeArgs' });
const ticket = z.string().min(1).max(64).describe('As `propose` gave it: the node\'s own, and given once in the life of its process.');
export const ticketArgs = z.object({ ticket }).meta({ id: 'TicketArgs' });
const call = z.string().min(1).max(64).describe('As `cutover.begin` gave it: the node\'s own, and given once in the life of its process.');
export const callArgs = z.object({ call }).meta({ id: 'CallArgs' });
export const transferArgs = z.object({ to: z.string().min(1).describe('The node that shall lead, by its raft id.') }).meta({ id: 'TransferArgs' });
export const tickArgs = z.object({ ms: u32.describe('Milliseconds that pass for the gate, for calls and for proposals.') }).meta({ id: 'TickArgs' });

// ── Members of `ok` ─────────────────────────────────────────────────────────────────────────────────────────

const done = z.object({ crashed });
export const roleReply = z.object({
  entry: logEntry.optional().describe('Of a new leader: the no-op entry of its term, durable at the end of its log.'),
  crashed,
}).meta({ id: 'RoleReply' });
/** A caller that the node lets wait where another node would refuse. */
const waitsInNode = z.string().min(1).optional()
  .describe('The caller waits in the node, and nothing was done yet: the reason with which another node would refuse, such as `cutover-in-progress`. The suite then lets the caller leave.');
export const proposeReply = unlessCrashed(z.object({ ticket, waits: waitsInNode })).meta({ id: 'ProposeReply' });
export const admitReply = unlessCrashed(z.object({
  index: positiveU64, term: positiveU64, data: hex.describe('The data of the entry, as in the log.'),
})).meta({ id: 'AdmitReply' });
const answer = cutoverAnswer.optional().describe('The answer to the caller, once it is known.');
export const beginReply = unlessCrashed(z.object({ call, phase, waits: waitsInNode, answer })).meta({ id: 'CutoverBeginReply' });
export const stepReply = unlessCrashed(z.object({
  phase,
  waits: z.string().min(1).max(64).optional().describe('Nothing was done yet. A word of the node\'s own for what it waits for, such as "drain" or "apply".'),
  entry: logEntry.optional().describe('Of the step that appends: the cutover entry.'),
  answer,
})).meta({ id: 'CutoverStepReply' });
export const pollReply = unlessCrashed(z.object({ phase, answer })).meta({ id: 'CutoverPollReply' });
export const expireReply = unlessCrashed(z.object({ phase, answer: cutoverAnswer })).meta({ id: 'CutoverExpireReply' });

/** A snapshot: its last index and that entry's term, and its bytes. */
export const snapshotMessage = z.object({
  index: positiveU64, term: positiveU64,
  data: hex.describe('The header, then the state in a format of the node.'),
});
export type SnapshotMessage = z.infer<typeof snapshotMessage>;
export const takeReply = unlessCrashed(snapshotMessage).meta({ id: 'SnapshotTakeReply' });
export const installReply = unlessCrashed(z.object({ applied: u64.describe('The applied index afterwards.') })).meta({ id: 'SnapshotInstallReply' });

// ── What a node says of itself beyond level L1 ──────────────────────────────────────────────────────────────

const door = z.enum(['open', 'closed']);
/** Members of the answer to `state`, beside those of level L1. */
export const leaderState = {
  role: z.object({ is: z.enum(['leader', 'follower']), term: u64 }).describe('Whether the node leads, and the highest term that it knows since its start. "0" is none.'),
  gate: z.object({ users: door, admins: door }).describe('Whether the gate would accept a proposal of users, and of administrators. Of a follower: if it led.'),
  in_flight: z.int().min(0).describe('The number of proposals that a drain would wait for.'),
  tickets: z.array(z.object({
    ticket,
    state: z.enum(Object.keys(TICKET_STATES) as [TicketState, ...TicketState[]])
      .describe(Object.entries(TICKET_STATES).map(([name, about]) => `\`${name}\`: ${about}`).join(' ')),
    index: positiveU64.optional().describe('Where it was appended.'),
    refused: reasonsOfNo.optional(),
  })).describe(`The tickets since the start of the node, in their order: all that have not ended, and at least the last ${REMEMBERED} that have.`),
};

/** Operations of which a node may not know whether they happened: those of a proposal, and of the cutover. */
export const MAY_BE_UNKNOWN: ReadonlySet<string> = new Set([
  'propose', 'admit', 'cutover.begin', 'cutover.step', 'cutover.expire', 'admin', 'capability', 'admin.poll', 'admin.expire', 'members.add',
]);

/** By name, as those of level L1. */
export const leaderOperations = {
  'role': { args: roleArgs, ok: roleReply, needs: 'L2', about: 'Lead in this term, or follow. A new leader appends the no-op entry of its term. If the term is not above all that the node knows, it refuses with `term-old`.' },
  'propose': { args: proposeArgs, ok: proposeReply, needs: 'L2', about: 'Accept a proposal. It gets a ticket, is in flight, and keeps its form. Nothing is appended. The node refuses if the gate is closed to the caller, if it does not lead, or if it cannot wrap.' },
  'admit': { args: ticketArgs, ok: admitReply, needs: 'L2', about: 'Append the proposal of a ticket at the end of the log, in the term of the leader. It is durable when the node answers. If the node refuses, the proposal is never appended.' },
  'cancel': { args: ticketArgs, ok: done, needs: 'L2', about: 'The caller cancels. What was not appended never will be. What was appended stays.' },
  'cutover.begin': { args: noArgs, ok: beginReply, needs: 'L2', about: 'Begin a cutover: the checks of the call, and the first step. If the node refuses, nothing was done.' },
  'cutover.step': { args: callArgs, ok: stepReply, needs: 'L2', about: 'Take exactly one further step of the call, or say what it waits for. The step from `drained` appends the cutover entry.' },
  'cutover.poll': { args: callArgs, ok: pollReply, needs: 'L2', about: 'The phase of the call, and the answer to its caller. Nothing changes.' },
  'cutover.expire': { args: callArgs, ok: expireReply, needs: 'L2', about: 'The caller cancels. If the cutover entry is appended, the steps continue.' },
  'transfer': { args: transferArgs, ok: done, needs: 'L2', about: 'Ask the leader to hand over its leadership. `ok` means that it would. The suite then says who leads.' },
  'tick': { args: tickArgs, ok: done, needs: 'L2', about: 'Let time pass. There is no other clock for the gate, for calls and for proposals.' },
  'snapshot.take': { args: noArgs, ok: takeReply, needs: 'snapshot', about: 'Take a snapshot at the applied index. Nothing else changes.' },
  'snapshot.install': { args: snapshotMessage, ok: installReply, needs: 'snapshot', about: 'Install a snapshot of another node. It is durable when the node answers. If the node refuses, nothing has changed.' },
} as const;
