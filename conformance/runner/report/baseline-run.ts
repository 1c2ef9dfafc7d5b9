/** A list of known failures in a run of Stage 6E: what the run is compared with, and what `--record` writes. */
import { packageVersion } from '../../../spec/common/package-root.js';
import type { KnownList } from './guarded.js';
import type { Compared } from '../../driver/known-failures.js';
import {
  baselineText, dataRacesIn, hasPreemptions, knownIn, notRunIn, repairsIn, stamped, versionOf, withDataRace,
  withLinesOfCases, withNotRun, withoutHistories, withPreemptions, withProblems, withRepairs, writeBaselineText,
  type BaselineFile,
} from '../../driver/baseline-file.js';
import type { ListedCause } from '../../driver/cause-groups.js';
import { HISTORIES_SINCE, UNSTAMPED } from '../../driver/check-versions.js';
import type { PlannedCheck } from '../../driver/events.js';
import type { Report } from '../../driver/report-schema.js';
import { isOlder } from '../../shared/versions.js';

/** A run that records judges everything that the recorded list will cover. */
export function listForRun(file: BaselineFile, records: boolean): NonNullable<KnownList> {
  const races = dataRacesIn(file);
  const current = withoutOlderHistories(file);
  const known = knownIn(records ? withLinesOfCases(current) : current);
  const list = { file: file.path, known, ...races.length > 0 && { data_races: races } };
  if (records) return { ...list, records, repairs: 'all', version: packageVersion() };
  const preemptions = hasPreemptions(file) && { preemptions: true as const };
  return { ...list, repairs: repairsIn(file), not_run: notRunIn(file), version: versionOf(file), ...preemptions };
}

/** The seeds of an older list gave other histories, so its lines would hide unrelated failures. */
const withoutOlderHistories = (file: BaselineFile): BaselineFile =>
  isOlder(versionOf(file) ?? UNSTAMPED, HISTORIES_SINCE) ? withoutHistories(file) : file;

interface Coverage {
  readonly sent: readonly PlannedCheck[];
  /** No option has left a check out. */
  readonly isWhole: boolean;
  /** The run had `--run`. */
  readonly isSelection: boolean;
}

/** Writes the failures of a run into the list, and returns notes for the user. @throws InputError */
export function recordRun(
  file: BaselineFile, report: Report & { baseline: Compared }, coverage: Coverage, causes: readonly ListedCause[] = [],
): string[] {
  const { sent, isWhole, isSelection } = coverage;
  // A part of the suite must not make an older list demand the repairs that it has left out.
  const testedRepairs = sent.filter(({ row, implied }) => row === 'repairs' && implied !== true).map(({ id }) => id);
  const repairs = isWhole || file.source === null ? 'all' : testedRepairs;
  let list = withLinesOfCases(withoutOlderHistories(file));
  if (report.profile === 'proposal') list = withRepairs(list, repairs);
  // A selection cannot say which of the other checks would run.
  const notRunBefore = notRunIn(file);
  if (!isSelection || notRunBefore !== undefined) {
    const unselected = (notRunBefore ?? []).filter((check) => !sent.some(({ id }) => id === check));
    const notRun = (report.not_run ?? []).map(({ check }) => check);
    const races = new Set(sent.filter(({ race }) => race === true).map(({ id }) => id));
    list = withNotRun(list, [...unselected, ...notRun.filter((check) => !races.has(check))]);
  }
  const hasPreempted = sent.some(({ scenario }) => scenario?.startsWith('preempt/') === true)
    && report.schedules?.played !== 0;
  const canPreempt = !report.undeclared.some(({ what }) => what === 'preempt');
  list = withPreemptions(list, hasPreempted || (hasPreemptions(file) && (canPreempt || isSelection)));
  // Naming its problems narrows an older line. So each race that has failed gets its own, even if that line covered it.
  for (const { check, problems, data_race: race } of report.failures) {
    if (problems !== undefined) list = withProblems(list, check, problems);
    if (race !== undefined) list = withDataRace(list, race);
  }
  // A selection brings no earlier recording up to date: the newer scenarios outside it are still unknown to the list.
  const version = versionOf(file) ?? (notRunBefore === undefined ? undefined : UNSTAMPED);
  const keepsVersion = isSelection && version !== undefined;
  if (!keepsVersion) list = stamped(list, packageVersion());
  writeBaselineText(file, baselineText(list, report.baseline, report.failures, causes));
  if (!keepsVersion || !isOlder(version, packageVersion())) return [];
  return [`${file.path} keeps its version, ${version}, since only a selection was recorded. `
    + 'It guards no newer check that the profile allows to fail, until you record a whole run, without --run'
    + (isOlder(version, HISTORIES_SINCE) ? '. Until then, its lines for random histories are ignored' : '')];
}
