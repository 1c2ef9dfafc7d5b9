/** A list of known failures depends neither on the luck of a race, nor on scenarios that are newer than it. */
import test from 'ava';
import { ageSentence, comparedWith } from '../../../conformance/runner/report/baseline.js';
import { comparedLines } from '../../../conformance/driver/known-failures.js';
import { parseBaseline } from '../../../conformance/driver/baseline-file.js';
import { listForRun } from '../../../conformance/runner/report/baseline-run.js';
import type { PlannedCheck, RunEvent } from '../../../conformance/driver/events.js';
import { tally, type Tally } from '../../../conformance/runner/report/tally.js';

const planned = (scenario: string, more: Partial<PlannedCheck>): PlannedCheck => ({
  id: `${scenario}/check`, scenario, clause: '6E-2/barrier-2-drain', kind: 'scenario', cases: 1, required: true,
  run: 'sent', row: '6E-2', since: '0.9.0', ...more,
});
const checks = [
  planned('race/a', { race: true }), planned('race/b', { race: true }),
  planned('race/nonces', { race: true, clause: 'repair/nonce-once' }),
  planned('plain/old', { since: '0.8.0' }), planned('plain/new', {}),
];

type Results = Readonly<Record<string, 'answer' | 'fault' | 'not-run'>>;

/** @param results by scenario; the others pass */
function tallyOf(list: string, results: Results): Tally {
  const baseline = listForRun(parseBaseline('known.txt', list, checks.map(({ id }) => id)), false);
  const verdicts = checks.map(({ id: check, scenario = '' }): RunEvent => {
    const kind = results[scenario];
    if (kind === undefined) return { type: 'verdict', check, case: scenario, verdict: 'passed' };
    if (kind === 'not-run') {
      return { type: 'scenario', scenario, disk: 'dir', sync: false, ms: 0, not_run: [{ check, why: 'no luck' }] };
    }
    return { type: 'verdict', check, case: scenario, verdict: 'failed', failure: { kind, expected: 'a', got: 'b' } };
  });
  return tally([
    {
      type: 'run', schema: 1, suite: '0.9.0', digest: '', profile: 'repaired', seed: '', slow: 1, at: '', command: [],
      again: { options: [], command: null }, selection: { run: [], skip: [], fail_fast: false }, baseline,
    },
    { type: 'plan', level: 'L2', checks, required_clauses: [], unjudged: [], not_ours: 0, notes: [] },
    ...verdicts,
    { type: 'end', ms: 0, problem: null, stopped: null },
  ]);
}

const differing = (list: string, results: Results) =>
  comparedWith(tallyOf(list, results))?.differing.map(({ is, check }) => `${is} ${check}`);
const CURRENT = '# Recorded with cutcheck 0.9.0\n#not-run\n';

test('a known race may pass, not occur, or show in another round, and hides no other failure', (t) => {
  const list = `${CURRENT}race/a/check answer\n`;
  t.deepEqual(differing(list, {}), []);
  t.deepEqual(differing(list, { 'race/a': 'not-run', 'race/nonces': 'not-run' }), []);
  t.deepEqual(differing(list, { 'race/b': 'answer' }), []);
  t.deepEqual(differing(list, { 'race/b': 'fault', 'race/nonces': 'answer', 'plain/old': 'answer' }),
    ['new race/b/check', 'new race/nonces/check', 'new plain/old/check']);
  t.deepEqual(differing(`${CURRENT}plain/old/check answer\n`, { 'race/a': 'answer' }),
    ['new race/a/check', 'passes plain/old/check']);
});

test('a scenario that is newer than the list is never "no longer run"', (t) => {
  const results = { 'plain/old': 'not-run', 'plain/new': 'not-run' } as const;
  t.deepEqual(differing('#not-run\n', results), ['new plain/old/check']);
  t.deepEqual(differing(CURRENT, results), ['new plain/old/check', 'new plain/new/check']);
});

test('an older list is told that checks have changed, and newer scenarios are marked', (t) => {
  const results = { 'plain/old': 'answer', 'plain/new': 'answer' } as const;
  for (const list of ['', '# Recorded with cutcheck 0.8.0\n', CURRENT]) {
    const tallied = tallyOf(list, results);
    const compared = comparedWith(tallied);
    const marked = compared && comparedLines(compared).filter((line) => line.includes('new in cutcheck 0.9.0'));
    t.deepEqual(marked?.map((line) => line.split(' ')[2]), list === CURRENT ? [] : ['plain/new/check']);
    t.is(ageSentence(tallied).startsWith('Checks have changed'), list !== CURRENT);
  }
});
