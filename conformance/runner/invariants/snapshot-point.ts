/** Watches that a snapshot has the applied index, and the term of the entry at that index (I19). */
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Seen, Watcher } from './watched.js';

interface Point { readonly index: string; readonly term: string }

/** Null if index and term are right, as far as `applied` and `log` are known. */
export function snapshotPointDifference(
  { index, term }: Point, applied: string | undefined, log: readonly Standing[] | null,
): { readonly member: 'index' | 'term'; readonly expected: string; readonly got: string } | null {
  if (applied !== undefined && index !== applied) {
    const expected = `the snapshot has the applied index, ${applied}`;
    return { member: 'index', expected, got: `the snapshot has the index ${index}` };
  }
  const entry = log?.[Number(index) - 1];
  if (entry === undefined || term === `${entry.term}`) return null;
  const expected = `the snapshot at ${index} has the term of that entry, ${entry.term}`;
  return { member: 'term', expected, got: `the snapshot has the term ${term}` };
}

export class SnapshotPointWatch implements Watcher {
  see({ moment: { op, outcome, states, log }, found }: Seen): void {
    if (op !== 'snapshot.take' || !('ok' in outcome)) return;
    const difference = snapshotPointDifference(outcome['ok'] as Point, states.at(-1)?.applied, log);
    if (difference !== null) found('I19', difference.expected, difference.got);
  }
}
