/** A seed gave another history before 0.17.0, so an older list of known failures says nothing about histories. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { parseBaseline } from '../../../conformance/driver/baseline-file.js';
import type { PlannedCheck, RunEvent } from '../../../conformance/driver/events.js';
import { exitCodeOf } from '../../../conformance/driver/known-failures.js';
import { listForRun, recordRun } from '../../../conformance/runner/report/baseline-run.js';
import { reportOf } from '../../../conformance/runner/report/report-json.js';
import { tally } from '../../../conformance/runner/report/tally.js';

const CHECK = 'invariants/i2-no-halt';
const SEED = 'explored/seed-3';
const OLD = '# Recorded with cutcheck 0.16.0\n#repairs\n';
const CURRENT = '# Recorded with cutcheck 0.17.0\n#repairs\n';
const ofCase = (id: string): string => `#case ${CHECK} ${id} answer\n`;
const OF_SEED = `${CHECK} drawn:answer\n${ofCase(SEED)}`;
const OF_BOTH = `${CHECK} answer\n${ofCase('s/a')}${ofCase(SEED)}`;

const planned = (required: boolean): PlannedCheck =>
  ({ id: CHECK, clause: 'c', kind: 'invariant', cases: 1, required, run: 'sent', row: required ? 'base' : 'repairs' });

/** A whole run in which the invariant breaks in these cases. */
function reportWith(list: string, failing: readonly string[], { required = true, records = false } = {}) {
  const failure = { kind: 'answer', expected: 'a', got: 'b' } as const;
  const checks = [planned(required)];
  return reportOf(tally([
    {
      type: 'run', schema: 1, suite: '0.17.0', digest: '', profile: 'proposal', seed: '', slow: 1, at: '', command: [],
      again: { options: [], command: null }, selection: { run: [], skip: [], fail_fast: false },
      baseline: listForRun(parseBaseline('known.txt', list, [CHECK]), records),
    },
    { type: 'plan', level: 'L2', checks, required_clauses: [], unjudged: [], not_ours: 0, notes: [] },
    { type: 'verdict', check: CHECK, case: 's/z', verdict: 'passed' },
    ...failing.map((id): RunEvent => ({ type: 'verdict', check: CHECK, case: id, verdict: 'failed', failure })),
    { type: 'explored', notes: [], histories: 8 },
    { type: 'end', ms: 0, problem: null, stopped: null },
  ]));
}

for (const [title, list, failing, code, differing] of [
  ['an older case may pass', OLD + OF_SEED, [], 0, []],
  ['an older drawn: line may pass', `${OLD}${CHECK} drawn:answer`, [], 0, []],
  ['an older case hides no failure', OLD + OF_SEED, [SEED], 1, ['new 0.17.0']],
  ['an older drawn: line hides no failure', `${OLD}${CHECK} drawn:answer`, [SEED], 1, ['new 0.17.0']],
  ['a list without a version is older', OF_SEED, [SEED], 1, ['new 0.17.0']],
  ['an older case keeps the cases beside it', OLD + OF_BOTH, ['s/a'], 0, []],
  ['an older case is new beside a known one', OLD + OF_BOTH, ['s/a', SEED], 1, ['new 0.17.0']],
  ['a line that loses its cases accepts no other', `${OLD}${CHECK} answer\n${ofCase(SEED)}`, ['s/a'], 1, ['new']],
  ['a current case is known', CURRENT + OF_SEED, [SEED], 0, []],
  ['a current case must not pass', CURRENT + OF_SEED, [], 3, ['passes']],
  ['a current list marks no failure as newer', CURRENT, [SEED], 1, ['new']],
] as const) {
  test(`histories in a list: ${title}`, (t) => {
    const { verdict, baseline } = reportWith(list, failing);
    t.deepEqual(baseline?.differing.map(({ is, since }) => [is, since ?? []].flat().join(' ')), [...differing]);
    t.is(exitCodeOf(verdict, baseline), code);
  });
}

test('a failure in a history that the profile allows differs only from a current list', (t) => {
  const differences = (list: string) => reportWith(list, [SEED], { required: false }).baseline?.differing.length;
  t.deepEqual([OLD, CURRENT].map(differences), [0, 1]);
});

test('a recording replaces the histories of an older list', (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-listed-histories-'));
  t.teardown(() => rmSync(home, { recursive: true }));
  const path = join(home, 'known.txt');
  const recordedCases = (failing: readonly string[]) => {
    writeFileSync(path, OLD + OF_BOTH);
    const report = reportWith(OLD + OF_BOTH, failing, { records: true });
    const coverage = { sent: [planned(true)], isWhole: true, isSelection: false };
    recordRun(parseBaseline(path, OLD + OF_BOTH, [CHECK]), { ...report, baseline: report.baseline! }, coverage);
    return readFileSync(path, 'utf8').match(/(?<=^#case \S+ )\S+/gm)?.sort();
  };
  t.deepEqual(recordedCases(['s/a']), ['s/a']);
  t.deepEqual(recordedCases(['s/a', SEED]), [SEED, 's/a']);
  t.deepEqual(recordedCases(['s/a', 'explored/seed-4']), ['explored/seed-4', 's/a']);
});
