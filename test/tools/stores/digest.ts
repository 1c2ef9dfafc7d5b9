/** The folder recorded/ of a store: for each run a list of known failures and a digest, for each finding its replay. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isSchedule } from '../../../conformance/safety/cases/cases.js';
import { CRASH_CASES } from '../../../conformance/safety/crash/coverage.js';
import { withoutIds } from '../../../conformance/safety/oracle/properties.js';
import { countRows, propertyRow, type SafetyReport } from '../../../conformance/safety/report/report.js';
import { faultsOf, findingsOf, replayRecord, withoutPaths, type ReplayRecord } from './findings.js';
import { readChecked, type Finding, type Run, type Store } from './manifest.js';

const n = z.int().min(0);

const failureGroup = z.strictObject({
  case: z.string().describe('The first case that fails with this message, apart from its numbers.'),
  cases: n,
  message: z.string(),
  findings: z.array(z.string()).describe('Empty: no finding explains it.'),
});
export type FailureGroup = z.infer<typeof failureGroup>;

const cost = z.strictObject({
  wall: n, runner: n,
  adapter: n.nullable().describe('CPU time of all child processes, with strace. Null: the system does not tell.'),
  load: n.optional().describe('The load average over the last five minutes of the run. Other work raises all times.'),
});
export type Cost = z.infer<typeof cost>;

const digest = z.strictObject({
  date: z.iso.date(),
  cutcheck: z.string(),
  version: z.string().describe('Of the module under test.'),
  go: z.string(),
  machine: z.string(),
  lines: z.strictObject({ adapter: n, glue: n }),
  seconds: cost,
  verdict: z.enum(['conformant', 'nonconformant']),
  played: z.strictObject({ scenarios: n, schedules: n, failed: n }).describe('Without crash states.'),
  crash_states: z.object({ found: n, checked: n }).nullable().describe('Null: the run had no --crash all.'),
  properties: z.record(z.string(), z.string()),
  reached: z.record(z.string(), z.string()),
  not_tested: z.array(z.string()),
  notes: z.array(z.string()),
  failures: z.array(failureGroup),
});
export type Digest = z.infer<typeof digest>;

/** The remark that says which generation each node runs. */
const GENERATIONS = / \(n# runs .*\)$/;

/** Every failure of the report is in one group. */
export function failureGroups(store: Store, run: Run, { failures }: Pick<SafetyReport, 'failures'>): FailureGroup[] {
  const groups = new Map<string, FailureGroup>();
  for (const failure of failures) {
    const findings = findingsOf(store, run, { case: failure.case, message: failure.got });
    const message = withoutPaths(failure.got);
    const key = JSON.stringify([findings, faultsOf(failure.case), withoutIds(message).replace(GENERATIONS, '')]);
    const group = groups.get(key) ?? { case: failure.case, cases: 0, message, findings };
    groups.set(key, { ...group, cases: group.cases + 1 });
  }
  return [...groups.values()];
}

export const isUnexplained = ({ findings }: FailureGroup): boolean => findings.length === 0;
export const casesIn = (groups: readonly FailureGroup[]): number => groups.reduce((sum, { cases }) => sum + cases, 0);

/** @param report of a whole run with a verdict */
export function digestOf(
  store: Store, run: Run, report: SafetyReport, setting: Pick<Digest, 'go' | 'machine' | 'lines' | 'seconds'>,
): Digest {
  const played = report.cases.filter(({ id, verdict }) => !CRASH_CASES.has(id) && /^(passed|failed)$/.test(verdict));
  const schedules = played.filter(({ id }) => isSchedule(id)).length;
  const failed = played.filter(({ verdict }) => verdict === 'failed').length;
  return digest.parse({
    date: report.started.slice(0, 10), cutcheck: report.suite.version, version: run.version, ...setting,
    verdict: report.verdict,
    played: { scenarios: played.length - schedules, schedules, failed },
    crash_states: report.crash_states ?? null,
    properties: Object.fromEntries(report.properties.map(propertyRow)),
    reached: Object.fromEntries(report.counts === undefined ? [] : countRows(report.counts, report.crash_states)),
    not_tested: report.not_tested.map(withoutPaths),
    notes: report.notes.map(withoutPaths),
    failures: failureGroups(store, run, report),
  });
}

const fileOf = (store: Store, { id }: Run | Finding, ending = 'json'): string =>
  join(store.folder, 'recorded', `${id}.${ending}`);

export const knownFailuresOf = (store: Store, run: Run): string => fileOf(store, run, 'txt');

/** Null: the run has no record. @throws InputError */
export const readDigest = (store: Store, run: Run): Digest | null =>
  existsSync(fileOf(store, run)) ? readChecked(fileOf(store, run), digest) : null;

/** Null: the finding has no record. @throws InputError */
export const readReplay = (store: Store, finding: Finding): ReplayRecord | null =>
  existsSync(fileOf(store, finding)) ? readChecked(fileOf(store, finding), replayRecord) : null;

export function writeRecord(store: Store, of: Run | Finding, record: Digest | ReplayRecord): void {
  mkdirSync(join(store.folder, 'recorded'), { recursive: true });
  writeFileSync(fileOf(store, of), `${JSON.stringify(record, null, 2)}\n`);
}

/** Ties the recorded failures to the findings that the manifest has now, so that a new finding needs no new run. */
export const tiedAgain = (store: Store, run: Run, recorded: Digest): Digest => ({
  ...recorded,
  failures: recorded.failures.map((group) => ({ ...group, findings: findingsOf(store, run, group) })),
});
