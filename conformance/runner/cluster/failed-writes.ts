/**
 * Tells from the moments of a play when a node's disk was failing, and whether a write has failed then. A store may
 * have written nothing. Pure.
 */
import type { AppliedMessage } from '../../protocol/operations.js';
import { entryNoun } from '../../suite/scenarios/entry-names.js';
import type { Followed } from '../../suite/scenarios/follow.js';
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
  const own = moments.filter(({ node }) => node === step.on);
  return step.presume === true && !keepsStateInMemory(own) && !appliesLeaseInMemory(own);
}

/** Such a node applies a client's write a second time after a restart. */
function keepsStateInMemory(moments: readonly Moment[]): boolean {
  const writes = moments.filter(({ op }) => op === 'apply').flatMap((moment) => appliedIndexes(moment, 'write'));
  return new Set(writes).size < writes.length;
}

/**
 * Has the node just applied a lease, and has its last start shown that a lease leaves the durable applied index behind?
 * A replay of the lease would show nothing, since a node may replay the leases below that index too.
 */
function appliesLeaseInMemory(moments: readonly Moment[]): boolean {
  const apply = moments.findLast(({ op }) => op === 'apply');
  if (apply === undefined || appliedIndexes(apply, 'lease').length === 0) return false;
  const start = moments.findLastIndex(({ op }) => op === 'open');
  const open = moments[start];
  if (open === undefined) return false;
  const earlierLeases = moments.slice(0, start).flatMap((moment) => appliedIndexes(moment, 'lease'));
  return earlierLeases.some((index) => isAboveDurableIndex(index, open));
}

/** A start that replays its log reports `apply` for such an entry, and `reapply` for one that it had stored. */
function isAboveDurableIndex(index: bigint, open: Moment): boolean {
  return open.states.some(({ applied }) => BigInt(applied) < index)
    || resultsIn(open).some((result) => BigInt(result.index) === index && result.outcome === 'apply');
}

/** The results in a successful reply to `apply` or `open`. */
export const resultsIn = ({ outcome }: Moment): readonly AppliedMessage[] =>
  (outcome['ok'] as { readonly results?: readonly AppliedMessage[] } | undefined)?.results ?? [];

function appliedIndexes(moment: Moment, noun: string): bigint[] {
  const applied = resultsIn(moment).filter((result) => result.outcome !== 'drop').map(({ index }) => BigInt(index));
  return applied.filter((index) => moment.log?.some((entry) => entry.index === index && entryNoun(entry) === noun));
}

/** Does the adapter never count? A crash on real files loses the count, and a healthy disk has none. */
export function lacksCount(moments: readonly Moment[]): boolean {
  if (!moments.some(({ op }) => op === 'disk.fail') || moments.some(({ op }) => op === 'crash.now')) return false;
  const heals = moments.filter(({ op }) => op === 'disk.heal');
  return heals.length > 0 && heals.every(({ outcome }) => failedWritesIn(outcome) === undefined);
}

/** By role, how many writes have failed in a play. It has only the roles for which the adapter has given a count. */
export function failedWritesByRole(followed: readonly Followed[], moments: readonly Moment[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const heal of moments.filter(({ op }) => op === 'disk.heal')) {
    const change = lastDiskChange(moments, heal.node, heal.step);
    const step = followed.find(({ number }) => number === change?.step)?.step;
    const count = failedWritesIn(heal.outcome);
    if (step === undefined || !('what' in step) || count === undefined) continue;
    counts[step.what] = (counts[step.what] ?? 0) + count;
  }
  return counts;
}

/** The `disk.fail` or `disk.heal` that is in effect on a node before a step. */
export const lastDiskChange = (moments: readonly Moment[], node: string, step: number): Moment | undefined =>
  moments.findLast((one) => one.node === node && one.step < step && ['disk.fail', 'disk.heal'].includes(one.op));

/** Is the node between `disk.fail` and `disk.heal` before a step, or else now? */
export const hasFailingDisk = (moments: readonly Moment[], node: string, step = Infinity): boolean =>
  lastDiskChange(moments, node, step)?.op === 'disk.fail';

/** The node's first `disk.heal` after a step. */
export const nextHeal = (moments: readonly Moment[], node: string, step: number): Moment | undefined =>
  moments.find((one) => one.node === node && one.step > step && one.op === 'disk.heal');
