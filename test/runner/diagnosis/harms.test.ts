/** Causes in the order of their harm, the findings that they match, and their headings in a list of known failures. */
import test from 'ava';
import pc from 'picocolors';
import type { Failure, PlannedCheck } from '../../../conformance/driver/events.js';
import { unexpectedBy } from '../../../conformance/runner/cluster/unexpected.js';
import { causesOf } from '../../../conformance/runner/report/causes.js';
import { causeBlocks } from '../../../conformance/runner/output/failure-text.js';
import { matchedFinding } from '../../../conformance/runner/report/findings.js';
import { flawSentence } from '../../../conformance/runner/output/flaw-text.js';
import { harmsOfRace } from '../../../conformance/runner/report/harms.js';
import { listedCauses } from '../../../conformance/runner/report/listed-causes.js';
import type { TalliedCheck } from '../../../conformance/runner/report/tally.js';
import { checksOf } from '../../../conformance/suite/scenarios/lint.js';
import type { Expected } from '../../../conformance/suite/scenarios/schema.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { runReference, suite } from '../../support/reference-run.js';
import { changing, filtered, type Fault } from '../../support/reply-filter.js';

function failed(id: string, clause: string, failure: Partial<Failure>, more: Partial<PlannedCheck> = {}): TalliedCheck {
  const scenario = id.slice(0, id.lastIndexOf('/'));
  const answer = { result: 'ok', reasons: [] };
  const step = { number: 3, node: 'n1', op: 'apply' };
  return {
    check: { id, clause, kind: 'scenario', scenario, cases: 1, required: true, run: 'sent', row: 'base', ...more },
    verdict: 'failed', exercised: true,
    cases: [{ id: scenario, verdict: 'failed',
      failure: { kind: 'answer', answer, step, expected: 'a', got: 'b', ...failure } }],
  };
}

const causes = (...checks: TalliedCheck[]) => causesOf(checks, { checks, diagnoses: new Map(), end: {} });
const late = (op: string) => ({ step: { number: 40, node: 'n1', op } });
const deviations = ['a/one/x', 'a/two/x', 'a/three/x'].map((id) => failed(id, 'base/start', { member: 'epoch' }));
const HALT = failed('b/halt/x', 'repair/replay', { ...late('apply'), unexpected: 'halted' });

test('each harm comes before a deviation that is more suspect', (t) => {
  const race = (problem: 'plaintext' | 'repeated-nonce') =>
    ({ ...late('race'), race: { clause: 'repair/gate', problems: [problem] } });
  const harmful = [
    HALT,
    failed('b/start/x', 'repair/replay', { ...late('open'), unexpected: 'refused' }),
    failed('b/lost/x', 'repair/replay', { ...late('state'), harm: 'lost-write' }),
    failed('b/answer/x', 'repair/replay', { ...late('state'), harm: 'wrong-answer' }),
    failed('b/plain/x', 'repair/gate', race('plaintext')),
    failed('b/nonce/x', 'repair/gate', race('repeated-nonce')),
  ];
  t.deepEqual(harmful.map((one) => causes(...deviations, one).map(({ harm }) => harm ?? 'none').join()), [
    'halt,none', 'refused-start,none', 'lost-write,none', 'wrong-answer,none', 'plaintext,none', 'repeated-nonce,none',
  ]);
});

test('a pattern that finds no file comes before an exception', (t) => {
  const thrown = failed('a/thrown/x', 'base/start', { kind: 'fault', got: 'panic', answer: undefined });
  const got = 'the role fsm (state/**) finds no file of n1, and this step needs one';
  const typo = failed('b/typo/x', 'base/start', { kind: 'setup', got });
  t.deepEqual(causes(HALT, thrown, typo).map(({ shown }) => shown.id), ['b/typo', 'a/thrown', 'b/halt']);
});

test('a differing hash after a raced install is no lost write, unlike an acknowledgement without an entry', (t) => {
  t.deepEqual(harmsOfRace({ clause: 'repair/snapshot-adoption', problems: ['lost-write'] }), []);
  t.deepEqual(harmsOfRace({ clause: '6E-2/proposal-resolved-once', problems: ['lost-write'] }), ['lost-write']);
});

test('a halt is unexpected unless its check expects a halt or a halted replica', (t) => {
  const [check] = suite.scenarios.flatMap(({ scenario }) => scenario.steps.flatMap(checksOf));
  const markOf = (expect: Expected) => check && unexpectedBy({ ...check, expect }, { halted: {} }).unexpected;
  t.is(markOf({ ok: { halted: null } }), 'halted');
  t.is(markOf({ refused: { exactly: ['log-gap'] } }), 'halted');
  t.is(markOf({ halted: { reasons: 'any' } }), undefined);
  t.is(markOf({ refused: { exactly: ['replica-halted'] } }), undefined);
});

test('a wrong cutover index is a harm, and yields to a worse one only at its own step', (t) => {
  const wrong = failed('b/state/x', 'repair/replay', { harm: 'wrong-cutover-index' });
  const harmOf = (...checks: TalliedCheck[]) => causes(...deviations, ...checks)[0]?.harm;
  t.is(harmOf(wrong), 'wrong-cutover-index');
  const loss = failed('b/state/y', 'repair/replay', { ...late('state'), harm: 'lost-write' });
  t.is(harmOf(wrong, loss), 'wrong-cutover-index');
  t.is(harmOf(wrong, failed('b/state/y', 'repair/replay', { harm: 'lost-write' })), 'lost-write');
});

test('a closed gate has the title of H12 only after a call was cancelled after its append', async (t) => {
  const signsIn = async (profile: 'proposal' | 'repaired', pattern: string, fault: Fault = () => undefined) => {
    const run = [pattern];
    const options = { run, profile, library: suiteOfRun(suite, { run }).library, start: filtered(fault), jobs: 1 };
    const { report } = await runReference(['--composition', 'upstream'], options);
    return report.causes?.map(({ finding }) => /with this symptom tests (\w+)/.exec(finding ?? '')?.[1]);
  };
  t.deepEqual(await signsIn('repaired', 'tables/waits/call-proposed/cancel/*'), ['H12']);
  t.deepEqual(await signsIn('proposal', 'gate/ends-with-the-term/*'), [undefined]);

  // Here the cancelled call ends early, and its gate is open.
  const endsEarly = 'barrier/caller-goes-behind-the-append/*';
  const closedGate = changing('n1', 'state', (state) => { state['gate'] = { users: 'closed', admins: 'open' }; });
  t.deepEqual(await signsIn('proposal', endsEarly), []);
  t.deepEqual(await signsIn('proposal', endsEarly, closedGate), ['H12']);
});

test('a check that a refused start has kept from running does not put a deviation before that start', (t) => {
  const stopped = ['base/start', 'repair/replay'].map((clause, at) =>
    failed(`b/cell/check-${at}`, clause, { ...late('open'), kind: 'setup', unexpected: 'refused' }));
  t.deepEqual(causes(...deviations, ...stopped).map(({ harm }) => harm ?? 'none'), ['refused-start', 'none']);
  // If the halted case also gets that clause wrong, the deviation may be its cause.
  const reached = failed('b/halt/y', 'base/start', { step: { number: 41, node: 'n1', op: 'state' }, member: 'keys' });
  t.deepEqual(causes(...deviations, HALT, reached).map(({ harm }) => harm ?? 'none'), ['none', 'halt']);
});

test('an exception, a hang and wrong bytes stay before a halt, and a lenient parser does not', (t) => {
  const vector = (expected: string) =>
    failed('toy/wrap/aad', 'base/raft-aad', { expected, step: undefined }, { kind: undefined, format: 'toy' });
  const firstWith = (other: TalliedCheck) => causes(HALT, other)[0]?.checks[0]?.check.id;
  t.is(firstWith(failed('a/throws/x', 'base/start', { kind: 'fault', answer: undefined })), 'a/throws/x');
  t.is(firstWith(failed('a/hangs/x', 'base/start', { kind: 'timed-out', answer: undefined })), 'a/hangs/x');
  t.is(firstWith(vector('result valid')), 'toy/wrap/aad');
  t.is(firstWith(vector('result invalid')), 'b/halt/x');
});

test('no harm is hidden behind the count of further causes, and that of an excused race is named', async (t) => {
  const { tallied } = await runReference([], { run: ['cutover/first-wins/*'] });
  const names = [...'ghijklmnopqrstuvwxyz'];
  const halts = names.map((name) => failed(`b/${name}/x`, 'repair/replay', { got: name, unexpected: 'halted' }));
  const printed = causeBlocks(causes(...halts, ...deviations), tallied, pc.createColors(false), []).join('\n');
  t.is(printed.match(/harm: a replica halted/g)?.length, names.length);
  t.regex(printed, /and 1 more$/);

  const race = { race: { clause: 'repair/gate', problems: ['halt' as const] } };
  const sentence = (required: boolean): string =>
    flawSentence({ ...tallied, checks: [failed('preempt/a/b', 'repair/gate', race, { required, row: 'repairs' })] });
  t.is(sentence(false), 'In excused races, a replica halted (preempt/a).');
  t.is(sentence(true), '');
  const flawed = await runReference(['--composition', 'proposal'], { run: ['holes/{h1,h2}/*'], profile: 'proposal' });
  const lostRace = failed('preempt/a/b', 'repair/gate', race, { required: false, row: 'repairs' });
  const withRace = { ...flawed.tallied, checks: [...flawed.tallied.checks, lostRace] };
  t.regex(flawSentence(withRace, true), /a replica halted \(also in 1 race\)/);
});

test('a race is shown only if no plain scenario has the same failure, and then after the others', (t) => {
  const race = (clause: string, problem: 'halt' | 'plaintext' | 'wrong-state') =>
    failed('race/a/safe', clause, { race: { clause, problems: [problem] } }, { race: true });
  const groups = (other: TalliedCheck) => causes(other, HALT).map(({ shown, harm }) => `${shown.id} ${harm}`);
  t.deepEqual(groups(race('repair/replay', 'halt')), ['b/halt halt']);
  t.deepEqual(groups(race('repair/replay', 'plaintext')), ['b/halt halt', 'race/a plaintext']);
  t.deepEqual(groups(race('base/start', 'halt')), ['b/halt halt', 'race/a halt']);
  t.deepEqual(groups(race('base/start', 'wrong-state')), ['b/halt halt', 'race/a undefined']);
});

test('a cause has the title of its finding outside the scenario of that finding', async (t) => {
  const selection = { run: ['compaction/at-once/*'], skip: ['invariants/i18-*'] };
  const { report, tallied } = await runReference(['--composition', 'upstream'], selection);
  t.regex(report.causes?.[0]?.finding ?? '', /^A scenario with this symptom tests H13a: After its first/);
  t.regex(listedCauses(tallied)[0]?.summary ?? '', /^a node refused to start\. H13a: /);
});

test('a cause has the title of a finding whose own check fails in it, but not if that check was never reached', async (t) => {
  const titleOf = async (mutant: string, pattern: string): Promise<string | undefined> =>
    (await runReference(['--mutant', mutant], { run: [pattern] })).report.causes?.[0]?.finding;
  t.regex(await titleOf('without-resolved-by-own-entry', 'intake/own-entry/*') ?? '', /H22: A client gets/);
  t.regex(await titleOf('without-replay-by-marks', 'replay/bootstrap-after-rotation/*') ?? '', /H10: /);
  t.regex(await titleOf('without-bootstrap-keeps-epoch', 'replay/bootstrap-and-epochs/*') ?? '', /N1: /);

  const clauseOf = (id: string) => suite.scenarioChecks.find((one) => one.id === id)?.clause ?? 'repair/replay';
  const titleWith = (id: string, failure: Partial<Failure>): string | undefined => {
    const later = failed(id, clauseOf(id), { ...late('state'), ...failure });
    const earlier = failed(id.replace(/[^/]+$/, 'x'), 'base/start', {});
    return causes(earlier, later).map((cause) => matchedFinding(cause, { checks: [], scenarios: [] })?.id)[0];
  };
  const cited = 'intake/own-entry/not-by-the-id-alone';
  t.is(titleWith(cited, {}), 'h22');
  t.is(titleWith(cited, { kind: 'setup' }), undefined);
  t.is(titleWith('guards/flag-and-kek/off-beside-a-sidecar', {}), undefined, 'H15 cites it, but it tests a guard');
  t.is(titleWith('intake/own-entry/y', {}), undefined, 'it may fail as a consequence of an unrelated flaw');
});

test.serial('a harm is named only if the first fault of the play shows it', async (t) => {
  const harms = [
    ['cancel-does-nothing', 'intake/what-callers-are-told', undefined],
    ['members-compared-before-the-queue', 'admin/members-change-before-the-append', undefined],
    ['begins-never', 'holes/h9', undefined],
    ['starts-empty-after-a-gap', 'compaction/lost-plaintext-state', undefined],
    ['snapshot-drops-every-tail', 'snapshot/tail', 'wrong-log'],
    ['without-resolved-by-own-entry', 'intake/own-entry', 'wrong-answer'],
    ['plain-writes-from-the-second-term-on', 'keys/ids-before-the-cutovers', 'plaintext'],
    ['starts-with-the-index-of-another-group', 'groups/one-after-the-other', 'wrong-cutover-index'],
  ] as const;
  for (const [mutant, scenario, harm] of harms) {
    const { report } = await runReference(['--mutant', mutant], { run: [`${scenario}/**`] });
    t.deepEqual(report.causes?.map((cause) => cause.harm ?? cause.latent_harm), [harm], mutant);
  }
});

test.serial('neither an invariant nor a refusal for another reason names a finding', async (t) => {
  const runs = { 'large-envelope-cut': 'wrap/large-values', 'cuts-over-without-all': 'admin/what-a-yes-is-worth' };
  for (const [mutant, scenario] of Object.entries(runs)) {
    const { report } = await runReference(['--mutant', mutant], { run: [`${scenario}/**`] });
    t.deepEqual(report.causes?.map(({ finding }) => finding), [undefined], mutant);
  }
});

const PROPOSAL = ['--composition', 'proposal'];

const withCells = (...run: string[]) => ({ run, library: suiteOfRun(suite, { run }).library });

const refusesStart = (nth: number, reason: string): Fault => ({ op }, _, earlier) => {
  const starts = earlier.filter((one) => one.op === 'open').length;
  return op === 'open' && starts === nth ? { refused: { reasons: [reason] } } : undefined;
};

test.serial('a cutover entry under a stale key is named, and a halt is claimed only if there was one', async (t) => {
  const race = withCells('race/pairs/rotation/install/plaintext/stepwise/write-first/safe');
  const [cause] = (await runReference(PROPOSAL, race)).report.causes ?? [];
  t.like(cause, { clause: 'repair/replicated-verdict', harm: 'lost-write' });
  t.regex(cause?.got ?? '', /the cutover entry at \d+ has no effect: it names the stale key \d+/);

  for (const problem of ['early-ciphertext', 'second-cutover', 'undecryptable'] as const) {
    t.false(harmsOfRace({ clause: '', problems: [problem] }).includes('halt'));
    t.deepEqual(harmsOfRace({ clause: '', problems: [problem], halted: true }), ['halt']);
  }
});

test.serial('a list has a check that was never reached under the cause that stopped its scenario', async (t) => {
  const cell = 'tables/last-entry/lease/encrypted/compaction';
  const { tallied, report } = await runReference(PROPOSAL, {
    ...withCells(`${cell}/**`), profile: 'proposal', baseline: { file: '', known: [], records: true, repairs: 'all' },
  });
  const unreached = report.failures.filter(({ kind }) => kind === 'setup').map(({ check }) => check);
  const causes = listedCauses(tallied).filter(({ checks }) => checks.some((check) => unreached.includes(check)));
  t.true(unreached.length > 1);
  t.is(causes.length, 1);
  t.regex(causes[0]?.summary ?? '', /^a node refused to start\. H13a: /);
  t.true(causes[0]?.cases.includes(cell));
});

test.serial('a refused start has a title only with the sign of its finding', async (t) => {
  const titleOf = async (pattern: string, fault: Fault): Promise<string> => {
    const { tallied } = await runReference([], { ...withCells(pattern), start: filtered(fault), jobs: 1 });
    return /[HN]\d+[a-z]?(?=: )/.exec(listedCauses(tallied)[0]?.summary ?? '')?.[0] ?? 'none';
  };
  t.is(await titleOf('compaction/at-once/*', refusesStart(3, 'scan-failure')), 'H13a');
  t.is(await titleOf('holes/n1/*', refusesStart(2, 'scan-failure')), 'none');
  t.is(await titleOf('holes/n1/*', refusesStart(4, 'sidecar-unreadable')), 'N1');
  t.is(await titleOf('holes/h10/*', refusesStart(3, 'sidecar-unreadable')), 'H10');
});
