/**
 * Watches that a node wraps each entry under its active Raft key (I21).
 *
 * A store may choose the key at any time between the request and the append, so every key that was active in between
 * is right. The keys follow from the log and the applied index, never from what `state` says about them.
 */
import type { Standing } from '../../suite/scenarios/standing.js';
import { lastDiskChange } from '../cluster/failed-writes.js';
import type { Moment } from '../cluster/played.js';
import { keyHistory } from './key-history.js';
import type { Seen, Watcher } from './watched.js';

/** The requests that can lead to an entry. */
const REQUESTS: readonly string[] = ['propose', 'cutover.begin', 'admin', 'members.add'];

interface Progress {
  readonly applied: bigint;
  /** After a restart the applied index can be lower, while the sidecar still has the keys up to here. */
  readonly highest: bigint;
}

export class ActiveKeyWatch implements Watcher {
  readonly #progress = new Map<string, Progress>();
  /** By the name of a ticket or a call, the node's applied index when the request arrived. */
  readonly #requestedAt = new Map<string, bigint>();
  readonly #moments: readonly Moment[];

  constructor(moments: readonly Moment[]) {
    this.#moments = moments;
  }

  see(seen: Seen): void {
    const { moment: { node, op }, step } = seen;
    const before = this.#progress.get(node) ?? { applied: 0n, highest: 0n };
    const name = 'ticket' in step ? step.ticket : 'call' in step ? step.call : undefined;
    if (name !== undefined && REQUESTS.includes(op)) this.#requestedAt.set(name, before.applied);
    this.#judge(seen, before);

    const applied = appliedAfter(seen) ?? before.applied;
    this.#progress.set(node, { applied, highest: applied > before.highest ? applied : before.highest });
  }

  #judge({ moment, effective, watched, found }: Seen, { applied, highest }: Progress): void {
    const { node, step, made, log } = moment;
    if (!made?.seal || log === null || watched.edited) return;
    // A failed write can leave the sidecar ahead of what is applied, at most to where the log ended at `disk.heal`.
    const disk = lastDiskChange(this.#moments, node, step);
    if (disk?.op === 'disk.fail' || highest < (disk?.log?.at(-1)?.index ?? 0n)) return;
    const active = activeKeys(effective, this.#requestedAt.get(made.by ?? '') ?? applied, highest);
    if (active.includes(made.seal.key)) return;
    const due = active.length === 0 ? 'no wrapped entry, since no Raft key is active'
      : `an entry wrapped under the active Raft key, ${active.join(' or ')}`;
    found('I21', due, `the entry at ${made.index} is wrapped under the key ${made.seal.key}`);
  }
}

/** Undefined if the moment says nothing about the applied index. */
function appliedAfter({ moment: { op, outcome, states } }: Seen): bigint | undefined {
  const answer = outcome['ok'] as { readonly applied?: string } | undefined;
  const applied = states.at(-1)?.applied ?? answer?.applied ?? (op === 'open' ? '0' : undefined);
  return applied === undefined ? undefined : BigInt(applied);
}

/** The ids of the Raft keys that are active at some applied index from `first` to `last`. */
function activeKeys(log: readonly Standing[], first: bigint, last: bigint): number[] {
  const changes = log.filter(({ index, encryptionEntry }) => encryptionEntry && index <= last);
  const activeAt = (applied: bigint): number | undefined =>
    keyHistory(changes.filter(({ index }) => index <= applied)).active.get('raft');
  const indexes = [first, ...changes.map(({ index }) => index).filter((index) => index > first)];
  return [...new Set(indexes.flatMap((index) => activeAt(index) ?? []))];
}
