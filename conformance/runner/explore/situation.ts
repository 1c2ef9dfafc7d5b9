/** The situation of a node at a difference, which decides whether the spec permits it. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import { waitOf } from '../../suite/scenarios/match.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { isUser } from '../cluster/callers.js';
import type { Moment } from '../cluster/played.js';
import { hasReusedKey } from '../invariants/key-history.js';
import { changeOf } from '../invariants/places.js';
import { nextOf, refusalOfCall } from '../scenarios/administering.js';
import { earlyRefusals } from './early-refusals.js';
import { chosenEpochs } from './epoch-choices.js';
import { KEYS } from './history.js';
import { NodeHistory } from './node-history.js';
import type { Value } from './normalize.js';
import { okIn, refusalIn, type Observation } from './observations.js';
import type { Trace } from './player.js';
import { isRepairedAnswer } from './repaired-answers.js';

/** Unless a field names the store, it is about the reference. */
export interface Situation {
  readonly underProposal: boolean;

  // The node.
  readonly halted: boolean;
  readonly isBootstrapped: boolean;
  /** The node has just halted, because it could not write its raised epoch. */
  readonly haltedAtEpoch: boolean;
  /** The node runs on an older copy of its state or its sidecar. */
  readonly hasOlderFile: boolean;
  /** A write may have failed, and the node has applied nothing new since. */
  readonly hadFailingDisk: boolean;
  /** The node leads, and has not applied the no-op of its term. */
  readonly beforeNoOp: boolean;
  /** A cutover, a key change or an RPC is in progress. */
  readonly pending: boolean;
  /** The node has accepted an earlier key entry, and has not applied it. */
  readonly behindKeyEntry: boolean;
  /** No such entry is in its log yet. */
  readonly beforeKeyAppend: boolean;
  /** The node has not answered an earlier call. */
  readonly behindCall: boolean;
  /** Under `repaired`, the node's gate is closed for users. */
  readonly inRepairedBarrier: boolean;
  /** The node's own rotation has written its registry row under the active raft key, with its epoch. */
  readonly hasRotationRow: boolean;
  /** The node finds a member not capable, while its sidecar's applied index is above its last key change. */
  readonly sidecarAhead: boolean;
  /** Some node's log has used one key for both purposes. */
  readonly hasReusedKey: boolean;
  /** The raft epoch of the store's current run. If the store does not report it, that of the reference. */
  readonly epoch: number;

  // The step.
  readonly rpc: string | undefined;
  /** The request adds a member. */
  readonly isJoin: boolean;
  /** The request is a repeated bootstrap, which replicas would accept or reject. */
  readonly bootstrap: 'acceptable' | 'rejected' | undefined;
  readonly promotesItself: boolean;
  /** The request is a write that is large, or not a request of the store at all. */
  readonly isOddWrite: boolean;
  /** The node gets a snapshot at its applied index. */
  readonly repeatsSnapshot: boolean;
  /** The node takes keys from a response that lacks their purposes. */
  readonly guessesPurposes: boolean;
  /** Less time passes than a store may choose for its limits. */
  readonly isShortTick: boolean;
  /** Time has passed since the step's request began. */
  readonly sawTick: boolean;
  /** The last such tick was short. */
  readonly mayHaveExpired: boolean;
  /** The step's call was still open when the node applied the cutover. */
  readonly afterCutover: boolean;
  /** Another's key entry was applied while the step's call was open. */
  readonly wasOvertaken: boolean;
  /** The storage cutover that has taken effect is another's entry. */
  readonly lostToStorageCutover: boolean;
  /** The step's call has finished the drain. */
  readonly afterDrain: boolean;
  /** The node's role has changed since the step's call began. */
  readonly outlivedTerm: boolean;
  /** The step's call has been cancelled. */
  readonly cancelled: boolean;
  /** The step's call waits in the drain, although every user proposal is appended. */
  readonly drainAwaitsApply: boolean;
  /** The outcome of the step's RPC is unknown. */
  readonly isUnknown: boolean;
  /** The reasons with which the reference refuses. */
  readonly referenceRefusal: readonly string[];

  // The store's answer.
  readonly refusal: readonly string[];
  /** The store answers the RPC with `OK`. */
  readonly succeeds: boolean;
  /** The store refuses a key entry before the append, and the reference never appends that entry either. */
  readonly refusesEarly: boolean;
  /** The store lets an admin's proposal or call wait. */
  readonly adminWaits: boolean;
  /** The store has put the request off, until its no-op is applied or an earlier write has returned. */
  readonly delayed: boolean;
  /** The reasons with which the store ends the cutover call, without success and without an entry. */
  readonly abortReasons: readonly string[] | undefined;
  /** The field is the ticket of an admin who has cancelled. */
  readonly outlivesCaller: boolean;
  /** Under `proposal`, the store answers as the repaired design would. */
  readonly repaired: boolean;
}

interface Field {
  readonly of: 'answer' | 'state';
  readonly path: readonly string[];
  readonly expected: Value;
  readonly got: Value;
}

/** Follows the reference's play. It must get every step and observation, in their order. */
export class Situations {
  readonly #expected: Trace;
  readonly #actual: Trace;
  readonly #nodes = new Map<string, NodeHistory>();
  /** By the name of a ticket or call, the step that has begun it. */
  readonly #requests = new Map<string, Step>();
  readonly #cancelled = new Set<string>();
  readonly #outlived = new Set<string>();
  /** By request, whether the last tick since its beginning was short. */
  readonly #ticked = new Map<string, boolean>();
  readonly #overtaken = new Set<string>();
  /** The request for which the reference has appended each entry. */
  readonly #proposers = new Map<string, string | undefined>();
  readonly #drained = new Set<string>();
  readonly #openAtCutover = new Set<string>();
  /** By call, the raft keys that have been active since it began. */
  readonly #keysOfCalls = new Map<string, Set<number | undefined>>();
  readonly #snapshotIndexes = new Map<string, Value>();

  constructor(expected: Trace, actual: Trace) {
    this.#expected = expected;
    this.#actual = actual;
  }

  beginStep(step: Step): void {
    this.#nodeOf(step.on).beginStep(step);
    for (const [begun, { on }] of 'ms' in step ? this.#requests : []) {
      if (on === step.on) this.#ticked.set(begun, isShortTick(step));
    }
    const name = requestNameOf(step);
    if (name === undefined || !('op' in step)) return;
    if (!this.#requests.has(name)) this.#requests.set(name, step);
    if (step.op === 'cancel' || step.op.endsWith('.expire')) this.#cancelled.add(name);
  }

  /** @returns a function for the situation, which most operations never need */
  observe(step: Step, reference: Observation, store: Observation | undefined): (field?: Field) => Partial<Situation> {
    const node = this.#nodeOf(step.on);
    const { op, made } = reference.moment;
    const call = 'call' in step ? step.call : undefined;
    if (made !== null) this.#proposers.set(made.entry, requestNameOf(step));
    node.take(reference.moment);
    if (op === 'role' || (op === 'snapshot.install' && 'ok' in reference.answer)) {
      for (const [name, { on }] of this.#requests) if (on === step.on) this.#outlived.add(name);
    }
    if (['open', 'close', 'crash.now', 'role'].includes(op)) node.openCalls.clear();
    if (call !== undefined && 'ok' in reference.answer) node.openCalls[isAnswered(reference) ? 'delete' : 'add'](call);
    for (const open of node.openCalls) {
      this.#keysOfCalls.set(open, new Set(this.#keysOfCalls.get(open)).add(raftKeyOf(reference.lastState)));
      if (op === 'apply' && reference.state?.['cutover'] !== '0') this.#openAtCutover.add(open);
      if (node.newKeyEntries.some(({ entry }) => this.#proposers.get(entry) !== open)) this.#overtaken.add(open);
    }
    if (call !== undefined && okIn(reference)['phase'] === 'drained') this.#drained.add(call);
    if (op === 'snapshot.take' && 'snapshot' in step) {
      this.#snapshotIndexes.set(step.snapshot, okIn(reference)['index']);
    }

    return (field) => ({
      ...this.#ofNode(step, reference), ...this.#ofStep(step, reference),
      ...store && this.#ofStore(step, reference, store, field),
    });
  }

  /** A node that starts may replay its log at once, or later. So its state is compared only after the next apply. */
  differsInReplay({ moment, state: expected }: Observation, { state: got }: Observation): boolean {
    const differs = (field: string): boolean => expected?.[field] !== got?.[field];
    return this.#nodeOf(moment.node).isStarting && expected !== null && got !== null
      && (differs('applied') || differs('lease_ms'));
  }

  /** Permitted choices that the normalised answers and states do not show. Each makes later steps differ. */
  *hiddenChoices(step: Step, reference: Observation, store: Observation): Iterable<Field> {
    const node = this.#nodeOf(step.on);
    const { op } = reference.moment;
    const choice = (name: string, expected: Value, got: Value): Field => ({ of: 'state', path: [name], expected, got });

    if (op === 'snapshot.take' && this.differsInReplay(reference, store)) {
      yield choice('replay', reference.state?.['applied'], store.state?.['applied']);
    }
    const epochs = chosenEpochs(node, reference, store);
    if (epochs !== undefined) yield choice('epoch', ...epochs);
    if (op === 'open' && node.hasOlderFile && lacksWatermark(reference.lastState, store.lastState)) {
      yield choice('watermark', true, false);
    }
    // The ticket of an RPC has no name in the history, so the comparison of states misses it.
    if (op === 'role' && awaitsApply(store) && !awaitsApply(reference)) yield choice('tickets', 'unknown', 'admitted');

    const [dueKey, key] = [reference, store].map(({ moment }) => cutoverKeyOf(moment));
    const wasActive = this.#keysOfCalls.get('call' in step ? step.call : '')?.has(key) === true;
    if (dueKey !== undefined && key !== undefined && key !== dueKey && wasActive) {
      yield choice('cutover-key', dueKey, key);
    }
    if (store.moment.delay !== undefined && store.moment.op !== op) yield choice('delay', op, store.moment.op);
    // For an RPC, one may first register again, while the other appends the RPC's own entry at once.
    const [dueRegistration, registration] = [reference, store].map(appendsRegistration);
    if (node.hasRotationRow && 'ok' in store.answer && dueRegistration !== registration) {
      yield choice('registration', dueRegistration, registration);
    }
  }

  #ofNode(step: Step, reference: Observation): Partial<Situation> {
    const node = this.#nodeOf(step.on);
    const { moment: { log }, lastState } = reference;
    const own = requestNameOf(step);
    const unapplied = (log ?? []).slice(Number(lastState?.applied ?? 0));
    const noOp = log?.find(({ term }) => term === log.at(-1)?.term);
    const hasAcceptedKeyEntry = reference.accepted.some((name) => name !== own && this.#isOfAdmin(name));
    const hasUnappliedKeyEntry = unapplied.some(({ encryptionEntry }) => encryptionEntry);
    const behindKeyEntry = hasAcceptedKeyEntry || hasUnappliedKeyEntry;
    const behindCall = [...node.openCalls].some((call) => call !== own);
    const isGateClosed = lastState?.gate?.users === 'closed';
    const hasOpenTicket = reference.state === null
      && lastState?.tickets?.some(({ state }) => state === 'accepted' || state === 'admitted') === true;
    const continuesCall = 'call' in step && step.op !== 'admin' && node.openCalls.has(step.call);
    return {
      underProposal: this.#expected.hello.profile === 'proposal',
      halted: (lastState?.halted ?? null) !== null,
      isBootstrapped: (lastState?.keys ?? []).length > 0,
      haltedAtEpoch: node.hasHaltedAtEpoch, hasOlderFile: node.hasOlderFile, hadFailingDisk: node.hadFailingDisk,
      beforeNoOp: lastState?.role?.is === 'leader' && noOp !== undefined && unapplied.includes(noOp),
      pending: isGateClosed || behindKeyEntry || behindCall || continuesCall || hasOpenTicket,
      behindKeyEntry, behindCall, beforeKeyAppend: hasAcceptedKeyEntry && !hasUnappliedKeyEntry,
      inRepairedBarrier: this.#expected.hello.profile === 'repaired' && isGateClosed,
      hasRotationRow: node.hasRotationRow,
      sidecarAhead: node.isSidecarAhead && refusalIn(reference).join() === 'member-not-capable',
      hasReusedKey: [...this.#nodes.values()].some((one) => hasReusedKey(one.log)),
    };
  }

  #ofStep(step: Step, reference: Observation): Partial<Situation> {
    const name = requestNameOf(step) ?? '';
    const request = this.#requests.get(name);
    const ok = okIn(reference);
    const rpc = request !== undefined && 'rpc' in request ? request.rpc : undefined;
    const source = request !== undefined && 'source' in request ? request.source : undefined;
    const payload = request !== undefined && 'payload' in request ? request.payload : undefined;
    const isBootstrap = rpc === 'BootstrapEncryption' || source === 'bootstrap';
    const storageCutoverIndex = reference.lastState?.sidecar?.storage_cutover;
    const storageCutover = reference.moment.log?.find(({ index }) => `${index}` === storageCutoverIndex);
    const waitsInDrain = ok['phase'] === 'gated' && ok['waits'] === true;
    return {
      rpc, sawTick: this.#ticked.has(name), mayHaveExpired: this.#ticked.get(name) === true,
      bootstrap: isBootstrap ? repeatedBootstrap(reference.lastState) : undefined,
      isJoin: request !== undefined && 'member' in request,
      promotesItself: 'member' in step && step.member === step.on,
      isOddWrite: payload !== undefined && ('hex' in payload || 'repeat' in payload),
      repeatsSnapshot: 'snapshot' in step && this.#snapshotIndexes.get(step.snapshot) === reference.lastState?.applied,
      guessesPurposes: reference.moment.op === 'sidecar.resync' && !reportsPurposes(this.#actual),
      isShortTick: isShortTick(step),
      afterCutover: this.#openAtCutover.has(name), afterDrain: this.#drained.has(name),
      wasOvertaken: this.#overtaken.has(name),
      lostToStorageCutover: storageCutover !== undefined && this.#proposers.get(storageCutover.entry) !== name,
      outlivedTerm: this.#outlived.has(name), cancelled: this.#cancelled.has(name),
      drainAwaitsApply: waitsInDrain && reference.accepted.every((ticket) => this.#isOfAdmin(ticket)),
      isUnknown: ok['outcome'] === 'unknown',
      referenceRefusal: refusalIn(reference),
    };
  }

  #ofStore(step: Step, reference: Observation, store: Observation, field: Field | undefined): Partial<Situation> {
    const { op } = reference.moment;
    const { outcome, delay } = store.moment;
    const name = requestNameOf(step) ?? '';
    const isOfAdmin = this.#isOfAdmin(name) && !op.startsWith('cutover.') && op !== 'admit';
    const refusal = refusalIn(store);
    const isRefused = 'refused' in outcome || refusalOfCall(outcome) !== null;
    const [list, ticket = ''] = field?.path ?? [];
    const repaired = field !== undefined && this.#expected.hello.profile === 'proposal' && isRepairedAnswer({
      op, field: field.path.join('.'), got: field.got, refusal, state: store.lastState,
      cutoverEntry: this.#nodeOf(step.on).cutoverEntry,
      beginsCutover: (op === 'cutover.begin' && 'ok' in reference.answer) || field.expected === 'cuts-over',
    });
    return {
      epoch: store.lastState?.epochs?.raft ?? reference.lastState?.epochs?.raft ?? 0,
      refusal, repaired, succeeds: okIn(store)['code'] === 'OK',
      refusesEarly: isOfAdmin && isRefused && earlyRefusals(this.#expected, name).some((one) => refusal.includes(one)),
      adminWaits: isOfAdmin && (waitOf(outcome) !== undefined || okIn(store)['is'] === 'waits'),
      delayed: delay !== undefined,
      abortReasons: abortReasonsOf(store),
      outlivesCaller: list === 'tickets' && this.#cancelled.has(ticket) && this.#isOfAdmin(ticket),
    };
  }

  #isOfAdmin(name: string): boolean {
    const request = this.#requests.get(name);
    return request !== undefined && !('source' in request && isUser(request.source));
  }

  #nodeOf(name: string): NodeHistory {
    const node = this.#nodes.get(name) ?? new NodeHistory();
    this.#nodes.set(name, node);
    return node;
  }
}

/** The key of the cutover entry that the node has just appended; undefined if it has appended none. */
export function cutoverKeyOf({ made }: Moment): number | undefined {
  const change = made && changeOf(made);
  return change?.does === 'cutover' ? change.key : undefined;
}

/** A store's time limits are below 10 s (repair/bounded-wait). */
const isShortTick = (step: Step): boolean => 'ms' in step && step.ms < 10_000;

const requestNameOf = (step: Step): string | undefined =>
  'ticket' in step ? step.ticket : 'call' in step ? step.call : undefined;

const raftKeyOf = (state: StateMessage | undefined): number | undefined =>
  state?.keys?.find(({ purpose, active }) => purpose === 'raft' && active)?.id;

const isAnswered = (observation: Observation): boolean =>
  okIn(observation)['answer'] !== undefined || ['answer', 'forward'].includes(String(okIn(observation)['is']));

const awaitsApply = ({ moment }: Observation): boolean =>
  moment.states.at(-1)?.tickets?.some(({ state }) => state === 'admitted') ?? false;

const REGISTRATION_OPCODE = '03';
const appendsRegistration = ({ moment: { made } }: Observation): boolean =>
  made?.plain?.startsWith(REGISTRATION_OPCODE) === true;

function abortReasonsOf(observation: Observation): readonly string[] | undefined {
  const { is, reasons = [] } = (okIn(observation)['answer'] ?? {}) as { is?: string; reasons?: readonly string[] };
  const hasFailed = is === 'not-appended' || is === 'unknown';
  return hasFailed && okIn(observation)['entry'] === undefined ? reasons : undefined;
}

/** Replicas accept a repeated bootstrap while its keys are active. I31 checks for a conflict of epochs. */
function repeatedBootstrap(state: StateMessage | undefined): Situation['bootstrap'] {
  const active = (state?.keys ?? []).filter((key) => key.active).map((key) => key.id);
  if (active.length === 0) return undefined;
  return active.every((id) => id === KEYS['storage-1'] || id === KEYS['raft-1']) ? 'acceptable' : 'rejected';
}

/** Is the reference's sidecar at the beginning of its log, and the store's below that? */
function lacksWatermark(reference: StateMessage | undefined, store: StateMessage | undefined): boolean {
  if (!reference?.sidecar || !store?.sidecar) return false;
  const watermark = BigInt(reference.sidecar.index);
  return watermark + 1n === BigInt(reference.log?.first ?? 0) && BigInt(store.sidecar.index) < watermark;
}

const reportsPurposes = ({ played }: Trace): boolean => played.moments.map(({ outcome }) => nextOf(outcome))
  .some((next) => next?.is === 'answer' && Object.keys(next.response?.purposes_by_id ?? {}).length > 0);
