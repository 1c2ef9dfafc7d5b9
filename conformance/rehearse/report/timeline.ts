/** The data of the report's timeline: calls, faults, leaders, the longest write outage and the first error. */
import { setTimeout as after } from 'node:timers/promises';
import type { ClientCall } from '../../shared/faults/history.js';
import type { Clients } from '../clients/clients.js';
import type { Store } from '../clients/store-calls.js';

/** Times are milliseconds since the clients began. */
export interface Span { readonly what: string; readonly from: number; readonly until: number }
export interface Moment { readonly at: number; readonly what: string }

/** An interval without an acknowledged write. @see longestGap */
export interface Gap extends Span { /** Its length, excluding the time during faults. */ readonly ms: number }

export interface Timeline {
  readonly clients: Pick<Clients, 'calls' | 'failed'>;
  readonly faults: readonly Span[];
  /** Requests for the cutover. */
  readonly requests: readonly Span[];
  /** Each change of leader, as the store reports it. */
  readonly leaders: readonly Moment[];
  /** The rounds of a rolling restart, if the change has any. */
  readonly rounds?: readonly Span[];
  /** The longest write outage around the cutover. */
  readonly gap: Gap | null;
  /** For a violation of linearizability, it includes the contradicting calls. */
  readonly firstError: Moment & { readonly calls?: readonly ClientCall[] } | null;
  readonly until: number;
}

const LOOK_MS = 500;

/** Polls for the leader, and reports each change. The returned function stops it, and returns the changes. */
export function watchLeaders(store: Store, now: () => number, tell: (id: string) => void): () => Promise<readonly Moment[]> {
  const seen: Moment[] = [];
  let stops = false;
  const works = (async () => {
    for (; !stops; await after(LOOK_MS)) {
      const leader = await store.leader();
      if (leader === null || leader === seen.at(-1)?.what) continue;
      seen.push({ at: now(), what: leader });
      tell(leader);
    }
    // A poll throws once an aborted rehearsal has killed its processes.
  })().catch(() => undefined);
  return async () => {
    stops = true;
    await works;
    return seen;
  };
}

/**
 * Returns the longest interval without an acknowledged write, excluding the time during faults. The clients must have
 * been writing throughout.
 */
export function longestGap(calls: readonly ClientCall[], from: number, until: number, faults: readonly Span[] = []): Gap | null {
  const ends = calls.flatMap(({ does, end }) => does === 'write' && end !== null && end >= from && end < until ? [end] : []).sort((left, right) => left - right);
  const gaps = [...ends, until].map((end, at): Gap => {
    const begun = ends[at - 1] ?? from;
    return { what: '', from: begun, until: end, ms: end - begun - overlap(faults, begun, end) };
  });
  return from < until ? gaps.reduce((longest, gap) => gap.ms > longest.ms ? gap : longest) : null;
}

/** Returns how much of an interval these spans cover. */
function overlap(spans: readonly Span[], from: number, until: number): number {
  let [sum, counted] = [0, from];
  for (const span of spans.toSorted((left, right) => left.from - right.from)) {
    const begun = Math.max(span.from, counted);
    const end = Math.min(span.until, until);
    if (end > begun) [sum, counted] = [sum + end - begun, end];
  }
  return sum;
}
