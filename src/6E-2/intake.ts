/**
 * The intake: a leader first accepts a proposal, later appends it, and resolves it when its entry is applied. The
 * intake keeps a *ticket* for it all that time. The drain of the barrier counts these tickets.
 *
 * A proposal gets its form when it is accepted. If a cutover overtakes it, it is plaintext above the cutover index: the
 * append rule refuses it, and without that rule every replica halts (finding H8). If it is resolved by the wrong entry,
 * its client gets the answer to somebody else's write (H22).
 *
 * Implements 6E-2/intake and 6E-2/proposal-resolved-once (spec/6E-2/intake.md), and quotes the steps of the first.
 *
 * Sources: Design document §2.1, §2.2. Also §3.2. Repairs §2.1.
 */
import type { EntryFate } from '../6E-1/admin-node.js';
import { callExpired } from '../6E-1/admin-steps.js';
import { isCutoverPayload } from '../6E-1/cutover-entry.js';
import { Refusal, refusalIn, unlessRefused } from '../base/errors.js';
import type { Formats } from '../base/formats.js';
import { classifyPayload } from '../base/fsm-dispatch.js';
import type { KeyId, ProposalId, RaftIndex } from '../base/ids.js';
import { checkLeads, checkReady } from '../base/leader-role.js';
import type { LogEntry } from '../base/log-entry.js';
import type { CallerClass, SourceTag } from './caller-classes.js';
import type { SealedPayload } from './wrap-on-propose.js';

/**
 * Accepts a proposal. It is synchronous, so the barrier cannot close the gate between the check and the count.
 *
 * @main 6E-2/intake
 * @clause 6E-2/caller-classes
 * @param data the plaintext payload; null for the registration of this process
 * @throws Refusal of the role, the gate or the wrap: nothing is counted
 */
export function acceptProposal(
  design: AcceptRules, leader: AcceptingLeader, caller: CallerClass, data: Uint8Array | null, callbacks: Callbacks,
): Ticket {
  const { appendPoint, gate, sealing, intake } = leader;

  // 1. "Check the role. Only a leader accepts proposals."
  // A follower would encode by its own wrap switch. The reference is ready at once; a variant waits for its no-op.
  checkLeads(appendPoint.leads);
  checkReady(design.mayTakeInTerm(caller, appendPoint.ownTermApplied), 'repair/append-rule');

  // 2. "Check the gate, and count the proposal."
  // The source tag, `user` or `encryption_admin`, decides whom the barrier blocks. The count follows in the last line.
  const tag = design.sourceTag(caller);
  gate.pass(tag);

  // 3. "Wrap the payload if and only if the wrap switch is on."
  // This holds for both tags, because replicas unwrap by the index alone.
  const plain = data ?? sealing.registration();
  design.checkPayload(plain, sealing.on);
  const { payload, key } = sealing.seal(plain, design.formAtAcceptance(sealing.on));

  // The ticket counts the proposal as in flight. It comes last, so a refusal has no count to undo.
  const proposal = appendPoint.nextProposal();
  return intake.accept(`${leader.prefix}t${proposal}`, {
    tag, proposal, key, data: design.formats.encodeProposal({ id: proposal, payload }),
    cutoverEntry: isCutoverPayload(plain), keyEntry: isKeyEntry(plain) ? plain : null, ...callbacks,
  });
}

/**
 * Gives an accepted proposal its index. The caller then makes the entry durable.
 *
 * @clause 6E-2/intake
 * @throws Refusal: it is certain that nothing was appended
 */
export function appendProposal(appendPoint: AcceptingLeader['appendPoint'], intake: Intake, ticket: Ticket): LogEntry {
  try {
    // 4. "Append the proposal as one entry at the end of the log, in the leader's term, or refuse it."
    // The bytes are those of step 3. If their encoding has become wrong since then, the append rule refuses them.
    ticket.atAppend?.();
    const entry = appendPoint.place(ticket.data, ticket);
    intake.admitted(ticket, entry);
    return entry;
  } catch (error) {
    intake.refused(ticket, refusalIn(error));
    throw error;
  }
}

const isKeyEntry = (plain: Uint8Array): boolean =>
  ['bootstrap', 'rotation', 'registration'].includes(classifyPayload(plain));

/**
 * All open tickets and the last of the ended ones, in the order of their acceptance.
 *
 * @clause 6E-2/intake 6E-2/barrier-2-drain 6E-2/proposal-resolved-once repair/bounded-wait
 */
export class Intake {
  readonly #design: IntakeParts;
  readonly #tickets = new Map<string, Ticket>();
  /** The names of the open tickets. */
  readonly #open = new Set<string>();
  /**
   * The open tickets with an entry, by its index. One index can have several: if another leader replaces the end of the
   * log, Raft uses the index again.
   */
  readonly #at = new Map<RaftIndex, readonly Appended[]>();
  /** The same by the id of the proposal. */
  readonly #withId = new Map<ProposalId, Appended>();

  constructor(design: IntakeParts) {
    this.#design = design;
  }

  /** Accept: makes a ticket for a proposal that has passed the gate and has its form. From now on it is in flight. */
  accept(name: string, accepted: Accepted): Ticket {
    this.#forget();
    this.#open.add(name);
    return this.#put({ ...accepted, name, state: 'accepted', standing: null, refused: null, waitedMs: 0n });
  }

  /** Append: notes the position of the entry. If the log fails afterwards, it is unknown whether the entry is there. */
  admitted(ticket: Ticket, { index, term }: Omit<Standing, 'proposal'>): void {
    const appended: Appended = { ...ticket, state: 'admitted', standing: { index, term, proposal: ticket.proposal } };
    this.#put(appended);
    this.#at.set(index, [...this.#at.get(index) ?? [], appended]);
    this.#withId.set(ticket.proposal, appended);
  }

  /**
   * Resolve: ends the ticket of an applied entry with the result of that entry. At most one proposal gets it.
   *
   * @main 6E-2/proposal-resolved-once
   */
  applied(entry: LogEntry, refusal: Refusal | null): void {
    if (this.#at.size === 0) return;
    const applied: Standing = { index: entry.index, term: entry.term, proposal: this.#proposalOf(entry) };
    for (const ticket of this.#mayWaitFor(applied)) {
      if (!this.#open.has(ticket.name)) continue;
      if (this.#design.isOwnEntry(ticket.standing, applied)) this.#end(ticket, 'done', refusal);
      // Another entry was applied at its index, so its own entry never will be.
      else if (ticket.standing.index === applied.index) this.#end(ticket, 'lost');
    }
    this.#at.delete(applied.index);
  }

  /** How many user proposals are in flight. Step 2 of the barrier waits until there is none. */
  get inFlight(): number {
    // A proposal counts from its acceptance on, or the drain would miss those that are not appended yet.
    const countsAccepted = this.#design.countedFrom() === 'acceptance';
    // As published, a proposal counts until it is applied. In the repaired design its append is enough.
    const countsAppended = this.#design.countedUntil() === 'apply';
    const counts = ({ standing }: Ticket): boolean => standing === null ? countsAccepted : countsAppended;
    return this.#opened().filter((ticket) => ticket.tag === 'user' && counts(ticket)).length;
  }

  // The other ways in which a ticket ends

  /** Ends the ticket of a proposal that the append rule refused. It was not appended, and will not be. */
  refused(ticket: Ticket, refusal: Refusal): void {
    this.#end(ticket, 'refused', refusal);
  }

  /** Ends the ticket of a caller that leaves. If the entry is appended already, it stays in the log. */
  cancel(ticket: Ticket): void {
    if (ticket.state === 'accepted') this.#end(ticket, 'cancelled');
    else if (ticket.state === 'admitted') this.#end(ticket, 'unknown');
  }

  /** A snapshot stands for the log up to an index. It does not say which entries stood there. */
  installed(to: RaftIndex): void {
    for (const [index, tickets] of this.#at) {
      if (index > to) continue;
      for (const ticket of tickets) if (this.#open.has(ticket.name)) this.#end(ticket, 'unknown');
      this.#at.delete(index);
    }
  }

  /**
   * Adds to the waiting time of accepted proposals. If one has waited too long for its append, it ends as if its caller
   * had left.
   *
   * @main repair/bounded-wait
   */
  tick(ms: bigint): void {
    if (this.#open.size === this.#withId.size) return;
    for (const ticket of this.#opened()) {
      if (ticket.state !== 'accepted') continue;
      const waited = this.#put({ ...ticket, waitedMs: ticket.waitedMs + ms });
      if (this.#design.waitRunsOut(waited.waitedMs)) this.cancel(waited);
    }
  }

  /** Ends the tickets of a term that is over. Entries that were appended in it may still be applied. */
  termLost(): void {
    for (const ticket of this.#opened()) {
      if (ticket.state === 'admitted') {
        if (ticket.ended === undefined) this.#end(ticket, 'unknown');
      } else if (!this.#design.outlivesTerm()) {
        // Repair of H8. As published, it may be appended in a later term, in a form that is wrong by then.
        this.#end(ticket, 'lost');
      }
    }
  }

  /** Ends all tickets of a replica that has halted. None of them is `done`. */
  halted(): void {
    for (const ticket of this.#opened()) this.#end(ticket, ticket.state === 'admitted' ? 'unknown' : 'lost');
  }

  // Bookkeeping

  tickets(): readonly Ticket[] {
    return [...this.#tickets.values()];
  }

  find(name: string): Ticket | null {
    return this.#tickets.get(name) ?? null;
  }

  /** How many open tickets have an entry that changes keys. */
  get keyEntries(): number {
    return this.#opened().filter(({ keyEntry }) => keyEntry !== null).length;
  }

  #opened(): readonly Ticket[] {
    return [...this.#open].flatMap((name) => this.#tickets.get(name) ?? []);
  }

  /** The tickets whose own entry this may be: those at its index, and the one with its proposal id. */
  #mayWaitFor({ index, proposal }: Standing): readonly Appended[] {
    const there = this.#at.get(index) ?? [];
    const named = proposal === null ? undefined : this.#withId.get(proposal);
    return named === undefined || there.includes(named) ? there : [...there, named];
  }

  /**
   * Deletes the oldest ended tickets. This happens only when the next ticket is made, so a caller can still look up how
   * its ticket ended.
   */
  #forget(): void {
    let surplus = this.#tickets.size - this.#open.size - ENDED_KEPT;
    for (const name of this.#tickets.keys()) {
      if (surplus <= 0) return;
      if (this.#open.has(name)) continue;
      this.#tickets.delete(name);
      surplus -= 1;
    }
  }

  #proposalOf({ type, data }: LogEntry): ProposalId | null {
    if (type !== 'normal' || data.length === 0) return null;
    return unlessRefused(() => this.#design.formats.decodeProposal(data).id);
  }

  #end(ticket: Ticket, state: TicketState, refused: Refusal | null = null): void {
    this.#open.delete(ticket.name);
    this.#withId.delete(ticket.proposal);
    const ended: Ticket = { ...ticket, data: NO_DATA, keyEntry: null, state, refused };
    // A caller that waits has its answer now. Others ask by the name.
    if (ticket.ended === undefined) return void this.#put(ended);
    this.#tickets.delete(ticket.name);
    ticket.ended(ended);
  }

  #put(ticket: Ticket): Ticket {
    this.#tickets.set(ticket.name, ticket);
    return ticket;
  }
}

/**
 * The outcome that the caller of a proposal gets.
 *
 * @clause 6E-2/proposal-resolved-once repair/honest-outcomes
 */
export function fateOfTicket({ state, standing, refused }: Ticket): EntryFate {
  switch (state) {
    case 'accepted': return { is: 'accepted' };
    case 'admitted': return { is: 'appended' };
    case 'unknown': return { is: 'unknown' };
    case 'done':
      if (refused !== null || standing === null) return notAppended(refused);
      return { is: 'applied', index: standing.index, already: false };
    case 'refused': case 'lost': return notAppended(refused);
    case 'cancelled': return notAppended(callExpired());
  }
}

/** Without a refusal, the term is over in which the entry was to be appended. */
const notAppended = (refusal: Refusal | null): EntryFate => ({
  is: 'not-appended',
  refusal: refusal ?? new Refusal('not-leader', {
    clause: '6E-2/proposal-resolved-once', field: 'term', expected: 'the one in which it was proposed', got: 'another',
  }),
});

const NO_DATA = new Uint8Array();

/** At most this many ended tickets are kept. Open tickets are always kept. */
const ENDED_KEPT = 100;

/**
 * The state of a ticket. `accepted`: not appended yet. `admitted`: given to the log. `done`: applied. `refused`: by the
 * append rule. `cancelled`: the caller left before the append. `lost`: it will not be applied. `unknown`: it may still
 * be applied.
 */
export type TicketState = 'accepted' | 'admitted' | 'done' | 'refused' | 'cancelled' | 'lost' | 'unknown';

/** An accepted proposal. */
export interface Accepted {
  readonly tag: SourceTag;
  readonly proposal: ProposalId;
  /** The data of its entry in its final form; empty after the ticket has ended. */
  readonly data: Uint8Array;
  /** The key under which it is wrapped; null if it is plaintext. */
  readonly key: KeyId | null;
  /** True if its plain payload is that of a cutover entry, even if it was then wrapped. Any caller can propose one. */
  readonly cutoverEntry: boolean;
  /** The plain payload of an entry that changes keys; null for all others, and after the ticket has ended. */
  readonly keyEntry: Uint8Array | null;
  /** A further check, in one step with the append. @throws Refusal: then nothing is appended */
  readonly atAppend?: (() => void) | undefined;
  /**
   * Called once, when the proposal has ended. If the term ends first, the caller still hears of its entry when a later
   * leader has committed it.
   */
  readonly ended?: ((ticket: Ticket) => void) | undefined;
}

/** The ticket of an accepted proposal. */
export interface Ticket extends Accepted {
  readonly name: string;
  readonly state: TicketState;
  /** Its place in the log; null before the append. */
  readonly standing: Standing | null;
  /** The reason why it was not appended, or the ordinary refusal of the state machine. */
  readonly refused: Refusal | null;
  /** How long it has waited for its append. */
  readonly waitedMs: bigint;
}

/** One that was appended. */
type Appended = Ticket & { readonly standing: Standing };

/** The place of an entry in the log, and the id in its proposal envelope; null if it has none. */
export interface Standing {
  readonly index: RaftIndex;
  readonly term: bigint;
  readonly proposal: ProposalId | null;
}

export type Callbacks = Pick<Accepted, 'atAppend' | 'ended'>;

/** The parts of a leader that the steps use. The names of its tickets begin with `prefix`. */
export interface AcceptingLeader {
  readonly prefix: string;
  readonly intake: Intake;
  readonly gate: { pass(tag: SourceTag): void };
  readonly sealing: {
    readonly on: boolean; registration(): Uint8Array; seal(plain: Uint8Array, form: 'plain' | 'sealed'): SealedPayload;
  };
  readonly appendPoint: {
    readonly leads: boolean; readonly ownTermApplied: boolean;
    nextProposal(): ProposalId; place(data: Uint8Array, form: Accepted): LogEntry;
  };
}

/** What steps 1 to 3 need of the design. */
export interface AcceptRules {
  readonly formats: Pick<Formats, 'encodeProposal'>;
  readonly mayTakeInTerm: (caller: CallerClass, ownTermApplied: boolean) => boolean;
  readonly sourceTag: (caller: CallerClass) => SourceTag;
  readonly checkPayload: (payload: Uint8Array, wraps: boolean) => void;
  readonly formAtAcceptance: typeof formAtAcceptance;
}

/** What the tickets need of the design. */
export interface IntakeParts {
  readonly formats: Pick<Formats, 'decodeProposal'>;
  readonly countedFrom: () => 'acceptance' | 'append';
  readonly countedUntil: () => 'append' | 'apply';
  readonly outlivesTerm: () => boolean;
  readonly isOwnEntry: (appended: Standing, applied: Standing) => boolean;
  readonly waitRunsOut: (waitedMs: bigint) => boolean;
}

/**
 * When a proposal is accepted, the wrap switch decides its form. The form never changes afterwards.
 *
 * @clause 6E-2/wrap-switch 6E-2/intake
 */
export const formAtAcceptance = (wrap: boolean): 'plain' | 'sealed' => wrap ? 'sealed' : 'plain';

/**
 * An applied entry belongs to a proposal if both have the same index and the same term. The proposal id does not
 * decide, because every process counts its ids from the beginning.
 *
 * @clause 6E-2/proposal-resolved-once
 */
export const isOwnEntry = (appended: Standing, applied: Standing): boolean =>
  appended.index === applied.index && appended.term === applied.term;
