/** The log from which the invariants derive the keys and the cutover: a rejected entry changes neither. Pure. */
import { groupOf } from '../../suite/scenarios/payloads.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import { resultsOf } from './watched.js';

/** Returns a node's log without the rejected encryption entries. */
export type EffectiveLog = (node: string, log: readonly Standing[] | null) => readonly Standing[];

const keyOf = (node: string, { index, term, entry }: Standing): string => `${groupOf(node)} ${index} ${term} ${entry}`;

/**
 * An entry is rejected if every replica that applied it has rejected it.
 *
 * @param moments those of the whole play, since an entry is judged at its commit, before any replica can reject it
 */
export function effectiveLogOf(moments: readonly Moment[]): EffectiveLog {
  const rejected = new Set<string>();
  const accepted = new Set<string>();
  for (const moment of moments) {
    for (const { index, outcome, refused } of resultsOf(moment)) {
      const entry = moment.log?.[Number(index) - 1];
      if (entry?.encryptionEntry !== true || outcome !== 'apply') continue;
      const entries = refused === undefined ? accepted : rejected;
      entries.add(keyOf(moment.node, entry));
    }
  }
  for (const key of accepted) rejected.delete(key);
  if (rejected.size === 0) return (_node, log) => log ?? [];
  return (node, log) => (log ?? []).filter((entry) => !entry.encryptionEntry || !rejected.has(keyOf(node, entry)));
}
