/** Compares how two adapters told the same history, step by step. Behind a first difference others follow from it. */
import { isDeepStrictEqual } from 'node:util';
import { printable } from '../../../spec/common/text.js';
import type { StateMessage } from '../../protocol/operations.js';
import { isUser } from '../cluster/callers.js';
import { kindOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import { nextOf, refusalOfCall } from '../scenarios/administering.js';
import type { OutcomeKind } from '../../suite/scenarios/follow.js';
import { waitOf } from '../../suite/scenarios/match.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { Copies } from './copies.js';
import { earlyRefusals, hasUnappliedKeyEntry } from './key-requests.js';
import { meaningOf, standingOf, ticketOf, type Meaning, type Members } from './meaning.js';
import { NodePast } from './node-past.js';
import type { Told } from './player.js';
import { KEYS } from './story.js';
import { isRepairedAnswer } from './repaired-answers.js';

/** Where one differs from the other. */
export interface Difference {
  /** From 1. */
  readonly step: number;
  readonly on: Step['on'];
  readonly op: string;
  /** `answer`: to the step; `state`: what the node says of itself afterwards. */
  readonly of: 'answer' | 'state';
  /** The outcome of the reference that it is in. */
  readonly kind: OutcomeKind;
  /** The reference is in the middle of a cutover, or of a change of keys. */
  readonly pending: boolean;
  /** The node starts with an older copy of its state or its sidecar. */
  readonly older?: true;
  /** The node takes a snapshot directly after its start, and has applied more or less again than the reference. */
  readonly starting?: true;
  /** In a later term of one run, only one of the two has raised its raft epoch, and both may. */
  readonly raised?: true;
  /** The reference has just halted, because it could not write its raised epoch. */
  readonly haltedAtEpoch?: boolean;
  /** The step is about a call that was still open when its node applied the cutover. */
  readonly afterCutover?: true;
  /** The reference finds a member not capable, while its sidecar's applied index is above its last key change. */
  readonly sidecarAhead?: true;
  /** The step is about a bootstrap after the first: one that replicas would accept, or one that they would reject. */
  readonly bootstrap?: 'acceptable' | 'rejected';
  /** The raft epoch of the store's current run. If the store does not report it, that of the reference. */
  readonly epoch?: number;
  /** The reasons with which the store refuses the request or the RPC. */
  readonly refusal?: readonly string[];
  /** Those with which the reference refuses it. */
  readonly dueRefusal?: readonly string[];
  /** The store refuses a key entry before the append, and the reference never appends that entry either. */
  readonly refusesEarly?: boolean;
  /** The store lets an admin's proposal or call wait. */
  readonly adminWaits?: boolean;
  /** The reference leads, and has not applied the no-op of its term. */
  readonly beforeNoOp?: boolean;
  /** The reference has accepted an earlier key entry, and has not applied it. */
  readonly behindKeyEntry?: boolean;
  /** The reference has not answered an earlier call on this node. */
  readonly behindCall?: boolean;
  /** The step asks a node to make itself a voter. */
  readonly promotesItself?: boolean;
  readonly underProposal?: boolean;
  /** Under `proposal`, the node takes keys from a response that lacks their purposes. */
  readonly guessesPurposes?: boolean;
  /** The node gets a snapshot at its applied index. */
  readonly repeatsSnapshot?: boolean;
  /** The reference waits in its drain, although it has appended every user proposal. */
  readonly drainAwaitsApply?: boolean;
  /** The reasons with which the store ends the cutover call, without success and without an entry. */
  readonly abortReasons?: readonly string[] | undefined;
  /** The step is about a call whose drain is over. */
  readonly afterDrain?: boolean;
  /** The step is about a call whose caller has cancelled. */
  readonly cancelled?: boolean;
  /** The difference is in the ticket of an admin who has cancelled. */
  readonly outlivesCaller?: boolean;
  /** The reference has halted. */
  readonly halted?: boolean;
  /** Under `repaired`, the reference's gate is closed for users. */
  readonly inRepairedBarrier?: boolean;
  /** Under `proposal`, the store answers as the repaired design does in this situation. */
  readonly repaired?: boolean;
  /** The node's own rotation has written its registry row under the active raft key, with its epoch. */
  readonly hasRotationRow?: boolean;
  /** The store has put the request off, until its no-op is applied or an earlier write has returned. */
  readonly delayed?: boolean;
  /** Of a call of the service. */
  readonly rpc?: string;
  /** The members that lead to it; none: the outcome is another one. */
  readonly path: readonly string[];
  readonly expected: Meaning;
  readonly got: Meaning;
}

/** The step and the member, in a few words. */
export function wordsOf({ on, op, of, path }: Difference): string {
  const member = [...of === 'state' ? ['state'] : [], ...path].join('.');
  return `${on}.${op}${member === '' ? '' : ` · ${printable(member)}`}`;
}

/** In the order of the steps. */
export function* differences(due: Told, came: Told): Generator<Difference> {
  const [expected, got] = [new Telling(due), new Telling(came)];
  const { stopped } = came.played;
  const underProposal = due.hello.profile === 'proposal';
  const ownWire = came.hello.wire === 'own';
  const rpcs = new Map(due.followed.flatMap(({ step }) => 'op' in step && step.op === 'admin' ? [[step.call, step.rpc] as const] : []));
  /** The nodes that have applied nothing since they were started. */
  const starting = new Set<string>();
  const copies = new Copies();
  const pasts = new Map<string, NodePast>();
  /** By node, the calls that the node has not answered yet: of a cutover, or of a change of keys. */
  const waiting = new Map<string, Set<string>>();
  /** The calls that were unanswered when their node applied the cutover. */
  const openAtCutover = new Set<string>();
  const changes = new Set(due.followed.flatMap(({ step }) => 'op' in step && step.op === 'propose' && CHANGES_KEYS.has(step.source) ? [step.ticket] : []));
  const bootstraps = new Set<string>();
  const drained = new Set<string>();
  /** The calls, and the tickets of key changes, whose callers have left. */
  const cancelled = new Set<string>();
  const ofAdmins = due.followed.flatMap(({ step }) => 'source' in step && !isUser(step.source) ? step.ticket : []);
  /** By node, the tickets in the last state of the reference. */
  const tickets = new Map<string, Members>();
  const snapshotIndexes = new Map<string, Meaning>();
  for (const { number, step } of due.followed) {
    // The store cannot be brought into this situation, so it was not asked for the rest.
    if (number === came.played.over) return;
    const { on } = step;
    const [mine, other] = [expected.at(number, on), got.at(number, on)];
    copies.take(step, mine);
    if ('op' in step && step.op === 'propose' && step.source === 'bootstrap') bootstraps.add(step.ticket);
    if ('call' in step && step.op.endsWith('.expire')) cancelled.add(step.call);
    if ('op' in step && step.op === 'cancel' && changes.has(step.ticket)) cancelled.add(step.ticket);
    const isBootstrap = 'ticket' in step && bootstraps.has(step.ticket ?? '');
    const past = pasts.get(on) ?? new NodePast();
    pasts.set(on, past);
    const rpc = 'call' in step ? rpcs.get(step.call) : undefined;
    const request = adminRequestOf(step);
    for (const [at, one] of mine.entries()) {
      const { moment: { op, outcome } } = one;
      const there = other[at];
      past.take(one.moment);
      if (one.state !== null) tickets.set(on, (one.state['tickets'] ?? {}) as Members);
      const calls = waiting.get(on) ?? new Set();
      waiting.set(on, calls);
      if ('call' in step && 'ok' in one.answer && !isAnswered(one)) calls.add(step.call);
      // An RPC that has only just arrived cannot be in its own way.
      const hasOpenCall = [...calls].some((call) => op !== 'admin' || call !== request);
      const pending = hasOpenCall || isPending(one, changes);
      const place = { step: number, on, op, kind: kindOf(outcome) as OutcomeKind, pending, ...rpc !== undefined && { rpc }, ...op === 'open' && copies.isOlder(on) && { older: true as const } };
      if (op === 'apply' && one.state?.['cutover'] !== '0') for (const call of calls) openAtCutover.add(call);
      const afterCutover = 'call' in step && openAtCutover.has(step.call) && { afterCutover: true as const };
      if (op === 'open') starting.add(on);
      if (op === 'apply') starting.delete(on);
      if ('call' in step && isAnswered(one)) calls.delete(step.call);
      if (['open', 'close', 'role'].includes(op)) calls.clear();
      if (there === undefined) {
        if (stopped?.step === number) yield { ...place, of: 'answer', path: [], expected: one.answer, got: { [stopped.kind]: stopped.got } };
        else if ('ok' in outcome) yield { ...place, of: 'answer', path: [], expected: one.answer, got: LEFT_OUT };
        continue;
      }
      if (op === 'snapshot.take' && starting.has(on) && one.state !== null && there.state !== null && isBehind(one.state, there.state)) {
        yield { ...place, starting: true, of: 'state', path: ['applied'], expected: one.state['applied'], got: there.state['applied'] };
      }
      const [kept, raised] = [raftEpochOf(one), raftEpochOf(there)];
      const mayRaise = past.hasLedAgain && one.state?.['cutover'] !== '0' && raised === kept + 1;
      const mayKeep = past.hasRaisedOverRotationRow && raised !== kept;
      if (mayRaise || mayKeep) {
        yield { ...place, raised: true, of: 'state', path: ['epochs', 'raft'], expected: kept, got: raised };
      }
      if (op === 'open' && copies.isOlder(on) && lacksWatermark(one.latest, there.latest)) {
        yield { ...place, of: 'state', path: ['watermark'], expected: true, got: false };
      }
      // The ticket of an RPC has no name in the history, so the comparison of states misses it.
      if (op === 'role' && awaitsApply(there) && !awaitsApply(one)) {
        yield { ...place, of: 'state', path: ['tickets'], expected: 'unknown', got: 'admitted' };
      }
      if ('call' in step && okIn(one)['phase'] === 'drained') drained.add(step.call);
      if (op === 'snapshot.take' && 'snapshot' in step) snapshotIndexes.set(step.snapshot, okIn(one)['index']);
      const sidecarAhead = past.isSidecarAhead && findsIncapable(one) && { sidecarAhead: true as const };
      const haltedAtEpoch = past.hasHaltedAtEpoch;
      const context = {
        haltedAtEpoch,
        ...isBootstrap && repeatedBootstrap(one.latest),
        epoch: there.latest?.epochs?.raft ?? one.latest?.epochs?.raft ?? 0,
        inRepairedBarrier: due.hello.profile === 'repaired' && one.latest?.gate?.users === 'closed',
        hasRotationRow: past.hasRotationRow,
        delayed: there.moment.delay !== undefined,
        refusal: refusalIn(there),
        dueRefusal: refusalIn(one),
        refusesEarly: request !== undefined && isRefusal(there)
          && earlyRefusals(due, request).some((reason) => refusalIn(there).includes(reason)),
        adminWaits: request !== undefined && isWaiting(there),
        beforeNoOp: hasUnappliedNoOp(one),
        behindKeyEntry: hasUnappliedKeyEntry(one.moment, one.latest)
          || ofAdmins.some((ticket) => ticket !== request && tickets.get(on)?.[ticket] === 'accepted'),
        promotesItself: 'op' in step && step.op === 'members.add' && step.member === on,
        behindCall: [...calls].some((call) => call !== ('call' in step ? step.call : request)),
        underProposal,
        repeatsSnapshot: 'snapshot' in step && snapshotIndexes.get(step.snapshot) === one.latest?.applied,
        drainAwaitsApply: okIn(one)['phase'] === 'gated' && okIn(one)['waits'] === true
          && Object.entries(tickets.get(on) ?? {}).every(([name, is]) => is !== 'accepted' || ofAdmins.includes(name)),
        abortReasons: abortReasonsOf(there),
        afterDrain: 'call' in step && drained.has(step.call),
        cancelled: 'call' in step && cancelled.has(step.call),
        halted: (one.latest?.halted ?? null) !== null,
      };
      if (context.delayed && there.moment.op !== op) {
        yield { ...place, ...context, of: 'answer', path: [], expected: op, got: there.moment.op };
      }
      // For an admin call, one may first register again, while the other appends the call's own entry at once.
      const registers = appendsRegistration(one);
      if (past.hasRotationRow && 'ok' in there.answer && registers !== appendsRegistration(there)) {
        yield { ...place, ...context, of: 'answer', path: ['registration'], expected: registers, got: !registers };
      }
      const isRepaired = (found: Found): boolean => underProposal && isRepairedAnswer({
        op, field: found.path.join('.'), got: found.got, refusal: refusalIn(there), state: there.latest,
        cutoverEntry: past.cutoverEntry,
        beginsCutover: (op === 'cutover.begin' && 'ok' in one.answer) || found.expected === 'cuts-over',
      });
      for (const found of outcomes(one.answer, there.answer, ownWire)) {
        yield { ...place, ...afterCutover, ...sidecarAhead, ...context, of: 'answer', ...found, repaired: isRepaired(found) };
      }
      if (one.state === null || there.state === null || (starting.has(on) && isBehind(one.state, there.state))) continue;
      for (const found of differing(one.state, there.state)) {
        const outlivesCaller = found.path[0] === 'tickets' && cancelled.has(found.path[1] ?? '');
        const repaired = isRepaired(found);
        const guessesPurposes = underProposal && op === 'sidecar.resync' && !reportsPurposes(came);
        yield { ...place, haltedAtEpoch, of: 'state', kind: 'ok', ...found, outlivesCaller, repaired, guessesPurposes };
      }
    }
    const [more] = mine.length === 0 ? other : [];
    if (more !== undefined && 'ok' in more.moment.outcome) yield { step: number, on, op: more.moment.op, of: 'answer', kind: 'refused', pending: false, path: [], expected: LEFT_OUT, got: more.answer };
    if (stopped?.step === number) return;
  }
}

/** A node that starts applies again what it had applied before, at once or later. So the states are compared after the next apply. */
const isBehind = (one: Members, other: Members): boolean => one['applied'] !== other['applied'] || one['lease_ms'] !== other['lease_ms'];

/** A history's bootstrap names the first two keys, and registers every node with epoch 0. */
function repeatedBootstrap(state: StateMessage | undefined): Pick<Difference, 'bootstrap'> {
  const active = (state?.keys ?? []).filter((key) => key.active).map((key) => key.id);
  if (active.length === 0) return {};
  const hasFirstKeys = active.every((id) => id === KEYS['storage-1'] || id === KEYS['raft-1']);
  const hasLaterEpoch = (state?.registry ?? []).some((row) => active.includes(row.dek_id) && row.last_seen > 0);
  return { bootstrap: hasFirstKeys && !hasLaterEpoch ? 'acceptable' : 'rejected' };
}

/** The reference's sidecar is at the beginning of its log, and the store's is below that. */
function lacksWatermark(due: StateMessage | undefined, came: StateMessage | undefined): boolean {
  if (!due?.sidecar || !came?.sidecar) return false;
  const watermark = BigInt(due.sidecar.index);
  return watermark + 1n === BigInt(due.log?.first ?? 0) && BigInt(came.sidecar.index) < watermark;
}

/** NaN if the node does not report its epochs. */
const raftEpochOf = ({ moment }: Heard): number => moment.states.at(-1)?.epochs?.raft ?? NaN;

const awaitsApply = ({ moment }: Heard): boolean =>
  moment.states.at(-1)?.tickets?.some(({ state }) => state === 'admitted') ?? false;

const okIn = ({ answer }: Heard): Members => (answer['ok'] ?? {}) as Members;
const findsIncapable = (one: Heard): boolean => isDeepStrictEqual(okIn(one)['reasons'], ['member-not-capable']);
const isAnswered = (one: Heard): boolean => okIn(one)['answer'] !== undefined || ['answer', 'forward'].includes(String(okIn(one)['is']));
const refusalIn = (one: Heard): readonly string[] =>
  (((one.answer['refused'] ?? okIn(one)) as Members)['reasons'] ?? []) as readonly string[];

const isRefusal = ({ moment: { outcome } }: Heard): boolean => 'refused' in outcome || refusalOfCall(outcome) !== null;
const isWaiting = (one: Heard): boolean => waitOf(one.moment.outcome) !== undefined || okIn(one)['is'] === 'waits';

function abortReasonsOf(one: Heard): readonly string[] | undefined {
  const { is, reasons = [] } = (okIn(one)['answer'] ?? {}) as { is?: string; reasons?: readonly string[] };
  const hasFailed = is === 'not-appended' || is === 'unknown';
  return hasFailed && okIn(one)['entry'] === undefined ? reasons : undefined;
}

function hasUnappliedNoOp({ moment: { log }, latest }: Heard): boolean {
  const noOp = log?.find(({ term }) => term === log.at(-1)?.term);
  return latest?.role?.is === 'leader' && noOp !== undefined && noOp.index > BigInt(latest.applied);
}

const reportsPurposes = ({ played }: Told): boolean => played.moments.map(({ outcome }) => nextOf(outcome))
  .some((next) => next?.is === 'answer' && Object.keys(next.response?.purposes_by_id ?? {}).length > 0);

const REGISTRATION_TAG = '03';
const appendsRegistration = ({ moment: { op, outcome, log } }: Heard): boolean =>
  op === 'admit' && 'ok' in outcome && log?.at(-1)?.plain?.startsWith(REGISTRATION_TAG) === true;

const CHANGES_KEYS: ReadonlySet<string> = new Set(['bootstrap', 'rotation', 'storage-cutover']);

/**
 * A call of the cutover holds the gate, or a change of keys was accepted and is not applied. No state is read after an
 * admin call, so there any open ticket of the last state counts.
 */
function isPending({ moment, state, latest }: Heard, changes: ReadonlySet<string>): boolean {
  const named = (state?.['tickets'] ?? {}) as Members;
  const tickets = state === null ? latest?.tickets?.map((one) => one.state) : [...changes].map((name) => named[name]);
  const hasOpenTicket = tickets?.some((is) => is === 'accepted' || is === 'admitted') === true;
  return latest?.gate?.users === 'closed' || hasOpenTicket || hasUnappliedKeyEntry(moment, latest);
}

/** What the step needs did not come about. */
const LEFT_OUT: Members = { refused: { reasons: [] } };

interface Heard {
  readonly moment: Moment;
  readonly answer: Members;
  readonly state: Members | null;
  /** The last state that the node has reported. The runner does not ask for it after every operation. */
  readonly latest: StateMessage | undefined;
}

class Telling {
  readonly #steps = new Map<string, Heard[]>();

  constructor({ played, followed, hello }: Told) {
    const names = new Map(followed.flatMap(({ step, number }) => 'op' in step && step.op === 'propose' ? [[number, step.ticket] as const] : []));
    const tickets = new Map<string, Map<string, string>>();
    const latest = new Map<string, StateMessage>();
    for (const moment of played.moments) {
      const { node, step } = moment;
      const own = moment.op === 'open' ? new Map<string, string>() : tickets.get(node) ?? new Map<string, string>();
      tickets.set(node, own);
      const given = ticketOf(moment, names.get(step));
      if (given !== null) own.set(...given);
      const state = moment.states.at(-1);
      if (state !== undefined) latest.set(node, state);
      const key = `${step} ${node}`;
      this.#steps.set(key, [...this.#steps.get(key) ?? [], {
        moment, answer: meaningOf(moment.outcome, moment.op, hello.reasons),
        state: state === undefined ? null : standingOf(state, own), latest: latest.get(node),
      }]);
    }
  }

  at(step: number, node: string): readonly Heard[] { return this.#steps.get(`${step} ${node}`) ?? []; }
}

type Found = Pick<Difference, 'path' | 'expected' | 'got'>;

/** Two outcomes of one kind differ in their members; of two refusals one common reason is enough. An entry of another layout does not open for reasons of its own. */
function outcomes(expected: Members, got: Members, ownWire: boolean): Found[] {
  const [[kind = '', inner] = [], [other] = []] = [Object.entries(expected)[0], Object.entries(got)[0]];
  if (kind !== other) return [{ path: [], expected, got }];
  if (kind === 'ok') return differing(inner, got[kind]);
  const [due, came] = [inner as Members, got[kind] as Members];
  const reasons = (came['reasons'] ?? []) as readonly string[];
  if (kind === 'halted' && due['at'] !== came['at']) return [{ path: [], expected, got }];
  return ((due['reasons'] ?? []) as readonly string[]).some((reason) => reasons.includes(reason) || (ownWire && reason === 'raft-unwrap-failed')) || isDeepStrictEqual(due['reasons'], reasons) ? [] : [{ path: ['reasons'], expected: due['reasons'], got: reasons }];
}

/** Below these nothing may be left out. */
const WHOLE: ReadonlySet<string> = new Set(['response', 'keys', 'registry']);

/** The members that differ. Those that the other side leaves out are no difference, unless they are items of a list that it has. */
function differing(expected: Meaning, got: Meaning, path: readonly string[] = []): Found[] {
  // A state may leave out `keys` or `registry` altogether.
  const whole = path.some((name, at) => WHOLE.has(name) && (name === 'response' || at < path.length - 1));
  if (isDeepStrictEqual(expected, got) || (!whole && (got === undefined || expected === undefined))) return [];
  if (!isMembers(expected) || !isMembers(got)) return [{ path, expected, got }];
  return Object.keys({ ...expected, ...got }).flatMap((name) => differing(expected[name], got[name], [...path, name]));
}

const isMembers = (value: Meaning): value is Members => typeof value === 'object' && value !== null && !Array.isArray(value);

/** The name of the admin's proposal that a step makes, or of the admin call that it makes or continues. */
function adminRequestOf(step: Step): string | undefined {
  if ('source' in step) return isUser(step.source) ? undefined : step.ticket;
  return 'call' in step && !step.op.startsWith('cutover.') ? step.call : undefined;
}
