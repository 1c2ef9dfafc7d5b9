/** When a follower may refuse an entry. After any other refusal, the checks that need the entry fail. Pure. */
import type { Failure } from '../../driver/events.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { lastDiskChange } from '../cluster/failed-writes.js';
import { opOf, type Moment } from '../cluster/played.js';

/**
 * A follower must store its leader's entries, unless it is halted or its disk fails. It also cannot replace an entry
 * that it has wrongly applied, but then a check has already failed.
 *
 * @param steps all steps of the scenario
 * @param verdicts those of the play so far
 */
export function mustAcceptEntries(
  { step, number }: Followed, steps: readonly Followed[], moments: readonly Moment[],
  verdicts: readonly (Failure | null)[],
): boolean {
  if (opOf(step) !== 'append' && opOf(step) !== 'replicate') return false;
  const node = step.on;
  const start = steps.findLast((one) => one.number < number && one.step.on === node && opOf(one.step) === 'open');
  if (start === undefined || 'fails' in start.step) return false;
  const disk = lastDiskChange(moments, node, number);
  if (disk !== undefined && (disk.op === 'disk.fail' || disk.step > start.number)) return false;
  if (moments.some((one) => one.node === node && one.step >= start.number && 'halted' in one.outcome)) return false;
  return !verdicts.some((failure) => failure?.step?.node === node && failure.answer?.result === 'ok');
}
