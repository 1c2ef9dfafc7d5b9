/**
 * The append point: where a leader puts a proposal into its log. A proposal has no other way in, so the append rule is checked in one step with it. On a running
 * node, empty entries and membership entries come from the raft core.
 *
 * Implements base/leader-role (spec/base/leader.md) as far as the log goes, and step 4 of 6E-2/intake (spec/6E-2/intake.md); the
 * rules themselves are in repair/append-rule.ts and repair/refuse-before-append.ts.
 */
import { CutoverEntries } from '../6E-1/cutover-entry.js';
import { greater, type ProposalId, type RaftIndex } from '../base/ids.js';
import { checkLeads, checkTerm } from '../base/leader-role.js';
import type { LogEntry } from '../base/log-entry.js';
import { withDefaults, type Complete } from '../base/optional-rules.js';
import type { AppendedForm } from '../repair/append-rule.js';
import { checkKeyEntry, tryAsLeader, type KeysInFlight } from '../repair/refuse-before-append.js';
import type { Design } from './design.js';
import { ReplicaLogEnd, type LogEnd } from './log-end.js';
import type { Replica } from './replica.js';
import { checkAppendAs } from './variants.js';

/**
 * The role of one replica, and its way into the log.
 *
 * @clause base/leader-role 6E-2/intake repair/append-rule repair/refuse-before-append
 */
export class AppendPoint {
  readonly #design: Complete<Design>;
  readonly #replica: Replica;
  readonly #cutoverEntries: CutoverEntries;
  /** The term that it leads, and the index of the empty entry with which that begins. */
  #leads: { readonly term: bigint; readonly first: RaftIndex } | null = null;
  #seen = 0n;
  #keyEntries: RaftIndex[] = [];
  #proposals = 0n;
  readonly #end: LogEnd;
  /** The cutover entry that has its place, and that the log does not have yet. */
  #placedCutover: RaftIndex | null = null;

  constructor(design: Design, replica: Replica, end: LogEnd = new ReplicaLogEnd(replica)) {
    this.#design = withDefaults(design);
    this.#replica = replica;
    this.#end = end;
    this.#cutoverEntries = new CutoverEntries(design);
  }

  get leads(): boolean {
    return this.#leads !== null;
  }

  /** The highest term that this start has led or followed in; 0: none. */
  get seen(): bigint {
    return this.#seen;
  }

  /** The cutover entry that stands unapplied in the log or has its place there, no matter which leader wrote it; null: there is none. */
  get pending(): RaftIndex | null {
    return this.#cutoverEntries.above(this.#replica.applied) ?? this.#placedCutover;
  }

  /** Has this leader applied the first entry of its term? */
  get ownTermApplied(): boolean {
    return this.#leads !== null && this.#replica.applied >= this.#leads.first;
  }

  /**
   * Is this a term that it can lead in?
   *
   * @throws Refusal `term-old`, `log-unreadable`
   */
  checkTerm(term: bigint): void {
    checkTerm(term, this.#seen, this.#replica.lastTerm);
  }

  /**
   * It leads, once the empty entry of the term is durable.
   *
   * @throws Refusal `store-failure`
   */
  async lead(term: bigint): Promise<LogEntry> {
    this.follow(term);
    const entry = this.#end.place(new Uint8Array(), term);
    await this.store();
    this.elected(entry);
    return entry;
  }

  /** This node leads the term that begins with this empty entry. The entry is durable. */
  elected({ index, term }: LogEntry): void {
    this.follow(term);
    this.#leads = { term, first: index };
  }

  /** It leads no more. */
  follow(term: bigint | null): void {
    this.#leads = null;
    this.#keyEntries = [];
    this.#placedCutover = null;
    this.#seen = greater(this.#seen, term ?? 0n);
  }

  /**
   * Asks the rule of the append and gives the entry its place, in one step. Without a raft core, the caller must not append or apply until `store` has put the entry into the log.
   *
   * @throws Refusal `not-leader` or of the rules: nothing will be appended
   */
  place(data: Uint8Array, form: AppendedForm): LogEntry {
    checkLeads(this.#leads !== null);
    const { recorded, sealing: { raftKey } } = this.#replica;
    checkAppendAs(this.#design, { pending: this.pending, recorded, raftKey }, form);
    const { keyEntry, cutoverEntry } = form;
    if (keyEntry !== null) {
      checkKeyEntry(this.#design, cutoverEntry ? null : this.keysInFlight, () => tryAsLeader(this.#design, this.#replica.applier, keyEntry, this.#end.next));
    }
    const entry = this.#end.place(data, this.#leads.term);
    if (cutoverEntry && form.key === null) this.#placedCutover = entry.index;
    if (keyEntry !== null) this.#keyEntries.push(entry.index);
    return entry;
  }

  /** Stores all placed entries in one batch. They are durable when this returns. With a raft core this does nothing, and the loop of the member stores them. @throws Refusal `store-failure` */
  async store(): Promise<void> {
    await this.#end.store();
  }

  /**
   * The entries that change keys which this leader has appended and not applied. Those of earlier terms it knows to be applied once the first entry of its own is.
   *
   * @clause repair/refuse-before-append
   */
  get keysInFlight(): KeysInFlight {
    this.#keyEntries = this.#keyEntries.filter((index) => index > this.#replica.applied);
    return { ownTermApplied: this.ownTermApplied, unapplied: this.#keyEntries.length };
  }

  /**
   * The id of the next proposal of this start.
   *
   * @clause base/proposal-ids
   */
  nextProposal(): ProposalId {
    this.#proposals += 1n;
    return this.#proposals as ProposalId;
  }

  /** Entries were put into the log, here or by the raft core. */
  appended(entries: readonly LogEntry[]): void {
    this.#cutoverEntries.appended(entries, this.#replica.last);
    if (entries.some(({ index }) => index === this.#placedCutover)) this.#placedCutover = null;
  }

  /** Is it the first entry of the term that it leads? */
  isFirst({ index }: LogEntry): boolean {
    return this.#leads?.first === index;
  }
}
