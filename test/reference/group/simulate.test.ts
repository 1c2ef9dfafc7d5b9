/** Simulated groups: the same seed gives the same run, the repaired design survives its faults, and the faults of the proposal are found, reduced and run again. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import type { Composition } from '../../../spec/rules.js';
import type { HoldEvent } from '../../../src/6E-2/cutover-call.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { shrink } from '../../../conformance/shared/faults/shrink.js';
import { readPlan, writePlan } from '../../tools/simulate/plan-file.js';
import { planRun, type RunPlan } from '../../tools/simulate/plan.js';
import { simulate, type RunReport } from '../../tools/simulate/run.js';
import { OPERATION_STEPS } from '../../tools/simulate/steps.js';

/** Always the same groups, so that a failure is repeatable. `npm run simulate` searches further. */
const [FROM, SEEDS] = [1, 100];

// A run makes hundreds of refusals, and their stacks take time.
Error.stackTraceLimit = 2;

const reports = new Map<number, Promise<RunReport>>();

/** The run of a seed under the repaired design. Each is made once. */
function repaired(seed: number): Promise<RunReport> {
  const report = reports.get(seed) ?? simulate(planRun(seed, 'repaired'));
  reports.set(seed, report);
  return report;
}

test('the same seed gives the same run, and another one another', async (t) => {
  const transcript = async (seed: number): Promise<readonly string[]> => {
    const lines: string[] = [];
    const { transcript: digest } = await simulate(planRun(seed, 'repaired'), (line) => lines.push(line));
    return [...lines, digest];
  };
  const first = await transcript(11);
  t.true(first.length > 100);
  t.deepEqual(await transcript(11), first);
  t.notDeepEqual(await transcript(12), first);
});

test('the repaired design holds through a cutover and 30 faults', async (t) => {
  let acknowledged = 0;
  for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
    const report = await repaired(seed);
    acknowledged += report.acknowledged;
    t.is(report.finding, null, `seed ${seed}`);
    t.true(report.cutOver, `seed ${seed}`);
  }
  t.true(acknowledged > SEEDS);
  const plans = Array.from({ length: SEEDS }, (_, nth) => planRun(FROM + nth, 'repaired'));
  const kinds = new Set(plans.flatMap(({ steps }) => steps.map(({ does }) => does)));
  t.deepEqual(OPERATION_STEPS.filter((kind) => !kinds.has(kind)), []);
});

test('a forwarded call that the network duplicates runs once', async (t) => {
  const steps = [
    { at: 35, does: 'lose messages', to: 'n2', lasts: 641 }, { at: 244, does: 'call cutover', to: 'n2', lasts: 1_801 },
  ] as const;
  t.is((await simulate({ seed: 738, composition: 'repaired', steps })).finding, null);
});

test('a deposed leader that receives the cutover entry is not accused of an open gate', async (t) => {
  const steps = [
    { at: 217, does: 'isolate', to: 'n1', lasts: 1_699 }, { at: 966, does: 'isolate', to: 'n3', lasts: 419 },
    { at: 1_456, does: 'isolate', to: 'n3', lasts: 2_200 }, { at: 4_199, does: 'isolate', to: 'leader', lasts: 2_159 },
  ] as const;
  t.is((await simulate({ seed: 2753, composition: 'repaired', steps })).finding, null);
});

test('a fault that hits the messages of one group leaves the other as it is', async (t) => {
  const linesOf = async (plan: Pick<RunPlan, 'groups' | 'steps'>): Promise<readonly string[]> => {
    const lines: string[] = [];
    t.is((await simulate({ seed: 11, composition: 'repaired', ...plan }, (line) => lines.push(line))).finding, null);
    return lines.slice(0, lines.findIndex((line) => line.endsWith('the first faults end')));
  };
  const [alone, both] = [await linesOf({ steps: [] }), await linesOf({ groups: 2, steps: [{ at: 1_000, does: 'isolate', to: 'leader in b', lasts: 3_000 }] })];
  const of = (group: string): readonly string[] => both.flatMap((line) => line.includes(` ${group}: `) ? [line.replace(` ${group}: `, ' ')] : []);
  t.true(alone.length > 30);
  // Both end when both groups have their keys, which takes longer.
  t.deepEqual(of('a').slice(0, alone.length), alone);
  t.regex(of('b').join('\n'), /isolate n\d[^]* unknown, /);
});

test('three groups on the same members hold through their cutovers and the same faults', async (t) => {
  let cutOver = 0;
  for (let seed = FROM; seed < FROM + SEEDS / 5; seed += 1) {
    const report = await simulate(planRun(seed, 'repaired', 3));
    t.is(report.finding, null, `seed ${seed}`);
    cutOver += Number(report.cutOver);
  }
  t.is(cutOver, SEEDS / 5);
  const { steps } = planRun(1, 'repaired', 3);
  t.true(steps.some(({ to }) => / in [abc]$/.test(to)));
  t.deepEqual(steps.map(({ to, ...step }) => ({ ...step, to: to.replace(/ in .$/, '') })), planRun(1, 'repaired').steps.map((step) => ({ ...step })));
});

/** A seed that shows each hole. */
const SHOWN: readonly (readonly [hole: string, Composition, seed: number])[] = [
  ['H7', 'proposal', 4], ['H5', 'proposal', 11], ['H2', 'proposal', 30], ['H3', 'proposal', 440], ['H24', 'proposal', 52],
  ['H12', 'upstream', 11], ['H2', 'upstream', 28], ['H3', 'upstream', 24], ['H5', 'upstream', 6], ['H7', 'upstream', 41], ['H24', 'upstream', 52],
];

for (const [hole, composition, seed] of SHOWN) {
  test(`${hole} shows in ${composition}, and not in the repaired design`, async (t) => {
    const plan = planRun(seed, composition);
    t.is((await simulate(plan)).finding?.hole, hole);
    t.is((await repaired(seed)).finding, null);
  });
}

test('H12 cannot show in the proposal: each way in which a call ends opens its gate', (t) => {
  const ends: Readonly<Record<HoldEvent, boolean>> = { 'appended': false, 'refused': true, 'expired': true, 'abandoned': true, 'term-lost': true, 'no-effect': true, 'finished': true };
  for (const [event, opens] of Object.entries(ends)) t.is(compositions.proposal.holdReleased(event as HoldEvent), opens, event);
  t.false(compositions.upstream.holdReleased('term-lost'));
});

test('a run that fails is reduced, stored and run again', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-simulate-'));
  t.teardown(() => rmSync(home, { recursive: true }));
  const [, composition, seed] = SHOWN[0] ?? ['', 'upstream', 1];
  const plan = planRun(seed, composition);
  const { finding } = await simulate(plan);
  const steps = await shrink(plan.steps, async (fewer) => (await simulate({ ...plan, steps: fewer })).finding?.hole === finding?.hole);
  t.true(finding !== null && steps.length < 10, `${steps.length} steps`);
  const file = join(home, 'run.json');
  if (finding !== null) writePlan(file, { ...plan, steps }, finding);
  t.deepEqual(readPlan(file), { ...plan, steps });

  const replay = (): Promise<{ readonly code: unknown; readonly out: string }> => new Promise((done) => {
    execFile(process.execPath, [join(packageRoot(), 'dist/test/tools/simulate/main.js'), '--replay', file], (error, out, err) => done({ code: error?.code ?? 0, out: out + err }));
  });
  const again = await replay();
  t.is(again.code, 1);
  t.true(again.out.includes(finding?.broken ?? 'nothing'));
  writeFileSync(file, readFileSync(file, 'utf8').replace('"seed"', '"sed"'));
  const wrong = await replay();
  t.is(wrong.code, 2);
  t.regex(wrong.out, /run\.json: expected the file of a simulated run.*seed/s);
});

test('the command reduces what fails to the steps that matter, and names the file', async (t) => {
  const main = join(packageRoot(), 'dist/test/tools/simulate/main.js');
  const { code, out } = await new Promise<{ readonly code: unknown; readonly out: string }>((done) => {
    execFile(process.execPath, [main, '1', '--from', '4', '--composition', 'proposal'], (error, text, err) => done({ code: error?.code ?? 0, out: text + err }));
  });
  t.is(code, 1, out);
  t.regex(out, /^H7: 1 groups, the first with seed 4$/m);
  const [, file = ''] = /--replay (.+)$/m.exec(out) ?? [];
  t.true(readPlan(file).steps.length < 10);
  rmSync(dirname(file), { recursive: true });
});
