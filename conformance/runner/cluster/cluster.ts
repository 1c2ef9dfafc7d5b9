/**
 * The nodes of a scenario as they stand: what each is asked, and what the suite notes of it: its log, its commit index, whether it has halted, and how
 * often it was started. Behind the death of one, they are brought back to where they were.
 */
import { LeaderAnswers } from '../../protocol/coherence.js';
import type { AppliedMessage, OperationName, StateMessage } from '../../protocol/operations.js';
import { printable } from '../../../spec/common/text.js';
import type { ExpandedScenario } from '../../suite/scenarios/expand.js';
import { LogBook, type Snapshot } from '../../suite/scenarios/log-book.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import { nodeOf } from '../../suite/scenarios/payloads.js';
import { messageOf, type Standing } from '../../suite/scenarios/standing.js';
import { hasFailingDisk } from './failed-writes.js';
import { kindOf, outcomeText, reasonsOf, type HowStarted, type Nodes, type Stop, type Told } from './nodes.js';
import type { Done, Moment } from './played.js';

/** A node that runs. */
interface Running {
  commit: bigint;
  halted: boolean;
  readonly answers: LeaderAnswers;
  /** What its start has applied again, until the first apply: there a scenario looks for it. */
  replayed: readonly AppliedMessage[];
}

export interface ClusterOptions {
  /** Entries are applied one by one, with a state after each. */
  readonly oneByOne?: boolean;
  /** The play stops before a snapshot at index 0, which no `ok` can describe. Shrinking can leave such a step. */
  readonly avoidsEmptySnapshots?: boolean;
}

/** The most entries of one apply that are asked for one by one. */
const MOST_ENTRIES = 1000;

export class Cluster {
  nodes: Nodes;
  readonly book: LogBook;
  readonly running = new Map<string, Running>();
  /** How often each node was started: what lives in its memory belongs to one start. */
  readonly starts = new Map<string, number>();
  readonly expanded: ExpandedScenario;
  readonly #moments: readonly Moment[];
  readonly #options: ClusterOptions;
  /** What nodes were told last that keep their members. */
  readonly #kept = new Map<string, { readonly members: readonly string[]; readonly groups: number }>();
  /** The refusals with which nodes did not come up: the last that they said of themselves. */
  readonly #notUp = new Map<string, Outcome>();
  /** By node, the snapshot of an install that has failed on its disk. The next start may finish that install. */
  readonly #interrupted = new Map<string, Snapshot>();

  /** @param moments those of the play, which it keeps adding to */
  constructor(nodes: Nodes, expanded: ExpandedScenario, moments: readonly Moment[], options: ClusterOptions = {}) {
    this.nodes = nodes;
    this.expanded = expanded;
    this.book = new LogBook(expanded);
    this.#moments = moments;
    this.#options = options;
  }

  /** What a node said that did not come up. */
  refusal(node: string): Outcome | undefined {
    return this.#notUp.get(node);
  }

  /** One part of a step, as it stands now. */
  part(node: string, op: string, outcome: Outcome, before: readonly Standing[] | null, states?: readonly StateMessage[], more: Partial<Done> = {}): Done {
    return {
      op, outcome, before, log: this.book.log(node).entries, commit: this.running.get(node)?.commit ?? 0n, made: null, proposed: null, ...(states !== undefined && { states }), ...more,
    };
  }

  // ── What a node is asked ──────────────────────────────────────────────────────────────────────────────────

  /** Asks what has to fit to what this node answered before. */
  async answered(node: string, op: OperationName, args: Readonly<Record<string, unknown>>): Promise<Told> {
    const told = await this.nodes.ask(op, args, node);
    if ('outcome' in told && 'unknown' in told.outcome) return await this.#inDoubt(node, op) ?? told;
    if (!('outcome' in told) || !('ok' in told.outcome)) return told;
    const problem = this.running.get(node)?.answers.problem(op, args, told.outcome['ok'] as Readonly<Record<string, unknown>>) ?? null;
    return problem === null ? told : { stop: { kind: 'malformed', got: printable(`an answer that does not match the protocol: ${problem}`) } };
  }

  /** The node does not know whether it has done the operation. Its log tells whether it has appended an entry, and not which one. */
  async #inDoubt(node: string, op: OperationName): Promise<{ readonly stop: Stop } | null> {
    const answers = this.running.get(node)?.answers;
    if (op === 'propose') answers?.mayHaveTaken();
    const state = await this.nodes.state(node);
    if ('kind' in state) return { stop: state };
    if (state.log?.last === `${this.book.last(node)}`) return null;
    this.book.lost(node);
    answers?.logged(state.log === undefined ? null : BigInt(state.log.last));
    return null;
  }

  async open(node: string, how: HowStarted = {}): Promise<Told> {
    const told = await this.nodes.open(node, this.#toldAnew(node, how));
    this.#notUp.delete(node);
    this.starts.set(node, (this.starts.get(node) ?? 0) + 1);
    if ('outcome' in told && 'refused' in told.outcome) this.#notUp.set(node, told.outcome);
    const lost = 'exited' in told ? await this.afterDeath(node) : null;
    if (lost !== null) return { stop: lost };
    if ('outcome' in told && 'ok' in told.outcome) {
      const { results: replayed = [] } = told.outcome['ok'] as { readonly results?: readonly AppliedMessage[] };
      this.running.set(node, { commit: 0n, halted: false, answers: new LeaderAnswers(), replayed });
      const stop = await this.#noteFinishedInstall(node);
      this.#interrupted.delete(node);
      if (stop !== null) return { stop };
      this.logged(node);
    }
    return told;
  }

  async takeSnapshot(node: string): Promise<Told> {
    if (this.#options.avoidsEmptySnapshots === true && this.#lastApplied(node) === 0n) {
      return { stop: { kind: 'setup', got: `${node} has applied no entry, so it cannot take a snapshot` } };
    }
    return await this.answered(node, 'snapshot.take', {});
  }

  /** The applied index in the last state that the node has reported. */
  #lastApplied(node: string): bigint {
    const moment = this.#moments.findLast((one) => one.node === node && one.states.length > 0);
    return BigInt(moment?.states.at(-1)?.applied ?? 0);
  }

  /** Sends a snapshot. On a failing disk, an install can take effect although its answer is not `ok`. */
  async install(node: string, snapshot: Snapshot, data: string): Promise<Told> {
    const before = hasFailingDisk(this.#moments, node) ? await this.nodes.state(node) : null;
    if (before !== null && 'kind' in before) return { stop: before };
    const told = await this.answered(node, 'snapshot.install', { ...snapshot.message, data });
    if (!('outcome' in told)) return told;
    if ('ok' in told.outcome) this.#interrupted.delete(node);
    else if (before !== null && !before.halted && BigInt(before.applied) < BigInt(snapshot.message.index)) {
      this.#interrupted.set(node, snapshot);
    }
    const stop = await this.#noteFinishedInstall(node);
    return stop === null ? told : { stop };
  }

  /** Records an interrupted install once the node reports the index of its snapshot. */
  async #noteFinishedInstall(node: string): Promise<Stop | null> {
    const snapshot = this.#interrupted.get(node);
    if (snapshot === undefined) return null;
    const state = await this.nodes.state(node);
    if ('kind' in state) return state;
    if (state.applied !== snapshot.message.index) return null;
    this.#interrupted.delete(node);
    this.book.installed(node, snapshot);
    this.logged(node);
    return null;
  }

  /** How it is started; a node that keeps its members is told them only when they change. */
  #toldAnew(node: string, how: HowStarted): HowStarted {
    if (!this.nodes.hello.caps.includes('members.kept')) return how;
    const { members = [], groups = 1, ...as } = how.as ?? {};
    const before = this.#kept.get(node) ?? { members: [], groups: 1 };
    this.#kept.set(node, { members, groups });
    const changed = { ...`${members}` !== `${before.members}` && { members }, ...groups !== before.groups && { groups } };
    return { ...how, as: Object.keys({ ...as, ...changed }).length === 0 ? undefined : { ...as, ...changed } };
  }

  /** Its log has changed by other hands than its own. */
  logged(node: string): void {
    if (this.book.log(node).entries !== null) this.running.get(node)?.answers.logged(this.book.last(node));
  }

  async append(node: string, entries: readonly Standing[]): Promise<Told> {
    const told = await this.nodes.ask('append', { entries: entries.map(messageOf) }, node);
    if ('outcome' in told && 'ok' in told.outcome) {
      if (!this.#areCommitted(node, entries)) this.book.put(node, entries);
      this.logged(node);
    }
    return told;
  }

  /** An append that only repeats committed entries leaves the entries after them in the log (base/log-append). */
  #areCommitted(node: string, entries: readonly Standing[]): boolean {
    const commit = this.running.get(node)?.commit ?? 0n;
    const log = this.book.log(node).entries ?? [];
    // A start resets the commit index, and keeps the applied index.
    const isCommitted = (index: bigint): boolean => index <= commit || index <= this.#lastApplied(node);
    return entries.every(({ index, entry }) => log[Number(index) - 1]?.entry === entry && isCommitted(index));
  }

  async commit(node: string, to: bigint): Promise<Told> {
    const told = await this.nodes.ask('commit', { to: `${to}` }, node);
    if ('outcome' in told && 'ok' in told.outcome) this.committed(node, to);
    return told;
  }

  committed(node: string, to: bigint): void {
    const noted = this.running.get(node);
    if (noted !== undefined && to > noted.commit) noted.commit = to;
  }

  async apply(node: string, to: bigint | undefined, step: boolean): Promise<Told> {
    const told = await this.nodes.ask('apply', { ...(to !== undefined && { to: `${to}` }), ...(step && { step }) }, node);
    const noted = this.running.get(node);
    if (noted === undefined || !('outcome' in told) || 'refused' in told.outcome) return told;
    if ('halted' in told.outcome) noted.halted = true;
    const { replayed } = noted;
    noted.replayed = [];
    return replayed.length === 0 ? told : { outcome: behindResults(replayed, told.outcome) };
  }

  /** As far as is asked; one by one where that is how this play goes. */
  async applyAll(node: string, to: bigint | undefined, step = false): Promise<Told & { readonly states?: readonly StateMessage[] }> {
    return this.#options.oneByOne === true && !step ? this.#applyOneByOne(node, to) : this.apply(node, to, step);
  }

  /** Every entry by a request of its own, and what the node says of itself after each. */
  async #applyOneByOne(node: string, to: bigint | undefined): Promise<Told & { readonly states?: readonly StateMessage[] }> {
    const results: unknown[] = [];
    const states: StateMessage[] = [];
    // A node whose applied index stands still is no reason to ask for ever.
    for (let left = (this.book.log(node).entries?.length ?? MOST_ENTRIES) + 1; left > 0; left -= 1) {
      const told = await this.apply(node, to, true);
      if (!('outcome' in told)) return told;
      const members = told.outcome[kindOf(told.outcome)];
      const some = (members as { readonly results?: readonly unknown[] } | undefined)?.results ?? [];
      if (!('ok' in told.outcome)) {
        const [kind] = Object.keys(told.outcome) as [string];
        return { outcome: { [kind]: { ...members as object, ...(kind === 'halted' && { results: [...results, ...some] }) } }, states };
      }
      results.push(...some);
      const state = await this.nodes.state(node);
      if ('kind' in state) return { stop: state };
      states.push(state);
      if (some.length === 0 || (to !== undefined && BigInt(state.applied) >= to)) return { outcome: { ok: { ...members as object, results } }, states };
    }
    return { stop: { kind: 'setup', got: `${node}.apply returns one entry after the other, and never reaches the end` } };
  }

  // ── Deaths ────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * A node has died, and its other Raft groups with it. On real files its process has, and with it every other node of it. All these are brought back to
   * where they were, since the scenario knows nothing of their death.
   */
  async afterDeath(node: string): Promise<Stop | null> {
    this.running.delete(node);
    if (this.nodes.disk === 'dir') this.nodes = await this.nodes.next();
    for (const [other, { commit, halted }] of this.diedWith(node)) {
      const back = await this.revive(other, commit, halted);
      if (back !== null) return 'crashed' in back ? { kind: 'setup', got: `${other} was opened after the crash of ${node}, and crashed too` } : back;
    }
    return null;
  }

  /** Those that a death takes with it. */
  diedWith(node: string): readonly (readonly [string, Running])[] {
    return [...this.running].filter(([other]) => other !== node && (this.nodes.disk === 'dir' || nodeOf(other) === nodeOf(node)));
  }

  /** Opens a node that died, and commits as far as it was. It may die of a point that was armed for that. */
  async revive(node: string, commit: bigint, halted: boolean): Promise<Stop | { readonly crashed: string } | null> {
    const steps = [() => this.open(node), ...(commit > 0n ? [() => this.commit(node, commit)] : []), ...(halted ? [() => this.apply(node, undefined, false)] : [])];
    for (const [at, step] of steps.entries()) {
      const told = await step();
      if ('stop' in told) return told.stop;
      if ('crashed' in told) return told;
      const due = at === 2 ? 'halted' : 'ok';
      if (kindOf(told.outcome) === due) continue;
      const got = `${node} was opened after its crash: expected ${due}, got ${outcomeText(told.outcome)}`;
      const reasons = reasonsOf(told.outcome).map((name) => this.nodes.hello.reasons[name] ?? name);
      return { kind: 'setup', got, ...at === 0 && 'refused' in told.outcome && { reasons } };
    }
    return null;
  }
}

/** The outcome of an apply, with results that came before it. */
function behindResults(earlier: readonly AppliedMessage[], outcome: Outcome): Outcome {
  const kind = kindOf(outcome);
  const members = outcome[kind] as { readonly results?: readonly AppliedMessage[] };
  return { [kind]: { ...members, results: [...earlier, ...members.results ?? []] } };
}

/** The stop of a step that needs what never came about. */
export const neverCame = (what: string, name: string): Stop => ({ kind: 'setup', got: `the ${what} "${printable(name)}" does not exist`, lacks: name });

/** The stop of a step with an index that cannot be known. */
export const unknownIndex = (node: string, to: string, book: LogBook): Stop => ({
  kind: 'setup',
  got: book.log(node).entries === null ? `the index "${printable(to)}" is unknown: the log was edited, or its node did not report its state` : `the entry "${printable(to)}" is not in the log of ${node}`,
});
