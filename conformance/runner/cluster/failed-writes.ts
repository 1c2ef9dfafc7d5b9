/** Tells whether a write has failed between `disk.fail` and `disk.heal`. A store may have written nothing. Pure. */
import type { AppliedMessage } from '../../protocol/operations.js';
import { entryNoun } from '../../suite/scenarios/entry-names.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Moment } from './played.js';

/** The count in an answer to `disk.heal`; undefined if the adapter does not count. */
export const failedWritesIn = (healed: Outcome): number | undefined =>
  (healed['ok'] as { readonly failed?: number } | undefined)?.failed;

export function hasWriteFailed(
  step: Extract<Step, { op: 'disk.heal' }>, healed: Outcome, moments: readonly Moment[],
): boolean {
  const count = failedWritesIn(healed);
  if (count !== undefined) return count > 0;
  return step.presume === true && !keepsStateInMemory(moments.filter(({ node }) => node === step.on));
}

/** Such a node applies a client's write a second time after a restart. */
function keepsStateInMemory(moments: readonly Moment[]): boolean {
  const writes = moments.filter(({ op }) => op === 'apply').flatMap(({ outcome, log }) => {
    const { results = [] } = (outcome['ok'] ?? {}) as { readonly results?: readonly AppliedMessage[] };
    const applied = results.filter((result) => result.outcome !== 'drop').map(({ index }) => BigInt(index));
    return applied.filter((index) => log?.some((entry) => entry.index === index && entryNoun(entry) === 'write'));
  });
  return new Set(writes).size < writes.length;
}

/** A crash on real files loses the count, so only a play without one shows that the adapter never counts. */
export const lacksCount = (moments: readonly Moment[]): boolean =>
  moments.some(({ op }) => op === 'disk.fail') && !moments.some(({ op }) => op === 'crash.now')
  && moments.some(({ op, outcome }) => op === 'disk.heal' && failedWritesIn(outcome) === undefined);
