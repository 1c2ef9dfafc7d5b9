/**
 * The ways in which the puppet can misbehave in the self-test, each by its permanent name: what it does, and what the runner must say of it. A few of
 * them are lawful and must pass; every other one must be seen, named and survived.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { CRASH_STATUS } from '../../protocol/limits.js';
import type { FailureKind } from '../../driver/events.js';
import type { Asked, Fault, Faults } from './puppet.js';
import type { Outcome } from './node.js';

/** What a run has to say: nothing is wrong, the vectors of the group or the scenario failed in this way, or the adapter cannot be driven. */
export type Due = 'conformant' | { readonly failure: FailureKind } | { readonly problem: RegExp };

export interface Misbehaviour {
  readonly says: string;
  readonly due: Due;
  /** What it is tried with: vectors, a node that follows, or one that leads. */
  readonly level: 'L0' | 'L1' | 'L2';
  readonly faults: Faults;
}

// ── What faults do ──────────────────────────────────────────────────────────────────────────────────────────────

/** Answers that instead, and does not do what is asked. */
export const instead = (outcome: Outcome): Fault => () => outcome;
/** Does what is asked, and answers with these members in the place of the right ones. */
export const but = (members: object | ((right: Members, asked: Asked) => object | undefined)): Fault => (asked) => {
  const { ok } = asked.right();
  return ok === undefined ? undefined : { ok: { ...ok, ...typeof members === 'function' ? members(ok, asked) : members } };
};
export type Members = Readonly<Record<string, unknown>>;
/** Has the faults on one node alone. */
export const on = (node: string, faults: Faults): Faults =>
  Object.fromEntries(Object.entries(faults).map(([op, fault]): [string, Fault] => [op, (asked) => asked.node.id === node ? fault(asked) : undefined]));
/** Holds the process for ever: only a signal ends it. */
export const stay = (): Promise<never> => new Promise(() => { setInterval(() => undefined, 60_000); });
/** Starts a child that ignores SIGTERM, and writes it down where the puppet writes itself down. */
export function startChild(): void {
  const pids = process.argv.at(-1) ?? '';
  const { pid } = spawn(process.execPath, ['-e', 'process.on("SIGTERM", () => {}); setInterval(() => {}, 60000)', pids], { stdio: 'inherit' });
  appendFileSync(pids, `${pid}\n`);
}
/** With more members at the end of the right reply. */
const adding = (members: string): Fault => ({ line }) => line().replace(/\}\n$/, `,${members}}\n`);

/** Writes so many blocks, no faster than they are read. */
async function flood(stream: NodeJS.WriteStream, block: string, blocks: number): Promise<void> {
  for (let left = blocks; left > 0; left -= 1) {
    if (!stream.write(block)) await once(stream, 'drain');
  }
}
const KIB_OF_LOG = `${'x'.repeat(1023)}\n`;

/** A reply to be sent once more, while the next request is open. */
let late = '';
const sendLate: Fault = ({ line }) => {
  const before = late;
  late = '';
  return before + line();
};

// ── The misbehaviours ───────────────────────────────────────────────────────────────────────────────────────────

const dueOf = (due: 'conformant' | FailureKind): Due => due === 'conformant' ? due : { failure: due };
const atStart = (says: string, problem: RegExp, faults: Faults): Misbehaviour => ({ says, due: { problem }, level: 'L0', faults });
const atVector = (says: string, due: 'conformant' | FailureKind, act: Fault, more: Faults = {}): Misbehaviour => ({ says, due: dueOf(due), level: 'L0', faults: { act, ...more } });
/** The node that misbehaves. The others, in the same process, do not. */
export const NODE_HERE = 'n1';
const atNode = (says: string, due: 'conformant' | FailureKind, faults: Faults): Misbehaviour => ({ says, due: dueOf(due), level: 'L1', faults: on(NODE_HERE, faults) });
const atLeader = (says: string, due: FailureKind, faults: Faults): Misbehaviour => ({ ...atNode(says, due, faults), level: 'L2' });

interface Ticket { readonly ticket: string; readonly state: string }
const later = (index: unknown): string => `${BigInt(String(index)) + 1n}`;

const all = {
  'refuses-to-start': atStart('writes to stderr and exits with code 3', /exited with code 3.*the key file is missing/, {
    hello: () => {
      process.stderr.write('puppet: the key file is missing\n');
      return process.exit(3);
    },
  }),
  'stays-silent': atStart('never answers hello', /did not answer hello/, { hello: stay }),
  'bad-hello': atStart('answers hello without the members that it needs', /declaration/, { hello: instead({ ok: { protocol: 1, implementation: 'puppet' } }) }),
  'no-common-version': atStart('answers hello with a protocol number that was not offered', /speaks protocol 99/, { hello: but({ protocol: 99 }) }),
  'claims-operation': atStart('answers "ok" to an unknown operation', /to an unknown operation/, { 'no-such-operation': instead({ ok: {} }) }),

  'hangs': atVector('never answers', 'timed-out', stay),
  'ignores-sigterm': atVector('never answers, ignores SIGTERM, and has a child that does so too', 'timed-out', () => {
    process.on('SIGTERM', () => undefined);
    startChild();
    return stay();
  }),
  'crashes': atVector('exits in the middle of the request', 'exited', () => process.exit(7)),
  'crashes-mid-line': atVector('writes half of the reply and exits', 'exited', ({ line }) => {
    process.stdout.write(line().slice(0, line().length / 2));
    return process.exit(7);
  }),
  'garbage': atVector('prints a line of log to stdout', 'garbage', ({ line }) => `INFO vector done\n${line()}`),
  'wrong-id': atVector('answers with an id that no request had', 'wrong-id', ({ id, line }) => line().replace(`"id":${id}`, `"id":${id + 1000}`)),
  'answers-twice': atVector('sends the same reply twice at once', 'answered-twice', ({ line }) => line() + line()),
  'answers-twice-late': atVector('sends the same reply again during the next request', 'answered-twice', (asked) => {
    const reply = sendLate(asked);
    late = asked.line();
    return reply;
  }, { vec: sendLate, 'no-such-operation': sendLate, bye: sendLate }),
  'long-line': atVector('answers with a line of 2 MiB', 'line-too-long', instead({ ok: { result: 'valid', observed: { payload: '00'.repeat(1 << 20) } } })),
  'endless-line': atVector('writes without ever ending the line', 'line-too-long', () => flood(process.stdout, '0'.repeat(1 << 16), Infinity)),
  'closes-stdout': atVector('closes stdout and keeps running', 'closed-stdout', () => {
    closeSync(1);
    return stay();
  }),
  'invalid-utf8': atVector('answers with bytes that are not UTF-8', 'garbage', ({ line }) => Buffer.concat([Buffer.from(line().slice(0, -2)), Buffer.from(',"note":"\xff"}\n', 'latin1')])),
  'deep-nesting': atVector('answers with arrays nested 100 000 deep', 'garbage', adding(`"note":${'['.repeat(100_000)}${']'.repeat(100_000)}`)),
  'proto-member': atVector('answers with a member named __proto__', 'garbage', adding('"__proto__":{"ok":true}')),
  'two-outcomes': atVector('answers with ok and refused in one reply', 'malformed', adding('"refused":{"reasons":["too-short"]}')),
  'no-outcome': atVector('answers with only an id', 'malformed', instead({})),
  'unsupported': atVector('answers "unsupported" to a vector of a format that it declared', 'unsupported', instead({ unsupported: { what: 'vec' } })),
  'fault': atVector('answers with a fault', 'fault', instead({ fault: { message: 'the puppet was told to break' } })),
  'says-valid': atVector('answers "valid" to everything, without outputs', 'answer', instead({ ok: { result: 'valid' } })),
  'floods-stderr': atVector('writes 4 MiB to stderr before the right reply', 'stderr-flood', () => flood(process.stderr, KIB_OF_LOG, 4096)),
  'talks-on-stderr': atVector('writes half a MiB to stderr before the right reply', 'conformant', () => flood(process.stderr, KIB_OF_LOG, 512)),
  'splits-line': atVector('writes the right reply in two pieces', 'conformant', async ({ line }) => {
    process.stdout.write(line().slice(0, 5));
    await after(50);
    return line().slice(5);
  }),
  'sends-event': atVector('sends an event before the right reply', 'conformant', ({ line }) => `{"event":"trace","action":"Vector"}\n${line()}`),

  'node-hangs': atNode('never answers "apply"', 'timed-out', { apply: stay }),
  'node-exits-86': atNode('exits with the status of a planned crash, although none was armed', 'exited', { apply: () => process.exit(CRASH_STATUS) }),
  'node-crashes-unasked': atNode('answers that its node has crashed, although no point was armed', 'malformed', { apply: instead({ ok: { crashed: 'fsm' } }) }),
  'node-state-is-none': atNode('answers "state" with something else than a state', 'malformed', { state: instead({ ok: { applied: 2 } }) }),
  'node-state-lies': atNode('says in its state that nothing was applied', 'answer', { state: but({ applied: '0' }) }),
  'node-halts-without-reason': atNode('answers "halted" without a reason', 'malformed', { apply: instead({ halted: { reasons: [], index: '1' } }) }),
  'node-unknown': atNode('answers that it does not know whether it applied anything', 'unknown', { apply: instead({ unknown: {} }) }),
  'node-unsupported': atNode('answers "unsupported" to an operation of the level that it declared', 'unsupported', { append: instead({ unsupported: { what: 'append' } }) }),
  'node-disarms-nonsense': atNode('answers "crash.disarm" with something else', 'malformed', { 'crash.disarm': instead({ ok: { reached: 'perhaps' } }) }),
  'node-says-reached': atNode('says that an armed point was reached, and has not crashed', 'answer', { 'crash.disarm': but({ reached: true }) }),
  'node-exits-on-virtual': atNode('exits with the status of a planned crash where the disk is a virtual one', 'exited', { apply: ({ right }) => right().ok?.['crashed'] === undefined ? undefined : process.exit(CRASH_STATUS) }),
  'node-comes-back-wrong': atNode('has a state after a crash that it never had before', 'answer', { state: but((_, { node }) => node.deaths > 0 ? { chain: 'ab'.repeat(32) } : {}) }),
  'node-cannot-forget': { ...atNode('answers "unsupported" to "reset"', 'conformant', {}), faults: { reset: instead({ unsupported: { what: 'reset' } }) } },

  'leader-begins-with-data': atLeader('begins its term with an entry that is not empty', 'malformed', { role: but(({ entry }) => ({ entry: { ...entry as object, data: '00' } })) }),
  'leader-gives-no-ticket': atLeader('accepts a proposal and gives no ticket', 'malformed', { propose: instead({ ok: {} }) }),
  'leader-gives-a-ticket-twice': atLeader('gives the same ticket to two proposals', 'malformed', { propose: but({ ticket: 't1' }) }),
  'leader-appends-elsewhere': atLeader('says that an entry is one place after the end of its log', 'malformed', { admit: but(({ index }) => ({ index: later(index) })) }),
  'leader-appends-in-another-term': atLeader('says that an entry has another term than its own', 'malformed', { admit: but(({ term }) => ({ term: later(term) })) }),
  'leader-appends-another-payload': atLeader('appends another payload than was proposed', 'answer', { admit: but(({ data }) => ({ data: `${String(data)}00` })) }),
  'leader-acknowledges-too-early': atLeader('says that a proposal is done before its entry was applied', 'answer', { state: but(({ tickets }) => ({ tickets: (tickets as Ticket[]).map((ticket) => ({ ...ticket, state: 'done' })) })) }),
  'leader-speaks-of-a-strange-ticket': atLeader('gives the state of a ticket that it never gave', 'malformed', { state: but(({ tickets }) => ({ tickets: [...tickets as Ticket[], { ticket: 'stranger', state: 'accepted' }] })) }),
  'leader-does-two-steps': atLeader('takes two steps of the cutover in one request', 'malformed', { 'cutover.step': but(({ phase }) => ({ phase: phase === 'drained' ? 'applied' : phase })) }),
  'leader-waits-and-goes-on': atLeader('says that a step waits, and takes it', 'malformed', { 'cutover.step': but(({ phase }) => phase === 'drained' ? { waits: 'drain' } : {}) }),
  'leader-goes-on-when-asked': atLeader('takes a step of the cutover when it is asked for the state of the call', 'malformed', { 'cutover.poll': but(({ phase }) => ({ phase: phase === 'gated' ? 'drained' : phase })) }),
  'leader-changes-its-answer': atLeader('gives the caller of the cutover another answer than before', 'malformed', { 'cutover.poll': but(({ answer }) => answer === undefined ? {} : { answer: { is: 'unknown' } }) }),
  'leader-forgets-its-answer': atLeader('gives the caller of the cutover no answer, after it gave one', 'malformed', { 'cutover.poll': but({ answer: undefined }) }),
  'leader-does-not-know': atLeader('does not know whether it accepted a call of the cutover', 'answer', { 'cutover.begin': ({ node }) => node.calls.size > 0 ? { unknown: {} } : undefined }),
};

export type Kind = keyof typeof all;
export const misbehaviours: Readonly<Record<Kind, Misbehaviour>> = all;
export const allKinds = Object.keys(misbehaviours) as Kind[];
/** For the puppet. */
export const faults = Object.fromEntries(Object.entries(misbehaviours).map(([kind, one]) => [kind, one.faults]));
