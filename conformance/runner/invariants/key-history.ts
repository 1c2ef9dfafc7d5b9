/** The keys that a log brings, and which of them are active at its end. Pure. */
import { PURPOSES } from '../../suite/oracle/entries.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { changeOf } from './places.js';

type Purpose = 'storage' | 'raft';

export interface KeyHistory {
  /** By id, the purposes that each key has had. */
  readonly brought: ReadonlyMap<number, readonly Purpose[]>;
  readonly active: ReadonlyMap<Purpose, number>;
}

/** @param log without the entries that replicas refuse */
export function keyHistory(log: readonly Standing[]): KeyHistory {
  const brought = new Map<number, readonly Purpose[]>();
  const active = new Map<Purpose, number>();
  const activate = (purpose: Purpose, id: number): void => {
    brought.set(id, [...new Set([...brought.get(id) ?? [], purpose])]);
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
  return { brought, active };
}

/** Has the log used one key for both purposes? */
export const hasReusedKey = (log: readonly Standing[]): boolean =>
  [...keyHistory(log).brought.values()].some((purposes) => purposes.length > 1);
