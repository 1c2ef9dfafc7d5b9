/** What the page of a rehearsal draws: when what happened, and when the first thing went wrong. */
import { setTimeout as after } from 'node:timers/promises';
import type { ClientCall } from '../../shared/faults/history.js';
import type { Clients } from '../clients/clients.js';
import type { Store } from '../clients/store-calls.js';

/** Times are milliseconds since the clients began. */
export interface Span { readonly what: string; readonly from: number; readonly until: number }
export interface Moment { readonly at: number; readonly what: string }

/** A time without a confirmed write. @see longestGap */
export interface Gap extends Span { /** Without the time in which a fault lasted. */ readonly ms: number }

export interface Timeline {
  readonly clients: Pick<Clients, 'calls' | 'failed'>;
  readonly faults: readonly Span[];
  /** Requests for the cutover. */
  readonly requests: readonly Span[];
  /** Who leads from when on, as the store says. */
  readonly leaders: readonly Moment[];
  /** Rounds of restarts; left out: the cutover is no change in rounds. */
  readonly rounds?: readonly Span[];
  /** The longest time without a confirmed write around the cutover. */
  readonly gap: Gap | null;
  /** With the calls that contradict each other, if it is about them. */
  readonly firstError: Moment & { readonly calls?: readonly ClientCall[] } | null;
  readonly until: number;
}

const LOOK_MS = 500;

/** Asks again and again who leads, and tells of each new leader. The result stops it, and returns what it has seen. */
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
    // A rehearsal that breaks off has no processes any more.
  })().catch(() => undefined);
  return async () => {
    stops = true;
    await works;
    return seen;
  };
}

/** The longest time in which no write was confirmed, up to the end of the outage. Time in which a fault lasts does not count. The clients have to write all the while. */
export function longestGap(calls: readonly ClientCall[], from: number, until: number, faults: readonly Span[] = []): Gap | null {
  const ends = calls.flatMap(({ does, end }) => does === 'write' && end !== null && end >= from && end < until ? [end] : []).sort((left, right) => left - right);
  const gaps = [...ends, until].map((end, at): Gap => {
    const begun = ends[at - 1] ?? from;
    return { what: '', from: begun, until: end, ms: end - begun - overlap(faults, begun, end) };
  });
  return from < until ? gaps.reduce((longest, gap) => gap.ms > longest.ms ? gap : longest) : null;
}

/** So much of a time belongs to any of these spans. */
function overlap(spans: readonly Span[], from: number, until: number): number {
  let [sum, counted] = [0, from];
  for (const span of spans.toSorted((left, right) => left.from - right.from)) {
    const begun = Math.max(span.from, counted);
    const end = Math.min(span.until, until);
    if (end > begun) [sum, counted] = [sum + end - begun, end];
  }
  return sum;
}
