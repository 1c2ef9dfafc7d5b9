/**
 * What stands in a log, looked at as a whole: a word for a place in it, the markers in it, the keys that it brings. Pure.
 */
import { createHash } from 'node:crypto';
import { keyChange } from '../../suite/oracle/read.js';
import { LogFold } from '../../suite/scenarios/log-fold.js';
import type { Standing } from '../../suite/scenarios/standing.js';

/** The words of logs, entry by entry. */
export class Places {
  readonly #words = new LogFold<Standing, string>((before = '', { entry, index }) => createHash('sha256').update(`${before} ${index} ${entry}`).digest('hex'));

  /** A log, which begins at index 1, up to an index, in a word: equal for two nodes with the same entries there. */
  place(log: readonly Standing[], to: bigint): string {
    return this.#words.at(log, to) ?? '';
  }
}

const changes = new WeakMap<Standing, ReturnType<typeof keyChange>>();

/** What an entry does to the keys of a replica that reads it rightly; null: nothing. */
export function changeOf(entry: Standing): ReturnType<typeof keyChange> {
  const known = changes.get(entry);
  if (known !== undefined) return known;
  const { type, plain, sealed, opens } = entry;
  const change = plain === null || type !== 'normal' || (sealed && !opens) ? null : keyChange(Buffer.from(plain, 'hex'));
  changes.set(entry, change);
  return change;
}

/**
 * The cutover entries of a log that name the raft key which is active by then, sealed ones too: the first plain one is N, and
 * there has to be no other behind it. One of another key is a no-op, and no marker.
 */
export function markersOf(log: readonly Standing[]): readonly Standing[] {
  let active: number | null = null;
  const markers: Standing[] = [];
  for (const entry of log) {
    // What is sealed below N reaches no applier.
    const change = entry.sealed && markers.length === 0 ? null : changeOf(entry);
    if (change === null) continue;
    if (change.does === 'bootstrap') active ??= change.raft;
    else if (change.does === 'rotation' && change.purpose === 2) active = change.key;
    else if (change.does === 'cutover' && change.sound && change.key === active) markers.push(entry);
  }
  return markers;
}

/** The ids of the keys that an entry brings with it. */
export function keysBrought(entry: Standing): readonly number[] {
  const change = changeOf(entry);
  if (change === null) return [];
  return change.does === 'bootstrap' ? [change.storage, change.raft] : change.does === 'rotation' ? [change.key] : [];
}
