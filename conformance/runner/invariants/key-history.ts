/** The keys that a log brings, and which of them are active at its end. Pure. */
import { PURPOSES } from '../../suite/oracle/entries.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { changeOf } from './places.js';

type Purpose = 'storage' | 'raft';

export interface KeyHistory {
  /** The purposes of all keys, by id. */
  readonly brought: ReadonlyMap<number, Purpose>;
  readonly active: ReadonlyMap<Purpose, number>;
  /** The inactive keys from which the log has rotated back to an older one: 9, after 7 → 9 → 7. */
  readonly bypassed: readonly number[];
}

/** @param log without the entries that replicas refuse */
export function keyHistory(log: readonly Standing[]): KeyHistory {
  const brought: Record<Purpose, number[]> = { storage: [], raft: [] };
  const active = new Map<Purpose, number>();
  const bypassed = new Set<number>();
  const activate = (purpose: Purpose, id: number): void => {
    const at = brought[purpose].indexOf(id);
    if (at === -1) brought[purpose].push(id);
    else for (const later of brought[purpose].slice(at + 1)) bypassed.add(later);
    active.set(purpose, id);
  };
  for (const change of log.map(changeOf)) {
    if (change?.does === 'bootstrap' && active.size === 0) {
      activate('storage', change.storage);
      activate('raft', change.raft);
    } else if (change?.does === 'rotation' && change.sound) {
      activate(change.purpose === PURPOSES.raft ? 'raft' : 'storage', change.key);
    }
  }
  for (const id of active.values()) bypassed.delete(id);
  const all = (['storage', 'raft'] as const).flatMap((purpose) => brought[purpose].map((id) => [id, purpose] as const));
  return { brought: new Map(all), active, bypassed: [...bypassed] };
}
