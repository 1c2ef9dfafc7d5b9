/** Messages and steps say what happened, without protocol paths or a scenario's labels. */
import test from 'ava';
import { storySteps } from '../../../conformance/runner/diagnosis/story.js';
import { servedInProcess } from '../../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../../conformance/driver/process/in-process.js';
import { snapshotHeader } from '../../../conformance/suite/oracle/chain.js';
import { expandScenario } from '../../../conformance/suite/scenarios/expand.js';
import { follow } from '../../../conformance/suite/scenarios/follow.js';
import { checksOf } from '../../../conformance/suite/scenarios/lint.js';
import type { Outcome } from '../../../conformance/suite/scenarios/match.js';
import { mismatchWords } from '../../../conformance/suite/scenarios/mismatch.js';
import type { Expected, Scenario } from '../../../conformance/suite/scenarios/schema.js';
import { written } from '../../../conformance/suite/scenarios/standing.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { runsOf } from '../../../docs/book/player/play.js';
import { suite } from '../../support/reference-run.js';
import { checkSteps } from '../../tools/findings/evidence.js';

/** Against the log of `cutover/recorded`, in which entry 4 is the cutover entry. */
function wordsFor(expect: Expected, outcome: Outcome): string[] {
  const scenario = suite.scenarios.find((one) => one.scenario.id === 'cutover/recorded')?.scenario as Scenario;
  const expanded = expandScenario(scenario, { kek: new Uint8Array(32) });
  const log = (follow(scenario).at(-1)?.after.log ?? []).flatMap((placed) => written(placed, expanded) ?? []);
  const context = { expanded, names: new Map(log.map((entry) => [entry.entry, entry])), saved: new Map() };
  const { expected, got } = mismatchWords({ check: 'c', clause: 'base/start', says: '', expect }, outcome, context);
  return [expected, got];
}

test('alternatives for a proposal are worded, and its state is shown', (t) => {
  const ticket = { $oneOf: [{ ticket: 't', state: 'done' }, { ticket: 't', index: { $absent: true } }] };
  const tickets = [{ ticket: 't', state: 'unknown', index: '3' }];
  t.deepEqual(wordsFor({ ok: { tickets: { $has: [ticket] } } }, { ok: { tickets } }), [
    'the node reports the proposal as acknowledged, or the proposal as not in the log',
    'the node reports the proposal as of unknown outcome, at index 3',
  ]);
});

test('matchers are resolved, and only the differing field or item is shown', (t) => {
  const cut = { $index: 'cut' };
  t.deepEqual(wordsFor({ ok: { halted: null } }, { ok: { halted: ['log-gap'] } }),
    ['the node has not halted', 'the node has halted with log-gap']);
  t.deepEqual(wordsFor({ ok: { wrap: true, cutover: cut } }, { ok: { wrap: true, cutover: '0' } }),
    ['the cutover index is 4 (the cutover entry)', 'no cutover is recorded']);
  const results = [{ index: '3', outcome: 'apply' }, { index: '4', outcome: 'skip' }];
  t.deepEqual(wordsFor({ ok: { results: { $has: [{ index: cut, outcome: 'apply' }] } } }, { ok: { results } }), [
    'the node reports entry 4 (the cutover entry) as applied',
    'the node reports entry 4 (the cutover entry) as skipped',
  ]);
  t.deepEqual(wordsFor({ halted: { at: cut, reasons: 'any' } }, { ok: { applied: '4', results } }),
    ['a halt at entry 4, the cutover entry', 'no halt: the node reports entry 4 (the cutover entry) as skipped']);
  const header = snapshotHeader(1700000000000n, 0n).toString('hex');
  t.deepEqual(wordsFor({ ok: { header: { $header: { ceiling: '0' } } } }, { ok: { header } }),
    ['0', '1700000000000'].map((ceiling) => `a snapshot header with cutover index 0 and lease ceiling ${ceiling}`));
});

test('two long values that begin alike are told apart, and stay cut', (t) => {
  const data = '01'.repeat(30);
  const [expected, got] = wordsFor({ ok: { data: `${data}aa` } }, { ok: { data: `${data}ab` } });
  t.is(got, `${expected} (differs at character 62)`);
  t.false(got?.includes(data));
});

test('no check of the suite shows a raw matcher or a protocol path when it fails', (t) => {
  for (const { scenario } of suite.scenarios) {
    const expanded = expandScenario(scenario, { kek: new Uint8Array(32) });
    const context = { expanded, names: new Map(), saved: new Map() };
    for (const { id, spec } of suite.scenarioChecks.filter((check) => check.scenario === scenario.id)) {
      const { expected } = mismatchWords(spec, { unknown: {} }, context);
      t.notRegex(expected, /\$[a-z]|\[object|[a-z]\.[a-z]|\bis is\b|^success/, id);
    }
  }
});

test('a failed write is described by what the operation had to do', (t) => {
  const id = 'tables/writes/cutover/sidecar-1/goes-on';
  const { scenarios } = suiteOfRun(suite, { run: [`${id}/*`] }).library;
  const scenario = scenarios.find((one) => one.scenario.id === id)?.scenario as Scenario;
  const expanded = expandScenario(scenario, { kek: new Uint8Array(32) });
  const context = { expanded, names: new Map(), saved: new Map() };
  const wordsAt = (op: string, name: string, ok: object) => follow(scenario).map(({ step }) => step)
    .filter((step) => 'op' in step && step.op === op)
    .flatMap((step) => checksOf(step).filter(({ check }) => check === name)
      .map((part) => Object.values(mismatchWords(part, { ok }, context, step))))[0];
  t.deepEqual(wordsAt('disk.heal', 'answered', { failed: 1 }),
    ['the operation fails, since one of its writes has failed', 'the operation reports success']);
  t.deepEqual(wordsAt('apply', 'halts', {}), ['a refusal or a halt', 'the node applies the entries']);
});

test('a call is described as a whole', (t) => {
  const refused = { is: 'answer', code: 'UNAVAILABLE', reasons: { $has: ['not-leader'] } };
  t.deepEqual(wordsFor({ ok: { next: refused } }, { ok: { next: { is: 'waits', for: 'cutover', cutover: 'c1' } } }),
    ['the call returns UNAVAILABLE with the reason not-leader', 'the call is in the barrier']);
});

test('steps name entries by their kind, and say who did not answer', async (t) => {
  const sentences = {
    'holes/h1': 'n2 appends the writer registration at 5, in plaintext.',
    'holes/h3': "n3 installs n1's snapshot at 4.",
    'holes/h5': 'halt at entry 4, another cutover entry',
    'holes/n5': 'No member is asked for its capabilities',
    'admin/stale-member': 'does not answer',
    'admin/what-a-yes-is-worth': 'n2 reports protocol_version = 0',
    'damage/header-of-an-encrypted-entry': 'but skipped 3',
  };
  const scenarios = suite.scenarios.filter(({ scenario }) => scenario.id in sentences);
  const runs = await runsOf('proposal', scenarios, startsInProcess(servedInProcess));
  for (const [id, sentence] of Object.entries(sentences)) {
    const story = storySteps(runs.get(id) ?? { steps: [] }).map(({ says }) => says).join('\n');
    t.true(story.includes(sentence), `${id}:\n${story}`);
  }
});

test("a finding's page is refused if its steps do not show its damage", (t) => {
  const check = (step: string, prose = '') => () => checkSteps('h0.md', [
    '# H0: Nonces repeat', '**Plaintext leaks** · not seen on elastickv · not fixed here',
    '<!-- steps of a/b as proposal -->', `1. ${step}`, '<!-- end -->', prose,
  ].join('\n\n'));
  t.notThrows(check('n1 appends a write with the key and nonce of the earlier entry 4.'));
  t.notThrows(check('n1 starts.', 'The steps end before it writes.'));
  t.throws(check('n1 starts.'), { message: /or a paragraph/ });
  t.throws(check('n1 halts at entry 5.', 'The steps end before it writes.'), { message: /got a node that stops/ });
});
