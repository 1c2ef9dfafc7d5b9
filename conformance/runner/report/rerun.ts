/** What a run with `--last-failed` says of the failures that it was to repeat. Pure. */
import { count, printable } from '../../../spec/common/text.js';
import { isAdapterCheck, type EarlierFailure } from '../../driver/events.js';
import { isHistory, scenarioOf } from '../plan/rerun.js';
import type { Tally } from './tally.js';

const MOST_NAMED = 10;

/** The earlier failures that this run has not put to the test. They stay for the next `--last-failed`. */
export function notRepeated({ run, hello, end, checks, scenarios, histories }: Tally): EarlierFailure[] {
  const played = new Set(scenarios.map(({ scenario }) => scenario));
  const judgedCases = new Set(checks.flatMap(({ cases }) => cases.map(({ id }) => id)));
  const byId = new Map(checks.map((each) => [each.check.id, each]));
  const hasCrashedAll = end.stopped === null && end.problem === null && end.crashes_left === undefined;

  const isRepeated = ({ check, case: id, why }: EarlierFailure): boolean => {
    const each = byId.get(check);
    if (why !== undefined || each?.verdict === 'not-declared') return false;
    if (each?.cases.some((one) => one.id === id || id === '') === true) return true;
    if (isHistory(id)) return histories.includes(id);
    // The store may have other crash points by now, so the scenario stands for its crashes.
    if (id.includes('@')) return hasCrashedAll && played.has(scenarioOf(id)) && !lacksCrashes(byId);
    // A check of the adapter has a verdict only where it fails. Any other check needs one on this case.
    return isAdapterCheck(check) && (judgedCases.has(id) || played.has(id));
  };
  return (run.repeats ?? []).flatMap((failure) => {
    if (failure.data_race === true && hello?.kit?.raceDetector === false) return { ...failure, obstacle: NO_DETECTOR };
    if (isRepeated(failure)) return [];
    const why = byId.get(failure.check)?.why;
    return why === undefined ? failure : { ...failure, obstacle: `the check was not run: ${why}` };
  });
}

const NO_DETECTOR = 'it is a data race, and this build has no race detector; build with -race';

const lacksCrashes = (checks: ReadonlyMap<string, Tally['checks'][number]>): boolean =>
  checks.get('crashes/before-or-after')?.verdict === 'not-declared';

/** The number of checks whose earlier failures were all repeated. */
export function repeatedChecks(tallied: Tally): number {
  const left = new Set(notRepeated(tallied).map(({ check }) => check));
  return new Set(tallied.run.repeats?.map(({ check }) => check).filter((check) => !left.has(check))).size;
}

/** Empty in a run without `--last-failed`. */
export function rerunSentence(tallied: Tally): string {
  if (tallied.run.repeats === undefined) return '';
  return `--last-failed repeated ${count(repeatedChecks(tallied), 'failed check')}. `
    + 'Only a run without it gives the verdict on the store.';
}

/** A line for each failure that was not repeated, with the reason. */
export function notRepeatedLines(failures: readonly EarlierFailure[]): string[] {
  const lines = failures.map(({ check, case: id, obstacle = 'this run did not get to it', why = obstacle }) => {
    const place = id === '' || check.startsWith(`${id}/`) ? '' : ` in ${printable(id, 200)}`;
    return `not repeated: ${printable(check, 200)}${place}: ${printable(why, 200)}`;
  });
  const hidden = lines.length - MOST_NAMED;
  return hidden <= 0 ? lines : [...lines.slice(0, MOST_NAMED), `"not_repeated" in report.json has ${hidden} more.`];
}
