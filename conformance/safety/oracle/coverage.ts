/** What has happened in a case. The verdict rests on this, and not on what the adapter declares. */
import { z } from 'zod';
import type { Action, NodeEvent } from '../suite/notation.js';
import type { NodeId } from '../suite/scenario.js';

const n = z.int().min(0);

export const counts = z.object({
  elections: n, restarts: n,
  writes: n.describe('Acknowledged, like the next two.'), cutovers: n, rotations: n,
  snapshots_taken: n, snapshots_installed: n, timer_entries: n.describe('Proposed during a tick, and appended.'),
  upgrades: n, batches: n, late_snapshots: n, late_notifications: n, dropped_proposals: n,
  forwarded_writes: n.describe('Acknowledged.'),
  bytes_searched: z.object({ entries: n, snapshots: n, files: n })
    .describe('For the values of writes that must be encrypted. A file counts each time that it has changed.'),
  longest_wait_ms: n.describe('The longest simulated time that a client or a follower waited without faults.'),
});
export type Counts = z.infer<typeof counts>;
export type Place = keyof Counts['bytes_searched'];
export const PLACES = ['entries', 'snapshots', 'files'] as const satisfies readonly Place[];

const COUNTED = {
  'is elected': 'elections',
  'restarts': 'restarts',
  'acknowledges a write': 'writes',
  'acknowledges a cutover': 'cutovers',
  'acknowledges a rotation': 'rotations',
  'takes a snapshot': 'snapshots_taken',
  'installs a snapshot': 'snapshots_installed',
  "appends a timer's entry": 'timer_entries',
  'is upgraded': 'upgrades',
  'applies a batch': 'batches',
  'persists a snapshot late': 'late_snapshots',
  'learns of its leadership late': 'late_notifications',
  'drops a proposal': 'dropped_proposals',
  'acknowledges a forwarded write': 'forwarded_writes',
} as const satisfies Partial<Record<Action, keyof Counts>>;
export type EventCount = (typeof COUNTED)[keyof typeof COUNTED];
const COUNT_OF: Partial<Record<Action, EventCount>> = COUNTED;

export const noCounts = (): Counts => ({
  ...Object.fromEntries(Object.values(COUNTED).map((name) => [name, 0])) as Record<EventCount, number>,
  bytes_searched: { entries: 0, snapshots: 0, files: 0 },
  longest_wait_ms: 0,
});

export function addCounts(sum: Counts, more: Counts): void {
  for (const name of Object.values(COUNTED)) sum[name] += more[name];
  for (const place of PLACES) sum.bytes_searched[place] += more.bytes_searched[place];
  sum.longest_wait_ms = Math.max(sum.longest_wait_ms, more.longest_wait_ms);
}

export class Coverage {
  readonly events: NodeEvent[] = [];
  readonly counts = noCounts();

  note({ id }: { readonly id: NodeId }, action: Action): void {
    this.events.push(`${id} ${action}`);
    const name = COUNT_OF[action];
    if (name !== undefined) this.counts[name] += 1;
  }

  noteWait(ms: number): void {
    this.counts.longest_wait_ms = Math.max(this.counts.longest_wait_ms, ms);
  }

  /** The first event of a state that has not happened in its order; null if all have. */
  missing(state: readonly NodeEvent[]): NodeEvent | null {
    let from = 0;
    for (const event of state) {
      from = this.events.indexOf(event, from) + 1;
      if (from === 0) return event;
    }
    return null;
  }
}
