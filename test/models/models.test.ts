/**
 * The models, checked by TLC: every configuration comes to what is expected of it and stands on record.
 *
 * TLC runs on the whole designs each time, and on another configuration only when its input is no longer that of the record.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { questionOf } from '../../conformance/cli/model-question.js';
import { checkAll, covers, judgeRow, runConfiguration } from '../../conformance/models/check.js';
import { configurations } from '../../conformance/models/configurations.js';
import { ENVIRONMENT, FAIRNESS, withoutEnvironmentRule } from '../../conformance/models/environment.js';
import { stateGraph } from '../../conformance/models/graph.js';
import { INVARIANTS, LIVENESS, MODEL_NAMES, MODULES } from '../../conformance/models/models.js';
import { propertyNamed } from '../../conformance/models/properties.js';
import { runQuestion, SMALL_STATES } from '../../conformance/models/question-run.js';
import { inputHash, parseRecord } from '../../conformance/models/record.js';
import { rulesRead } from '../../conformance/models/rules-read.js';
import type { TlcResult } from '../../conformance/models/tlc/result.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { UsageError } from '../../spec/common/errors.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withTlc, write } from '../support/with-tlc.js';
import { BARRIER, STEPS, withoutRule } from '../tools/prove/rules.js';
import { EDITS } from './model-edits.js';

const quick = configurations.filter(({ extent }) => extent === 'quick');
const record = new Map(parseRecord(readFileSync(join(packageRoot(), 'tla/record.json'), 'utf8')).map((row) => [row.name, row]));

test('a row of the record is marked as outdated exactly if its input has changed since it ran', (t) => {
  for (const one of configurations) {
    const row = record.get(one.name);
    t.is(row?.outdated === true, row?.of !== inputHash(one), one.name);
  }
});

test('no row of the record is outdated', (t) => {
  const outdated = [...record.values()].filter((row) => row.outdated).map(({ name }) => name);
  t.deepEqual(outdated, [], 'run "cutcheck model NAME --record" for each');
});

test('a change of a progress property changes the hash of exactly those searches that can depend on it', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-test-hash-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  let modules = 0;
  const hash = (main: string, appendix: string, checks: string): string => {
    modules += 1;
    write(folder, { [`${modules}.tla`]: `${main}\n\n\\* Progress properties\n${appendix}\n====\n` });
    const module = join(folder, `${modules}.tla`);
    return inputHash({ name: '', model: 'barrier', design: 'repaired', dropped: [], bounds: {}, asks: { reaches: checks }, module });
  };
  const differs = (main: string, checks: string, more = ''): boolean =>
    hash(main, `${more}Live == 1`, checks) !== hash(main, `${more}Live == 2`, checks);
  t.false(differs('Safe == 1', 'Safe'));
  t.true(differs('Safe == 1', 'Live'));
  t.true(differs('Safe == Live', 'Safe'));
  t.true(differs('Safe == 1', 'Safe', 'ASSUME FALSE\n'));
});

test('every invariant fails in a current row of the record, after an edit, or without a rule of Raft', (t) => {
  const recorded = [...record.values()]
    .flatMap((row) => row.comes_to === 'breaks' && !row.outdated ? [row.breaks] : []);
  const edited = Object.values(EDITS).flat().map(({ result }) => 'breaks' in result ? propertyNamed(result.breaks) : null);
  const broken = [...recorded, ...edited, ...ENVIRONMENT.map(({ breaks }) => breaks)];
  t.deepEqual(Object.keys(INVARIANTS).filter((id) => !broken.includes(id)), []);
});

test('only a small question pays for coverage and for the JIT setting that starts fastest', async (t) => {
  const runs = async (bounds: object, distinct: number, verdict = 'holds'): Promise<string[]> => {
    const seen: string[] = [];
    const asks = { invariants: [] };
    const question = { name: '', model: 'cutover', design: 'repaired', dropped: [], bounds, asks } as const;
    await runQuestion(question, {}, async ({ small, coverage }) => {
      seen.push(`${small === true ? 'quick' : 'full'}${coverage === true ? ' with coverage' : ''}`);
      return { verdict, distinct, milliseconds: 1 } as TlcResult;
    });
    return seen;
  };
  t.deepEqual(await runs({ nodes: 3, snapshots: true, callers: [] }, 1), ['quick with coverage']);
  t.deepEqual(await runs({ nodes: 5 }, SMALL_STATES + 1), ['full']);
  t.deepEqual(await runs({ nodes: 5 }, 1, 'violated'), ['full']);
  t.deepEqual(await runs({ callers: ['write', 'admin'] }, SMALL_STATES), ['full', 'quick with coverage']);
});

withTlc('the quick configurations come to what is expected and on record', async (t) => {
  t.true(quick.length <= 90);
  const asked = quick.filter((one) => covers(one) || record.get(one.name)?.of !== inputHash(one));
  // What is expected may have changed, though nothing did that TLC reads.
  for (const one of quick) {
    const row = record.get(one.name);
    if (!asked.includes(one) && row !== undefined) t.is(judgeRow(one, row, row), null, one.name);
  }
  const checked = await checkAll(asked, record);
  t.is(checked.length, asked.length);
  t.log(`TLC ran on ${asked.length} of ${quick.length}; the input of the others is that of the record`);
  t.deepEqual(checked.flatMap(({ configuration, problem }) => problem === null ? [] : [`${configuration.name}: ${problem}`]), []);
});

withTlc('TLC runs the short modules with the configurations beside them', async (t, folder) => {
  const run = (module: string, config: string): Promise<TlcResult> =>
    runTlc({ module: join(MODULES, `${module}.tla`), config, small: true });
  t.like(await run('QuiescenceBarrier', join(MODULES, 'QuiescenceBarrier.cfg')), { verdict: 'holds', distinct: 264 });
  const { violated, trace } = await run('QuiescenceBarrier', join(MODULES, 'LeaderChange.cfg'));
  t.is(violated?.name, 'NoPlaintextAfterCutover');
  t.deepEqual(trace?.states.slice(1).map(({ action }) => action),
    ['Step1Block', 'Step2Drain', 'Step3Propose', 'ChangeLeader', 'AcceptWrite', 'FinishWrite']);
  // One node shows that the search ends. The proof covers the others.
  write(folder, { 'one.cfg': readFileSync(join(MODULES, 'DispatchSafety.cfg'), 'utf8').replace('n1, n2', 'n1') });
  t.like(await run('DispatchSafety', join(folder, 'one.cfg')), { verdict: 'holds', problem: null });
});

/** Runs TLC on a module with an edited copy of a committed configuration. */
function runEdited(folder: string, module: string, config: string, from: string, to: string): Promise<TlcResult> {
  write(folder, { 'edited.cfg': readFileSync(join(MODULES, config), 'utf8').replace(from, to) });
  return runTlc({ module, config: join(folder, 'edited.cfg'), small: true });
}

withTlc('a leader change after the cutover shows H1, unless the new leader has the repair', async (t, folder) => {
  const config = 'LateLeaderChange.cfg';
  const { violated, trace } = await runTlc({ module: BARRIER, config: join(MODULES, config), small: true });
  t.is(violated?.name, 'NoPlaintextAfterCutover');
  t.deepEqual(trace?.states.slice(1).map(({ action }) => action),
    ['Step1Block', 'Step2Drain', 'Step3Propose', 'Apply', 'ChangeLeader', 'AcceptWrite', 'FinishWrite']);
  t.like(await runEdited(folder, BARRIER, config, 'NewLeaderWraps <- AsDesigned', ''), { verdict: 'holds' });
});

withTlc('without any of the six steps of the barrier, the check that the README names fails', async (t, folder) => {
  const page = readFileSync(join(MODULES, 'README.md'), 'utf8');
  const module = join(folder, 'QuiescenceBarrier.tla');
  t.is(STEPS.length, 6);
  for (const step of STEPS) {
    write(folder, { 'QuiescenceBarrier.tla': withoutRule(readFileSync(BARRIER, 'utf8'), step) });
    const { violated } = await runTlc({ module, config: join(MODULES, 'QuiescenceBarrier.cfg'), small: true });
    t.regex(page, new RegExp(`^\\| \`${step.action}\` \\| .* \\| \`${violated?.name}\` \\|$`, 'm'));
  }
});

withTlc('the committed configuration of DispatchRefinement fails when > becomes >=', async (t, folder) => {
  const module = join(MODULES, 'DispatchRefinement.tla');
  const edit = ['StrictGreater = TRUE', 'StrictGreater = FALSE'] as const;
  t.like(await runEdited(folder, module, 'DispatchRefinement.cfg', ...edit), { verdict: 'violated' });
});

test('--drop takes the rules that a model reads, and names the right model for another', async (t) => {
  const read = new Map(MODEL_NAMES.map((model) => [model, rulesRead(model)]));
  for (const { name, model, dropped } of configurations) {
    t.deepEqual(dropped.filter((rule) => !read.get(model)?.includes(rule)), [], name);
  }
  for (const [model, rule, right] of [
    ['cutover', 'epoch-above-row', 'keys'], ['dispatch', 'pend-term-check', 'cutover'], ['keys', 'drain', 'cutover'],
    ['barrier', 'sidecar-before-store', 'dispatch'], ['install', 'yes-is-kept', 'members'],
  ] as const) {
    const message = new RegExp(`the model ${model} does not have the rule ${rule}.*"cutcheck model ${right} --drop`);
    await t.throwsAsync(questionOf(model, { drop: [rule], bound: [] }), { instanceOf: UsageError, message });
  }
});

withTlc('without any rule of Raft in the environment, the property that the README names is violated', async (t) => {
  const page = readFileSync(join(packageRoot(), 'tla/README.md'), 'utf8');
  for (const one of ENVIRONMENT) {
    t.is(await withoutEnvironmentRule(one), one.breaks, one.rule);
    t.true(page.includes(`| ${one.rule} | \`${{ ...INVARIANTS, ...LIVENESS }[one.breaks]}\` |`), one.rule);
  }
});

withTlc('without any part of the fairness that the README names, the cluster may never cut over', async (t) => {
  const page = readFileSync(join(packageRoot(), 'tla/README.md'), 'utf8');
  for (const one of FAIRNESS) {
    t.is(await withoutEnvironmentRule(one), one.breaks, one.rule);
    t.true(page.includes(`\n- ${one.rule}.\n`), one.rule);
  }
});

withTlc('Keys installs a snapshot under another key, and repeats an epoch only with step 5 of 0.13.0', async (t) => {
  const run = async (name: string) => runConfiguration(await questionOf(`keys/${name}`, { drop: [], bound: [] }));
  const actions = ({ trace }: TlcResult) => trace?.states.map(({ action }) => action).join(' ') ?? '';
  t.regex(actions(await run('reaches-installs-another-key')), /FetchKeys Install4Copy Install5Sidecar$/);
  const flawed = await run('install-with-process-epoch');
  t.is(flawed.violated?.name, 'EpochNotReused');
  t.regex(actions(flawed), /Install4Copy Restart Deliver Apply$/);
  t.like(await run('repaired-interrupted-install'), { verdict: 'holds' });
});

withTlc('the state graph of a model is read whole', async (t) => {
  const graph = await stateGraph({ name: 'small', model: 'barrier', design: 'repaired', dropped: [], bounds: { terms: 1, calls: 1, proposals: 0, deaths: 0 } });
  t.is(graph.initial.length, 1);
  t.true(graph.states.size > 5 && graph.edges.length >= graph.states.size - 1);
});
