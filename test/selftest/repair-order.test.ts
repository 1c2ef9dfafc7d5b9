/** What README.md and rolling-upgrade.md in spec/repair say of the published design plus some of the repairs. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { repairShownBy, stageOf } from '../../conformance/runner/report/missing-repairs.js';
import { ownFindings } from '../../conformance/runner/scenarios/harm.js';
import { pagePath } from '../../conformance/shared/manual.js';
import type { LoadedScenario } from '../../conformance/suite/scenarios/load.js';
import { ORDER_PAGE, REPAIR_STAGES } from '../../spec/repair-order.js';
import { suite } from '../support/reference-run.js';
import { decisionsOf, decisionsThrough, type Decision } from '../tools/repair-order/decisions.js';
import { harmsOf, play, REPAIRED, type Build } from '../tools/repair-order/plays.js';
import { playUpgrade, type History, type Mistake } from '../tools/repair-order/rolling-upgrade.js';
import { harmTable, playStages, problemsOf, SMALL_SELECTION, WRITTEN } from '../tools/repair-order/stages.js';

const repairs = REPAIR_STAGES.flatMap((stage) => stage.repairs);
const results = await playStages(SMALL_SELECTION);

test('no stage adds a harm, the last leaves none, and the page has the figures', (t) => {
  t.deepEqual(results.flatMap(problemsOf), []);
  t.is(readFileSync(pagePath(ORDER_PAGE), 'utf8').match(/^\|.*/gm)?.join('\n'), harmTable(results));
});

test('a run does not send a store back to a stage that it has shipped', (t) => {
  const sentBack = results.flatMap(({ scenario, base, stage, verdicts }) => [...verdicts].flatMap(([name, failure]) => {
    const check = suite.scenarioChecks.find(({ id }) => id === `${scenario.id}/${name}`);
    if (check === undefined || failure?.kind !== 'answer') return [];
    return ownFindings(scenario).flatMap((finding) => repairShownBy(check.clause, finding) ?? [])
      .filter((clause) => stageOf(clause) <= stage).map((clause) => `${base} ${stage} ${clause} ${failure.member}`);
  }));
  // Its gate stays closed after a refused cutover entry. The page names that need of stage 5.
  t.deepEqual(sentBack, ['upstream 5 repair/bound-evidence gate.users']);
});

function written(id: string): LoadedScenario {
  const loaded = WRITTEN.find(({ scenario }) => scenario.id === id);
  if (loaded === undefined) throw new Error(`there is no scenario ${id}`);
  return loaded;
}

function restartedAfterInstall(id: string): LoadedScenario {
  const { scenario, ...rest } = written(id);
  const steps = scenario.steps.flatMap((step): (typeof step)[] => 'op' in step && step.op === 'snapshot.install'
    ? [step, { on: step.on, op: 'close' }, { on: step.on, op: 'open' }] : [step]);
  return { ...rest, scenario: { ...scenario, steps } };
}

const decisionsNamed = (name: string): Decision[] =>
  repairs.filter(({ clause }) => clause === `repair/${name}`).flatMap(decisionsOf);

/** The harms; without any, why the scenario ended early, or else its failed checks. */
async function shown(loaded: LoadedScenario, build: Build): Promise<string> {
  const outcome = await play(loaded, build);
  const harms = harmsOf(outcome, await play(loaded, REPAIRED));
  if (harms.length > 0) return harms.join(', ');
  if (outcome.stopped !== null) return `ends early: ${outcome.stopped.got}`;
  const failed = [...outcome.verdicts].filter(([, failure]) => failure?.kind === 'answer').map(([check]) => check);
  return failed.length === 0 ? 'passes' : `fails ${failed.join(', ')}`;
}

const HALTS = /^halt, plaintext entry$/;

/** With `only`, the store ships just that decision of the repair. */
const DEPENDENCIES: readonly (readonly [
  repair: string, needs: string, base: Build['base'], scenario: LoadedScenario, alone: RegExp, only?: Decision,
])[] = [
  ['append-rule', 'switch-by-apply', 'proposal', written('leader/applied-on-the-old-leader-alone'), /form-not-due/],
  ['switch-by-apply', 'copies-apart', 'proposal', written('holes/h24'), /repeated nonce/],
  ['watermark', 'keys-first', 'upstream', restartedAfterInstall('holes/h16'), /^halt$/],
  [
    'watermark', 'snapshot-adoption', 'upstream', restartedAfterInstall('snapshot/behind-the-storage-cutover'),
    /^fails .*in-its-sidecar/,
  ],
  ['fresh-epoch', 'derived-identity', 'proposal', written('admin/leader-behind-its-row'), /^halt$/],
  ['fresh-epoch', 'derived-identity', 'upstream', written('admin/leader-behind-its-row'), /^halt$/],
  ['gate', 'append-rule', 'upstream', written('append/form-not-due'), HALTS],
  ['gate', 'append-rule', 'upstream', written('holes/h6-time-out'), HALTS, 'holdReleased'],
  ['gate', 'switch-by-apply', 'proposal', written('barrier/waits-one-by-one'), HALTS],
  ['bounded-hold', 'append-rule', 'proposal', written('gate/slow-commit'), HALTS],
];

test('each dependency of the table is played here', (t) => {
  const stated = repairs.flatMap(({ clause, needs = {} }) => Object.keys(needs).map((other) => `${clause} ${other}`));
  t.deepEqual(new Set(stated), new Set(DEPENDENCIES.map(([repair, needs]) => `repair/${repair} repair/${needs}`)));
});

for (const [repair, needs, base, loaded, alone, only] of DEPENDENCIES) {
  test.serial(`${repair} needs ${needs}: ${loaded.scenario.id} on ${base}`, async (t) => {
    const repaired = only === undefined ? decisionsNamed(repair) : [only];
    t.notRegex(await shown(loaded, { base, repaired: [] }), alone);
    t.regex(await shown(loaded, { base, repaired }), alone);
    const together = await shown(loaded, { base, repaired: [...repaired, ...decisionsNamed(needs)] });
    t.notRegex(together, alone);
    t.regex(together, /^(passes|fails)/, 'the checks of later stages may still fail');
  });
}

test.serial('log-identity refuses a node that cut over without it', async (t) => {
  const upgrade = decisionsNamed('log-identity');
  const repaired = decisionsThrough(REPAIR_STAGES.length).filter((name) => !upgrade.includes(name));
  t.is(await shown(written('cutover/recorded'), { base: 'proposal', repaired }), 'passes');
  t.is(await shown(written('cutover/recorded'), { base: 'proposal', repaired, upgrade }), 'refused start');
});

test.serial('watermark does not help a node that has already compacted', async (t) => {
  const upgrade = decisionsNamed('watermark');
  const after = (build: Omit<Build, 'base'>) => shown(written('holes/h13a'), { base: 'proposal', ...build });
  t.is(await after({ repaired: upgrade }), 'passes');
  t.is(await after({ repaired: [], upgrade }), 'refused start');
  // Only because the reference's store had a key index before the upgrade.
  t.is(await after({ repaired: [], upgrade: [...upgrade, ...decisionsNamed('sidecar-in-place')] }), 'passes');
});

const HISTORIES = {
  'only keys': ['write'],
  'a cutover': ['cutover', 'write'],
  'both cutovers and rotations': ['storage cutover', 'cutover', 'storage rotation', 'raft rotation', 'write'],
  'a lagging member before the cutover': ['storage cutover', 'n3 lags', 'write'],
  'a lagging member after the cutover': ['cutover', 'n3 lags', 'write'],
  'a missed rotation': ['n3 lags', 'raft rotation'],
  'a missed cutover': ['n3 lags', 'cutover'],
  'a crash in a rotation': ['n3 crashes in a rotation'],
  'an index beyond the log': ["n3's index is raised too far"],
} satisfies Record<string, History>;

for (const [name, history] of Object.entries(HISTORIES)) {
  test.serial(`the rolling upgrade keeps every write of a cluster with ${name}`, async (t) => {
    t.is(await playUpgrade('proposal', history), null);
    t.is(await playUpgrade('upstream', history), null);
  });
}

const MISTAKES: readonly (readonly [step: number, Mistake[], keyof typeof HISTORIES, harm: string])[] = [
  [1, ['replace a member at stage 1'], 'a cutover', 'n4 silently loses a write'],
  [1, ['ship without stage 4'], 'both cutovers and rotations', 'n2 refuses open: local-epoch-rollback'],
  [2, ['no migration at a start'], 'a cutover', 'n2 refuses admit: apply-refused'],
  [2, ['no conversion of snapshots'], 'a lagging member before the cutover', 'n3 silently loses a write'],
  [3, ["the sidecar's index as row index"], 'a crash in a rotation', 'n3 has other registry rows'],
  [3, ["the store's index as key index"], 'a cutover', 'n2 refuses open: log-range'],
  [3, ['keep an index beyond the log'], 'an index beyond the log', 'n3 has other keys or cutovers'],
  [4, ['search the log'], 'a cutover', 'n2 refuses open: log-range'],
  [
    5, ['no conversion of snapshots'], 'a lagging member after the cutover',
    'n3 refuses snapshot.install: snapshot-body',
  ],
  [5, ['keep a stale member', 'accept every old snapshot'], 'a missed rotation', 'n3 silently loses a write'],
  [6, ['rotate during a rollback'], 'only keys', 'n1 silently loses a write'],
  [7, ['keep a stale member'], 'a missed rotation', 'n3 refuses an old snapshot'],
  [7, ['keep a stale member'], 'a missed cutover', 'n3 refuses an old snapshot'],
  [11, ['take no new snapshots'], 'a cutover', 'n4 refuses snapshot.install: snapshot-body'],
  [11, ['take no new snapshots'], 'a missed rotation', 'n4 refuses an old snapshot'],
];

for (const [step, mistakes, history, harm] of MISTAKES) {
  test.serial(`the rolling upgrade needs step ${step}: ${mistakes.join(' and ')}, with ${history}`, async (t) => {
    t.is(await playUpgrade('upstream', HISTORIES[history], mistakes), harm);
  });
}

test.serial('a rollback needs a member that is registered under the active storage key', async (t) => {
  const history = HISTORIES['both cutovers and rotations'];
  const harm = await playUpgrade('upstream', history, ['roll back an unregistered member']);
  t.is(harm, 'n3 refuses open: local-epoch-rollback');
});

test.serial('the rolling upgrade needs step 9 only in the published design', async (t) => {
  const mistakes = ['let an old member lead'] as const;
  t.is(await playUpgrade('proposal', HISTORIES['a cutover'], mistakes), 'n1 halts: envelope-too-short');
  t.is(await playUpgrade('upstream', HISTORIES['a cutover'], mistakes), null);
});
