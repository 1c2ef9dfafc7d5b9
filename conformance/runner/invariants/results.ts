/**
 * Watches what applying comes to: that going through a log again ends where it ended before (I10), that replicas treat the
 * same entry alike (I3), and that what is handed to the state machine is what was meant for it, with all that was
 * acknowledged in it (I13).
 */
import type { StateMessage } from '../../protocol/operations.js';
import { entryKind } from '../../suite/scenarios/entry-names.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import { rowDifference } from './catch-up.js';
import type { Chains } from './chain.js';
import { Places } from './places.js';
import {
  isDuplicate, resultsOf, short, shortBeside, type Found, type Seen, type Watched, type Watcher,
} from './watched.js';

/** What a node said of itself at a place. */
interface Replica { readonly node: string; readonly chain: string | undefined; readonly mode: string }

/** A write whose caller was told that it is done. */
interface Acknowledged { readonly entry: Standing; readonly node: string }

export class ResultWatch implements Watcher {
  /** The places up to which a log was applied, by any node. */
  readonly #handled = new Set<string>();
  /** By such a place, what was said of the state machine there. */
  readonly #seen = new Map<string, StateMessage>();
  readonly #replicas = new Map<string, Replica>();
  /** By node and id, the tickets of its present start, with their entries once they are appended. */
  readonly #tickets = new Map<string, { readonly name: string; entry: Standing | null }>();
  readonly #acknowledged: Acknowledged[] = [];
  /** By node, its registry at its last compaction or install. */
  readonly #rowsAtCut = new Map<string, StateMessage['registry']>();
  readonly #places = new Places();
  readonly #chains: Chains;

  constructor(chains: Chains) {
    this.#chains = chains;
  }

  see(seen: Seen): void {
    const { moment, watched, found } = seen;
    const { node, op, outcome, log } = moment;
    if (op === 'apply' && 'halted' in outcome && log !== null) {
      const at = BigInt((outcome['halted'] as { readonly index?: string }).index ?? '0');
      if (this.#handled.has(this.#places.place(log, at))) found('I10', `index ${at}, which was applied before, to be applied again`, outcome, 'halt');
    }
    if (log !== null) for (const { index } of resultsOf(moment)) this.#handled.add(this.#places.place(log, BigInt(index)));
    const cutsLog = (op === 'compact' || op === 'snapshot.install') && 'ok' in outcome;
    if (cutsLog) this.#rowsAtCut.set(node, moment.states.at(-1)?.registry);
    this.#gap(seen);
    this.#follow(seen);
    let highest = watched.applied;
    for (const state of moment.states) {
      this.#state(node, state, watched, highest, log, found);
      this.#tell(node, state, watched, log, found);
      if (BigInt(state.applied) > highest) highest = BigInt(state.applied);
    }
  }

  /** I13: an older state was put back, and the log no longer has what it lacks. Then nothing after the gap may be applied. */
  #gap({ moment, watched, found }: Seen): void {
    const { restored } = watched;
    if (restored === null) return;
    const wrong = (got: string): void => found('I13', `nothing applied above ${restored}, where the restored state ends: the log lacks the next entry`, got);
    for (const state of moment.op === 'open' ? moment.states : []) {
      const { applied, log } = state;
      if (BigInt(applied) <= restored) continue;
      const lacksNext = log === undefined ? watched.compacted > restored || watched.installed > restored
        : BigInt(log.first) > restored + 1n;
      if (lacksNext && !this.#hasRecovered(state, moment, watched)) wrong(`the applied index ${applied}`);
      // A store may replay its log, or restore its own snapshot, while it starts.
      else watched.restored = BigInt(applied);
    }
    const next = resultsOf(moment).find((result) => !isDuplicate(result));
    if (next === undefined) return;
    if (BigInt(next.index) > restored + 1n) wrong(`the entry at ${next.index}`);
    watched.restored = null;
  }

  /**
   * Does a state have all entries up to its applied index? A chain that a kit keeps is right whatever the store has
   * lost, so the state must also have each row that the node reported when it cut its log.
   */
  #hasRecovered(
    { applied, chain, registry = [] }: StateMessage, { node, log }: Moment, { outcomes }: Watched,
  ): boolean {
    if (log === null) return false;
    const hasAllRows = (this.#rowsAtCut.get(node) ?? []).every((row) =>
      registry.some((own) => own.dek_id === row.dek_id && own.full_node_id === row.full_node_id));
    return hasAllRows && chain === this.#chains.at(log, BigInt(applied), outcomes);
  }

  #state(node: string, state: StateMessage, watched: Watched, highest: bigint, log: readonly Standing[] | null, found: Found): void {
    if (log === null) return;
    const applied = BigInt(state.applied);
    const place = this.#places.place(log, applied);
    if (state.chain !== undefined) {
      const expected = this.#chains.at(log, applied, watched.outcomes);
      if (expected !== null && expected !== state.chain) found('I13', `the hash of the plaintext payloads up to ${applied}, ${short(expected)}`, shortBeside(state.chain, expected), 'chain');
      // What a snapshot brought was not replayed: such a node is compared with itself.
      const by = watched.installed === 0n ? place : `${place} by ${node}`;
      this.#same(`hash of the payloads up to ${applied}`, by, state, 'chain', found);
      // Rows may be durable before the applied index is: they are compared where nothing is left to be applied again.
      if (state.registry !== undefined && applied >= highest) this.#same(`registry at ${applied}`, by, state, 'registry', found);
    }
    this.#alike(node, state, watched, place, found);
  }

  /** Two looks at the same place of the same log have to show the same. */
  #same(what: string, place: string, state: StateMessage, field: 'chain' | 'registry', found: Found): void {
    const key = `${what} of ${place}`;
    const before = this.#seen.get(key) ?? state;
    this.#seen.set(key, before);
    const textOf = (one: StateMessage): string => field === 'chain' ? one.chain ?? '' : JSON.stringify(one.registry);
    if (textOf(before) === textOf(state)) return;
    const about = field === 'chain' ? field : before;
    const row = field === 'registry' ? rowDifference(state, before) : null;
    const got = row?.got ?? shortBeside(textOf(state), textOf(before));
    found('I10', `the ${what} as it was before: ${row?.expected ?? short(textOf(before))}`, got, about);
  }

  /** I3: two replicas that have applied the same entries dispatch the next one alike, and have come to the same. */
  #alike(node: string, { applied, cutover, chain }: StateMessage, { edited }: Watched, place: string, found: Found): void {
    if (cutover === undefined || edited) return;
    // A cutover that lies ahead was recorded before the state machine was put back: what comes next is plain all the same.
    const mode = cutover !== '0' && BigInt(cutover) <= BigInt(applied) ? `wrapped above ${cutover}` : 'plain';
    const other = this.#replicas.get(place);
    if (other === undefined) {
      this.#replicas.set(place, { node, chain, mode });
      return;
    }
    if (other.node === node) return;
    if (other.mode !== mode) found('I3', `entries after ${applied} treated as "${other.mode}", as on ${other.node}`, `as "${mode}"`);
    if (other.chain !== undefined && chain !== undefined && other.chain !== chain) found('I3', `the same hash of the payloads up to ${applied} as on ${other.node}: ${short(other.chain)}`, shortBeside(chain, other.chain), 'chain');
  }

  // ── What was acknowledged ─────────────────────────────────────────────────────────────────────────────────

  #follow({ moment: { node, op, outcome, made }, step }: Seen): void {
    if (op === 'open') for (const key of [...this.#tickets.keys()]) if (key.startsWith(`${node} `)) this.#tickets.delete(key);
    if (op === 'propose' && 'ok' in outcome && 'ticket' in step) {
      this.#tickets.set(`${node} ${(outcome['ok'] as { readonly ticket: string }).ticket}`, { name: step.ticket, entry: null });
    }
    if (op === 'admit' && made !== null) for (const [key, ticket] of this.#tickets) if (key.startsWith(`${node} `) && ticket.name === made.by) ticket.entry = made;
  }

  /** I13: a write whose caller was told that it is done stands in every log that was applied that far. */
  #tell(node: string, { applied, tickets }: StateMessage, watched: Watched, log: readonly Standing[] | null, found: Found): void {
    for (const { ticket: id, state } of tickets ?? []) {
      const ticket = this.#tickets.get(`${node} ${id}`);
      if (state !== 'done' || ticket === undefined || this.#acknowledged.some(({ entry }) => entry === ticket.entry)) continue;
      if (ticket.entry === null) found('I13', 'no acknowledgement of a proposal that was never appended', 'it is acknowledged');
      else this.#acknowledged.push({ entry: ticket.entry, node });
    }
    if (log === null || watched.edited) return;
    for (const { entry, node: by } of this.#acknowledged) {
      if (BigInt(applied) < entry.index) continue;
      const there = log.find(({ index }) => index === entry.index);
      if (there === undefined || there.entry === entry.entry) continue;
      const expected = `${entryKind(entry)} at ${entry.index}, which ${by} acknowledged`;
      found('I13', expected, `another entry there: ${entryKind(there)}`, 'acknowledgement');
    }
  }
}
