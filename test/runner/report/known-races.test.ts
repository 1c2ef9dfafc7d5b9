/**
 * A listed race covers only its own problems, and a list that was recorded with preemptions demands them. A list
 * depends neither on the luck of a race, nor on scenarios that are newer than it.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { ageSentence, comparedWith } from '../../../conformance/runner/report/baseline.js';
import { parseBaseline } from '../../../conformance/driver/baseline-file.js';
import { listForRun, recordRun } from '../../../conformance/runner/report/baseline-run.js';
import type { PlannedCheck, RaceProblemName, RunEvent } from '../../../conformance/driver/events.js';
import { comparedLines } from '../../../conformance/driver/known-failures.js';
import { reportOf } from '../../../conformance/runner/report/report-json.js';
import { tally } from '../../../conformance/runner/report/tally.js';

const race = (scenario: string, more: Partial<PlannedCheck> = {}): PlannedCheck => ({
  id: `${scenario}/safe`, scenario, clause: '6E-2/intake', kind: 'scenario', cases: 1, required: true, run: 'sent',
  row: '6E-2', since: '0.9.0', race: true, ...more,
});
const RACES = [
  race('race/a'), race('race/b'), race('race/calls', { clause: 'repair/gate' }), race('race/new', { since: '0.10.0' }),
];
const WITH_OVERLAY = [...RACES, race('preempt/a', { since: '0.10.0' })];
const WITHOUT_OVERLAY = [...RACES, race('preempt/a', { run: 'unsupported', required: false, lacks: ['preempt'] })];

const MIXED = [
  ...RACES, race('plain/old', { race: undefined, since: '0.8.0' }), race('plain/new', { race: undefined }),
];

/** By scenario, the problems of a race or another result. The other scenarios pass. */
type Problems = Readonly<Record<string, RaceProblemName[] | 'answer' | 'fault' | 'not-run'>>;

const IDS = [...WITH_OVERLAY, ...MIXED].map(({ id }) => id);
const parsed = (list: string, path = 'known.txt') => parseBaseline(path, list, IDS);

function eventsOf(list: string, problems: Problems, checks: PlannedCheck[], records = false): RunEvent[] {
  const verdicts = checks.filter(({ run }) => run === 'sent').map(({ id: check, scenario = '', clause }): RunEvent => {
    const result = problems[scenario];
    if (result === undefined) return { type: 'verdict', check, case: scenario, verdict: 'passed' };
    if (result === 'not-run') {
      return { type: 'scenario', scenario, disk: 'dir', sync: false, ms: 0, not_run: [{ check, why: 'no luck' }] };
    }
    const how = Array.isArray(result) ? { kind: 'answer' as const, race: { clause, problems: result } }
      : { kind: result };
    return { type: 'verdict', check, case: scenario, verdict: 'failed', failure: { ...how, expected: 'a', got: 'b' } };
  });
  return [
    {
      type: 'run', schema: 1, suite: '0.10.0', digest: '', profile: 'repaired', seed: '', slow: 1, at: '', command: [],
      again: { options: [], command: null }, selection: { run: [], skip: [], fail_fast: false },
      baseline: listForRun(parsed(list), records),
    },
    { type: 'plan', level: 'L2', checks, required_clauses: [], unjudged: [], not_ours: 0, notes: [] },
    ...verdicts,
    { type: 'end', ms: 0, problem: null, stopped: null },
  ];
}

const news = (list: string, problems: Problems, checks = RACES) => comparedWith(tally(eventsOf(list, problems, checks)))
  ?.differing.map((one) => `${one.check} ${one.problems?.join() ?? one.now}`);

function recorded(list: string, problems: Problems, checks = RACES, isSelection = false): string {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-known-races-'));
  const path = join(home, 'known.txt');
  writeFileSync(path, list);
  const report = reportOf(tally(eventsOf(list, problems, checks, true)));
  if (report.baseline === undefined) throw new Error('expected a comparison');
  const coverage = { sent: checks.filter(({ run }) => run === 'sent'), isWhole: !isSelection, isSelection };
  recordRun(parsed(list, path), { ...report, baseline: report.baseline }, coverage);
  const text = readFileSync(path, 'utf8');
  rmSync(home, { recursive: true });
  return text;
}

test('a listed problem is known in every race of its clause, and hides no other problem', (t) => {
  const list = recorded('', { 'race/a': ['repeated-nonce'] });
  t.regex(list, /^race\/a\/safe answer\n#problem race\/a\/safe repeated-nonce$/m);
  t.deepEqual(news(list, { 'race/b': ['repeated-nonce'], 'race/new': ['repeated-nonce'] }), []);
  t.deepEqual(news(list, { 'race/a': ['plaintext', 'repeated-nonce'], 'race/calls': ['repeated-nonce'] }),
    ['race/a/safe plaintext', 'race/calls/safe repeated-nonce']);
});

test('a listed race that ran and passed is reported so, and stays in the list', (t) => {
  const list = 'race/a/safe answer\npreempt/a/safe answer\n';
  const compared = comparedWith(tally(eventsOf(list, {}, WITHOUT_OVERLAY)));
  t.like(compared, { differing: [], untested: 1, passed_races: ['race/a/safe'] });
  const lines = compared === undefined ? [] : comparedLines(compared);
  t.is(lines[0], 'passed in this run: race/a/safe');
  t.is(lines.at(-1), 'known.txt: 0 known failures, 1 race passed, 1 not tested in this run, and nothing else');
  t.true(recorded(list, {}, WITHOUT_OVERLAY).includes(list));
});

test('a line without problems covers what 0.9.0 could find, and no hang or newer scenario', (t) => {
  for (const list of ['race/a/safe answer\n', 'race/a/safe\n']) {
    t.deepEqual(news(list, { 'race/a': ['plaintext'], 'race/b': ['repeated-nonce', 'lost-write'] }), []);
    t.deepEqual(news(list, { 'race/a': ['hang'], 'race/b': ['leaked-count'], 'race/new': ['plaintext'] }),
      ['race/a/safe hang', 'race/b/safe leaked-count', 'race/new/safe plaintext']);
  }
});

test('a recording narrows a line only if its race has failed, and drops no problem', (t) => {
  const older = 'race/a/safe answer  # my remark\n';
  t.deepEqual(news(recorded(older, { 'race/b': ['repeated-nonce'] }), { 'race/a': ['plaintext'] }), []);
  const narrowed = recorded(older, { 'race/a': ['repeated-nonce'], 'race/b': ['lost-write'] });
  t.true(narrowed.includes(older));
  t.deepEqual(news(narrowed, { 'race/a': ['plaintext'], 'race/b': ['lost-write'] }), ['race/a/safe plaintext']);
  const again = recorded(recorded(narrowed, { 'race/a': ['hang'] }), {});
  t.deepEqual(news(again, { 'race/a': ['repeated-nonce', 'hang', 'lost-write'] }), []);
  t.is(recorded(again, { 'race/a': ['hang'] }), again);
});

test('the line of a problem may come in any case, and a misspelt name is refused', (t) => {
  const list = 'race/a/safe answer\r\n  #Problem Race/A/safe HANG # why\r\n#problem with the build\r\n';
  t.deepEqual(news(list, { 'race/a': ['hang', 'plaintext'] }), ['race/a/safe plaintext']);
  t.throws(() => parsed('#problem race/a/safe hangs\n'), { message: /line 1: expected one of .*got "hangs".*hang/ });
});

test('a recording that skips the pairs keeps the mark, as long as the adapter has preemptions', (t) => {
  const skipped = [...RACES, race('preempt/a', { run: 'deselected' })];
  t.regex(recorded('#preemptions\n', {}, skipped), /^#preemptions$/m);
  t.notRegex(recorded('', {}, skipped), /#preemptions/);
  const lacking = [...RACES, race('preempt/a', { run: 'deselected', required: false, lacks: ['preempt'] })];
  t.notRegex(recorded('#preemptions\n', {}, lacking), /#preemptions/);
});

test('a list that was recorded with preemptions fails a build without them', (t) => {
  const list = recorded('', {}, WITH_OVERLAY);
  t.deepEqual(news(list, {}, WITH_OVERLAY), []);
  t.regex(news(list, {}, WITHOUT_OVERLAY)?.join() ?? '', /^preempt\/a\/safe no longer run: .*-overlay/);
  t.is(news(recorded(list, {}, WITHOUT_OVERLAY, true), {}, WITHOUT_OVERLAY)?.length, 1);
  t.deepEqual(news(recorded(list, {}, WITHOUT_OVERLAY), {}, WITHOUT_OVERLAY), []);
});

const differing = (list: string, results: Problems) =>
  comparedWith(tally(eventsOf(list, results, MIXED)))?.differing.map(({ is, check }) => `${is} ${check}`);
const CURRENT = '# Recorded with cutcheck 0.10.0\n#not-run\n';

test('a known race may pass, not occur, or show in another round, and hides no other failure', (t) => {
  const list = `${CURRENT}race/a/safe answer\n`;
  t.deepEqual(differing(list, {}), []);
  t.deepEqual(differing(list, { 'race/a': 'not-run', 'race/calls': 'not-run' }), []);
  t.deepEqual(differing(list, { 'race/b': 'answer' }), []);
  t.deepEqual(differing(list, { 'race/b': 'fault', 'race/calls': 'answer', 'plain/old': 'answer' }),
    ['new race/b/safe', 'new race/calls/safe', 'new plain/old/safe']);
  t.deepEqual(differing(`${CURRENT}plain/old/safe answer\n`, { 'race/a': 'answer' }),
    ['new race/a/safe', 'passes plain/old/safe']);
});

test('a scenario that is newer than the list is never "no longer run"', (t) => {
  const results = { 'plain/old': 'not-run', 'plain/new': 'not-run' } as const;
  t.deepEqual(differing('#not-run\n', results), ['new plain/old/safe']);
  t.deepEqual(differing(CURRENT, results), ['new plain/old/safe', 'new plain/new/safe']);
});

test('an older list is told that checks have changed, and newer scenarios are marked', (t) => {
  const results = { 'plain/old': 'answer', 'plain/new': 'answer' } as const;
  for (const list of ['', '# Recorded with cutcheck 0.8.0\n', CURRENT]) {
    const tallied = tally(eventsOf(list, results, MIXED));
    const compared = comparedWith(tallied);
    const marked = compared && comparedLines(compared).filter((line) => line.includes('new in cutcheck 0.9.0'));
    t.deepEqual(marked?.map((line) => line.split(' ')[2]), list === CURRENT ? [] : ['plain/new/safe']);
    t.is(ageSentence(tallied).startsWith('Checks have changed'), list !== CURRENT);
  }
});
