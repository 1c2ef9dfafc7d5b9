/** Explanations where the truth is known: failures are planted in one passing run of the reference. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { Failure, PlannedCheck } from '../../../conformance/driver/events.js';
import { kindOf, reasonsOf } from '../../../conformance/runner/cluster/nodes.js';
import type { Moment, Played } from '../../../conformance/runner/cluster/played.js';
import { diagnose } from '../../../conformance/runner/diagnosis/diagnosis.js';
import { VerdictRule } from '../../../conformance/runner/excuses/scenario.js';
import { failedFindings } from '../../../conformance/runner/report/findings.js';
import type { TalliedCheck } from '../../../conformance/runner/report/tally.js';
import { harmAtCheck, ownFindings } from '../../../conformance/runner/scenarios/harm.js';
import { parseRecord, type Kill } from '../../../conformance/selftest/kills.js';
import { WITHOUT } from '../../../conformance/selftest/whole.js';
import { checksOf } from '../../../conformance/suite/scenarios/lint.js';
import { hasRace } from '../../../conformance/suite/scenarios/made-names.js';
import type { Scenario } from '../../../conformance/suite/scenarios/schema.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { printable } from '../../../spec/common/text.js';
import { rules } from '../../../spec/rules.js';
import { runReference, suite } from '../../support/reference-run.js';

interface Play { readonly scenario: Scenario; readonly played: Played }

// Every play passes through the rule of the verdict.
const plays: Play[] = [];
const { account } = VerdictRule.prototype;
VerdictRule.prototype.account = function (ready, played, selected) {
  plays.push({ scenario: ready.scenario, played });
  return account.call(this, ready, played, selected);
};
const written = suite.scenarios.map(({ scenario }) => scenario).filter((scenario) => !hasRace(scenario));
const run = [...written.map(({ id }) => `${id}/**`), 'tables/writes/cutover/**'];
const { tallied, report } = await runReference([], { run, library: suiteOfRun(suite, { run }).library, jobs: 1 });

function failureAt({ step: number, node, op, outcome }: Moment): Failure {
  const answer = { result: kindOf(outcome), reasons: [...reasonsOf(outcome)] };
  return { kind: 'answer', expected: 'A', got: 'B', step: { number, node, op }, answer };
}

/** What the diagnosis says if nothing but this check fails, at this moment. */
function toldOf({ scenario, played }: Play, moment: Moment, slug: string, of: Pick<PlannedCheck, 'clause' | 'kind'>) {
  const id = `${scenario.id}/${slug}`;
  const failure = failureAt(moment);
  const diagnosis = diagnose({
    id: scenario.id, scenario, played: { ...played, verdicts: new Map(played.verdicts).set(slug, failure) },
    verdicts: [{ check: id, failure }], reasons: {},
    checks: new Map([[id, { id, ...of, cases: 1, required: true, run: 'sent' }]]),
  });
  return diagnosis?.symptoms.map(({ clause, step, expected, says, finding }) =>
    ({ clause, step: step?.number, expected, says, finding }));
}

/** Each part of each check that has passed. */
const parts = plays.flatMap((play) => play.scenario.steps.flatMap((step, at) => {
  const moment = play.played.moments.findLast((one) => one.step === at + 1);
  const passed = checksOf(step).filter(({ check }) => play.played.verdicts.get(check) === null);
  return moment === undefined ? [] : passed.map((part) => ({ play, moment, part }));
}));

test('a failed check is told with its own step, clause and sentence, and without a finding', (t) => {
  t.is(report.verdict, 'conformant');
  t.true(parts.length > 1000);
  for (const { play, moment, part: { check, clause, says } } of parts) {
    const truth = { clause, step: moment.step, expected: 'A', says: printable(says, 400), finding: undefined };
    t.deepEqual(toldOf(play, moment, check, { clause, kind: 'scenario' }), [truth], `${play.scenario.id}/${check}`);
  }
});

test('an invariant that breaks at a correct halt does not make the halt a fault', (t) => {
  const clause = 'repair/no-sealed-bytes';
  for (const play of plays) {
    for (const halt of play.played.moments.filter(({ outcome }) => 'halted' in outcome)) {
      const truth = { clause, step: halt.step, expected: 'A', says: undefined, finding: undefined };
      t.deepEqual(toldOf(play, halt, 'invariant', { clause, kind: 'invariant' }), [truth], play.scenario.id);
    }
  }
});

test('a check that objects to a correct value shows no harm', (t) => {
  const harmful = parts.flatMap(({ play, moment, part }) => ['chain', 'tickets', 'form', 'cutover', 'last']
    .filter((member) => JSON.stringify(part.expect ?? {}).includes(`"${member}":`))
    .filter((member) => harmAtCheck({ ...failureAt(moment), member }, play.played).harm !== undefined)
    .map((member) => `${play.scenario.id}/${part.check}: ${member}`));
  t.deepEqual(harmful, []);
});

const UNAPPLIED = 'its scenario ends as that of H2: a leader appends after an unapplied cutover entry';
const ROW_AHEAD = 'the start then stays below its registry row, and is refused as in N2';
const AHEAD_OF_LOG = 'a node whose sidecar is ahead of its log then starts, as in H13e';

/** `RULE FINDING`: why a store without the rule fails the finding's own check, although the rule does not list it. */
const OTHER_FINDINGS: Readonly<Record<string, string>> = {
  'append-behind-none H6': UNAPPLIED,
  'append-behind-none H17': UNAPPLIED,
  'append-behind-none H21': UNAPPLIED,
  'leader-waits-applied H6': UNAPPLIED,
  'leader-waits-applied H17': UNAPPLIED,
  'leader-waits-applied H21': UNAPPLIED,
  'epoch-above-row N2': ROW_AHEAD,
  'registered-by-this-load N2': ROW_AHEAD,
  'log-identity-checked H13e': AHEAD_OF_LOG,
  'open-then-classify H13e': AHEAD_OF_LOG,
  'sidecar-in-place H13e': AHEAD_OF_LOG,
  'sidecar-in-place H13b': 'the same guard refuses a sidecar that has missed a rotation',
  'keys-complete-through H13c': 'the restart after an install is refused as in H13c, but for the compacted log of H13a',
  'snap-adopts-cutover H13c': 'H13c is the restart of a replica that has H3',
  'retry-finds-cutover H12': 'the scenario of H12 repeats the cutover call, which then closes the gate again',
  'start-raises-epochs N1': 'the check of N1 demands a higher epoch at each start, and this store never raises one',
  'yes-attests N5': 'the repair of N5 needs a capability report that attests the KEK',
};

/** The check as it fails in these rows of kills.json, which the test `mutants` compares with its plays. */
function asKilled(each: TalliedCheck, kills: readonly Kill[]): TalliedCheck {
  const { answers = {} } = kills.find(({ check }) => check === each.check.id) ?? {};
  const cases = Object.entries(answers).flatMap(([text, ids]) => ids.map((id) => {
    const [result = ''] = text.split(' ');
    const holes = written.filter((scenario) => scenario.id === id).flatMap(ownFindings);
    const failure: Failure = { kind: 'answer', expected: 'A', got: 'B', answer: { result, reasons: [] } };
    return { id, verdict: 'failed' as const, failure: holes.length === 0 ? failure : { ...failure, holes } };
  }));
  return cases.length === 0 ? each : { ...each, verdict: 'failed', cases };
}

test('a finding that a store without one rule is said to have belongs to that rule', (t) => {
  const { kills } = parseRecord(readFileSync(join(packageRoot(), 'conformance/selftest/mutants/kills.json'), 'utf8'));
  const stated = Object.entries(rules).flatMap(([rule, { holes }]) => {
    const own = kills.filter(({ mutant }) => mutant === WITHOUT + rule);
    return failedFindings({ ...tallied, checks: tallied.checks.map((each) => asKilled(each, own)) })
      .map((finding) => ({ pair: `${rule} ${finding}`, belongs: holes.some((hole) => hole === finding) }));
  });
  const others = stated.filter(({ belongs }) => !belongs).map(({ pair }) => pair);
  t.deepEqual(others.sort(), Object.keys(OTHER_FINDINGS).sort());
  t.true(stated.length - others.length > 20);
});
