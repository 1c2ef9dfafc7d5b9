/**
 * Does the steps `compare` and `relay`.
 *
 * The audited node is only read. The twin and the peers get its log as the log book has it, so the audit needs no model
 * of what the scenario has done. The invariants do not watch these nodes, but learn of their halts and snapshots.
 */
import { printable } from '../../../spec/common/text.js';
import type { SnapshotMessage } from '../../protocol/leader-operations.js';
import {
  hasCapability, type AppliedMessage, type OperationName, type StateMessage,
} from '../../protocol/operations.js';
import { AUDIT_NODES, type AuditOp } from '../../suite/scenarios/audit-steps.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { keyHistory, type KeyHistory } from '../invariants/key-history.js';
import { keysBrought } from '../invariants/places.js';
import { snapshotPointDifference } from '../invariants/snapshot-point.js';
import type { Violation } from '../cluster/violation.js';
import type { Cluster } from '../cluster/cluster.js';
import { outcomeText, type Stop, type Told } from '../cluster/nodes.js';
import type { Moment, Performed } from '../cluster/played.js';
import type { NoVerdict } from '../cluster/no-verdict.js';
import { noVerdict } from '../excuses/no-verdict.js';
import {
  differenceIn, headerDifference, NO_LEEWAY, stateDifference, type Difference, type Twin,
} from './differences.js';
import { pastOf } from './past.js';

/** A node, and how a failure introduces it. */
interface Subject { readonly node: string; readonly words: string }

/** The log up to the applied index of the audited node, and what it has given the twin. */
interface Expectation extends Twin {
  readonly log: readonly Standing[];
  /** Without the entries that the twin has rejected. */
  readonly effective: readonly Standing[];
  /** The twin's snapshot header; null if the adapter has none. */
  readonly header: string | null;
}

type Ending =
  | { readonly difference: Difference; readonly violation?: Violation }
  | { readonly noVerdict: NoVerdict<'step'> }
  | { readonly stop: Stop };

/** Ends a step at its first difference, or when it cannot go on. */
class StepEnded extends Error {
  readonly ending: Ending;

  constructor(ending: Ending) {
    super('a step of the audit has ended');
    this.ending = ending;
  }
}

const TWIN: Subject = { node: AUDIT_NODES.twin, words: `the fresh node ${AUDIT_NODES.twin}, which gets the same log` };

export class Auditor {
  readonly #cluster: Cluster;
  readonly #moments: readonly Moment[];
  /** The indexes of the entries that the twin has rejected. */
  readonly #rejected = new Set<bigint>();
  #expectation: Expectation | null = null;

  /** @param moments those of the play, which it keeps adding to */
  constructor(cluster: Cluster, moments: readonly Moment[]) {
    this.#cluster = cluster;
    this.#moments = moments;
  }

  /** @throws NotDriven, Interrupted */
  async perform(op: AuditOp, node: string): Promise<Performed> {
    const partOf = (outcome: Outcome, violation?: Violation) =>
      this.#cluster.part(node, op, outcome, this.#cluster.book.log(node).entries, [], violation && { violation });
    try {
      const subject = { node, words: node };
      if (op === 'compare') await this.#compare(subject);
      else await this.#relay(subject);
      const outcome = { ok: { differences: [] } };
      return { outcome, parts: [partOf(outcome)] };
    } catch (error) {
      if (!(error instanceof StepEnded)) throw error;
      if (!('difference' in error.ending)) return error.ending;
      const { difference, violation } = error.ending;
      const outcome = { ok: { differences: [difference.got] } };
      return { outcome, parts: [partOf(outcome, violation)], difference };
    }
  }

  async #compare(subject: Subject): Promise<void> {
    // The state comes first, because taking a snapshot may replay the leases.
    const state = await this.#stateOf(subject);
    const due = await this.#expectationAt(subject, BigInt(state.applied));
    const past = pastOf(this.#moments.filter(({ node }) => node === subject.node), BigInt(state.applied));
    const last = `${this.#cluster.book.last(subject.node)}`;
    expectNone(subject, differenceIn('log.last', "the log's last index", last, state.log?.last));
    expectNone(subject, differenceIn('role.is', 'the role', past.role, state.role?.is));
    expectAsTwin(subject, stateDifference(state, due, past));
    await this.#compareHeader(subject, due);
    if (this.#has('snapshot') && due.log.length > 0) await this.#takeSnapshot(subject, due);
  }

  async #relay(sender: Subject): Promise<void> {
    const { peer, secondPeer } = AUDIT_NODES;
    if (this.#cluster.starts.has(peer)) skip('an earlier step has relayed a snapshot');
    const state = await this.#stateOf(sender);
    const due = await this.#expectationAt(sender, BigInt(state.applied));

    // 1. Both peers lag as far as they can with all keys, since a snapshot carries none.
    const lag = due.log.slice(0, lastNewKey(due.effective));
    if (lag.length === due.log.length) skip('the last applied entry brings a key, so no peer with all keys can lag');
    if (lacksRegisteredKey(due)) skip('the registry names a key that never existed, so a peer may refuse the snapshot');
    this.#reserve(peer, secondPeer);
    for (const node of [peer, secondPeer]) await this.#applyLog({ node, words: `the lagging peer ${node}` }, lag);

    // 2. The first installs the snapshot, and takes its own at once.
    const snapshot = await this.#takeSnapshot(sender, due);
    const words = `the peer ${peer}, which gets ${sender.node}'s snapshot at ${snapshot.index}`;
    const receiver = { node: peer, words };
    await this.#ask(receiver, 'snapshot.install', snapshot);
    await this.#compareState(receiver, due);
    const relayed = await this.#takeSnapshot(receiver, due);

    // 3. The second installs that one.
    const second = { node: secondPeer, words: `the peer ${secondPeer}, to which ${peer} relays that snapshot at once` };
    await this.#ask(second, 'snapshot.install', relayed);
    await this.#compareState(second, due);

    // 4. The first gets the snapshot again. It may refuse it, and must go on working.
    const repeater = { node: peer, words: `${words} twice` };
    const outcome = outcomeOf(repeater, await this.#cluster.nodes.ask('snapshot.install', snapshot, peer));
    if (!('refused' in outcome)) okOf(repeater, 'snapshot.install', outcome);
    await this.#compareState(repeater, due);
    await this.#ask(repeater, 'commit', { to: snapshot.index });
    await this.#compareHeader(repeater, due);
  }

  // ── The fresh nodes ───────────────────────────────────────────────────────────────────────────────────────

  /** Lets the twin apply the log of a node up to an index. */
  async #expectationAt(subject: Subject, applied: bigint): Promise<Expectation> {
    const { book, nodes } = this.#cluster;
    const entries = book.log(subject.node).entries ?? skip(`the log of ${subject.node} is not known`);
    const log = entries.slice(0, Number(applied));
    expectNone(subject, differenceIn('applied', 'the applied index', `${log.length}`, `${applied}`));
    const known = this.#expectation?.log ?? [];
    if (known.some(({ entry }, at) => entry !== log[at]?.entry)) skip('the twin has applied other entries before');
    if (this.#expectation?.log.length === log.length) return this.#expectation;

    this.#reserve(TWIN.node);
    const results = await this.#applyLog(TWIN, log);
    for (const { index, refused } of results) if (refused !== undefined) this.#rejected.add(BigInt(index));
    const state = await this.#stateOf(TWIN);
    const effective = log.filter(({ index }) => !this.#rejected.has(index));
    // The suite cannot read the key entries that a node makes in a layout of its own.
    const keys = nodes.hello.wire === 'own' && state.keys !== undefined ? keysIn(state.keys) : keyHistory(effective);
    this.#expectation = { log, effective, state, keys, header: await this.#twinHeader(log) };
    return this.#expectation;
  }

  async #twinHeader(log: readonly Standing[]): Promise<string | null> {
    if (this.#has('snapshot.header')) return (await this.#ask<{ header: string }>(TWIN, 'snapshot.header')).header;
    if (!this.#has('snapshot') || log.length === 0) return null;
    return (await this.#takeSnapshot(TWIN, { log, header: null })).data;
  }

  #reserve(...fresh: string[]): void {
    const { starts, nodes } = this.#cluster;
    const needed = new Set([...starts.keys(), ...fresh]).size;
    if (needed > (nodes.hello.limits.maxNodes ?? needed)) skip(`it needs ${needed} nodes in a process`);
  }

  /** Starts a node unless it runs, and lets it apply the entries that it lacks. */
  async #applyLog(subject: Subject, log: readonly Standing[]): Promise<readonly AppliedMessage[]> {
    const cluster = this.#cluster;
    const { node } = subject;
    const succeed = (op: OperationName, told: Told): unknown => okOf(subject, op, outcomeOf(subject, told));
    if (!cluster.running.has(node)) succeed('open', await cluster.open(node));
    if (log.length === 0) return [];
    const lacking = log.slice(Number(cluster.book.last(node)));
    if (lacking.length > 0) succeed('append', await cluster.append(node, lacking));
    succeed('commit', await cluster.commit(node, BigInt(log.length)));
    return (succeed('apply', await cluster.apply(node, undefined, false)) as { results: AppliedMessage[] }).results;
  }

  // ── Reads ─────────────────────────────────────────────────────────────────────────────────────────────────

  #has(capability: 'snapshot' | 'snapshot.header'): boolean {
    return hasCapability(this.#cluster.nodes.hello.caps, capability);
  }

  /** The fields of `ok`, which `Nodes` has validated. */
  async #ask<Ok>(subject: Subject, op: OperationName, args: Readonly<Record<string, unknown>> = {}): Promise<Ok> {
    return okOf(subject, op, outcomeOf(subject, await this.#cluster.nodes.ask(op, args, subject.node))) as Ok;
  }

  async #stateOf(subject: Subject): Promise<StateMessage> {
    const state = await this.#ask<StateMessage>(subject, 'state');
    if (state.halted) endWithHalt(subject, `a halt (${state.halted.join(' + ')})`);
    return state;
  }

  async #compareState(peer: Subject, due: Expectation): Promise<void> {
    expectAsTwin(peer, stateDifference(await this.#stateOf(peer), due, NO_LEEWAY));
  }

  async #compareHeader(subject: Subject, due: Expectation): Promise<void> {
    if (due.header === null || !this.#has('snapshot.header')) return;
    const { header } = await this.#ask<{ header: string }>(subject, 'snapshot.header');
    expectAsTwin(subject, headerDifference(header, due.header));
  }

  async #takeSnapshot(subject: Subject, due: Pick<Expectation, 'log' | 'header'>): Promise<SnapshotMessage> {
    const { index, term, data } = await this.#ask<SnapshotMessage>(subject, 'snapshot.take');
    expectNone(subject, snapshotPointDifference({ index, term }, `${due.log.length}`, due.log), 'I19');
    if (due.header !== null) expectAsTwin(subject, headerDifference(data, due.header));
    return { index, term, data };
  }
}

/** The index of the last entry that brings a key for the first time; 0 if none does. */
function lastNewKey(effective: readonly Standing[]): number {
  const firstIndexes = new Map<number, bigint>();
  for (const entry of effective) {
    for (const id of keysBrought(entry)) if (!firstIndexes.has(id)) firstIndexes.set(id, entry.index);
  }
  return Number([...firstIndexes.values()].at(-1) ?? 0n);
}

const lacksRegisteredKey = ({ state, keys }: Twin): boolean =>
  keys.active.size > 0 && state.registry?.some((row) => !keys.brought.has(row.dek_id)) === true;

const keysIn = (keys: NonNullable<StateMessage['keys']>): KeyHistory => ({
  brought: new Map(keys.map(({ id, purpose }) => [id, [purpose]])),
  active: new Map(keys.filter(({ active }) => active).map(({ id, purpose }) => [purpose, id])),
});

// ── The ways in which a step ends early ─────────────────────────────────────────────────────────────────────

function skip(why: string): never {
  throw new StepEnded({ noVerdict: noVerdict('no-audit', why) });
}

function expectNone(subject: Subject, found: Difference | null, invariant?: Violation['invariant']): void {
  if (found === null) return;
  const difference = { ...found, got: `on ${subject.words}, ${found.got}` };
  const violation = invariant && { violation: { invariant, expected: difference.expected, got: difference.got } };
  throw new StepEnded({ difference, ...violation });
}

function expectAsTwin(subject: Subject, found: Difference | null): void {
  expectNone(subject, found && { ...found, expected: `${found.expected}, as applying the log gives` });
}

function endWithHalt(subject: Subject, halt: string): void {
  expectNone(subject, { member: 'halted', expected: 'a node that does not halt', got: `there is ${halt}` }, 'I2');
}

function outcomeOf({ words }: Subject, told: Told): Outcome {
  if ('outcome' in told) return told.outcome;
  const stop: Stop = 'stop' in told ? told.stop : { kind: 'setup', got: `a crash (${printable(told.crashed)})` };
  throw new StepEnded({ stop: { ...stop, got: `${stop.got}, on ${words}` } });
}

function okOf(subject: Subject, op: OperationName, outcome: Outcome): unknown {
  if ('ok' in outcome) return outcome['ok'];
  const got = outcomeText(outcome);
  if ('halted' in outcome || got.includes('replica-halted')) endWithHalt(subject, `a halt: "${op}" returns ${got}`);
  return expectNone(subject, { member: op, expected: `"${op}" succeeds`, got: `"${op}" returns ${got}` });
}
