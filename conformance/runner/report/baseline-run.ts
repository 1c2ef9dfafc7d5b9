/** A list of known failures in a run of Stage 6E: what the run is compared with, and what `--record` writes. */
import { existsSync } from 'node:fs';
import { packageVersion } from '../../../spec/common/package-root.js';
import type { KnownList } from './baseline.js';
import type { Compared } from '../../driver/known-failures.js';
import {
  hasPreemptions, knownIn, notRunIn, repairsIn, stamped, versionOf, withNotRun, withPreemptions, withProblems,
  withRepairs, writeBaseline, type BaselineFile,
} from '../../driver/baseline-file.js';
import type { PlannedCheck } from '../../driver/events.js';
import type { Report } from '../../driver/report-schema.js';

/** A run that records judges everything that the recorded list will cover. */
export function listForRun(file: BaselineFile, records: boolean): NonNullable<KnownList> {
  const list = { file: file.path, known: knownIn(file) };
  if (records) return { ...list, records, repairs: 'all', version: packageVersion() };
  const preemptions = hasPreemptions(file) && { preemptions: true as const };
  return { ...list, repairs: repairsIn(file), not_run: notRunIn(file), version: versionOf(file), ...preemptions };
}

interface Coverage {
  readonly sent: readonly PlannedCheck[];
  /** No option has left a check out. */
  readonly isWhole: boolean;
  /** The run had `--run`. */
  readonly isSelection: boolean;
}

/** Writes the failures of a run into the list. @throws InputError */
export function recordRun(file: BaselineFile, report: Report & { baseline: Compared }, coverage: Coverage): void {
  const { sent, isWhole, isSelection } = coverage;
  // A part of the suite must not make an older list demand the repairs that it has left out.
  const testedRepairs = sent.filter(({ row, implied }) => row === 'repairs' && implied !== true).map(({ id }) => id);
  const repairs = isWhole || !existsSync(file.path) ? 'all' : testedRepairs;
  let list = report.profile === 'proposal' ? withRepairs(file, repairs) : file;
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
  for (const { check, problems } of report.failures) {
    if (problems !== undefined) list = withProblems(list, check, problems);
  }
  // Nor does it bring the list of a whole run up to date: the newer scenarios outside it are still unknown to the list.
  const staysOlder = isSelection && notRunBefore !== undefined;
  writeBaseline(staysOlder ? list : stamped(list, packageVersion()), report.baseline, report.failures);
}
