/** What is unsettled on one node at a point of its trace: calls, cutover entries and accepted proposals. Pure. */
import type { Observed } from './observed.js';

type Event = Observed['event'];

export interface Call {
  /** The form of the entry that it has appended. */
  entry: string | null;
  isApplied: boolean;
  /** It has timed out, or its term has ended. */
  isInterrupted: boolean;
  hasLostTerm: boolean;
}

export interface Unsettled {
  /** By number, the calls that the node has not yet reported as ended. */
  readonly calls: ReadonlyMap<number, Call>;
  /** Those of the current term. */
  readonly running: readonly Call[];
  readonly hasUnappliedEntry: boolean;
  readonly hasCutOver: boolean;
  /** The callers whose proposals were accepted and not appended: in the current term, and in earlier ones. */
  readonly accepted: ReadonlySet<string>;
  readonly ofEndedTerms: ReadonlySet<string>;
}

export function unsettledOn(node: string, events: readonly Observed[]): Unsettled {
  const history = new NodeHistory();
  for (const { event } of events) if (event.on === node) history.see(event);
  return history;
}

const newCall = (): Call => ({ entry: null, isApplied: false, isInterrupted: false, hasLostTerm: false });

interface Entry { readonly form: string; readonly call?: Call }

class NodeHistory implements Unsettled {
  readonly calls = new Map<number, Call>();
  readonly accepted = new Set<string>();
  readonly ofEndedTerms = new Set<string>();
  hasCutOver = false;
  /** By index, the cutover entries that are not applied yet. */
  readonly #unapplied = new Map<number, Entry>();
  #lastIndex = 0;

  get running(): Call[] {
    return [...this.calls.values()].filter(({ hasLostTerm }) => !hasLostTerm);
  }

  get hasUnappliedEntry(): boolean {
    return this.#unapplied.size > 0;
  }

  see(event: Event): void {
    const caller = String(event['caller']);
    switch (event.does) {
      case 'leads':
        this.#lastIndex += 1;
        return this.#endTerm();
      case 'follows': return this.#endTerm();
      case 'installs':
        this.#unapplied.clear();
        this.#lastIndex = Math.max(this.#lastIndex, Number(event['index']));
        return this.#endTerm();
      case 'starts': return this.#restart();
      case 'is given': return this.#replace(Number(event['from']), event['entries'] as readonly { f: string }[]);
      case 'applies': return event['outcome'] === 'halt' ? this.#endTerm() : this.#apply(Number(event['index']));
      case 'takes': return void this.accepted.add(caller);
      case 'admits':
        this.#lastIndex = Number(event['index']);
        return this.#endProposal(caller);
      case 'refuses append': case 'loses caller': return this.#endProposal(caller);
      case 'begins': case 'steps': case 'waits': case 'expires': case 'tells': return this.#seeCall(event);
      default: return;
    }
  }

  #seeCall({ does, call: number, form = 'none', phase }: Event): void {
    const id = Number(number);
    if (does === 'begins') this.calls.set(id, newCall());
    const call = this.calls.get(id);
    if (call === undefined) return;
    if (does === 'expires') call.isInterrupted = true;
    if (form !== 'none') {
      call.entry = String(form);
      this.#append({ form: call.entry, call });
    }
    if (phase === 'idle') this.calls.delete(id);
  }

  #append(entry: Entry): void {
    this.#lastIndex += 1;
    if (entry.form === 'cutover' || entry.form === 'stale') this.#unapplied.set(this.#lastIndex, entry);
  }

  #replace(from: number, entries: readonly { readonly f: string }[]): void {
    for (const index of this.#unapplied.keys()) if (index >= from) this.#unapplied.delete(index);
    this.#lastIndex = from - 1;
    for (const { f: form } of entries) this.#append({ form });
  }

  #apply(index: number): void {
    const entry = this.#unapplied.get(index);
    this.#unapplied.delete(index);
    if (entry?.call !== undefined) entry.call.isApplied = true;
    if (entry?.form === 'cutover') this.hasCutOver = true;
  }

  #endProposal(caller: string): void {
    this.accepted.delete(caller);
    this.ofEndedTerms.delete(caller);
  }

  #endTerm(): void {
    for (const call of this.calls.values()) Object.assign(call, { isInterrupted: true, hasLostTerm: true });
    for (const caller of this.accepted) this.ofEndedTerms.add(caller);
    this.accepted.clear();
  }

  #restart(): void {
    this.calls.clear();
    this.accepted.clear();
    this.ofEndedTerms.clear();
  }
}
