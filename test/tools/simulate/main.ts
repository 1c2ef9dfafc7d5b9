/** `npm run simulate`: runs whole groups in memory, each from one seed, and reduces what fails to the steps that matter. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { InputError } from '../../../spec/common/errors.js';
import { shrink } from '../../../conformance/shared/faults/shrink.js';
import { timetableText } from '../../../conformance/shared/faults/timetable.js';
import type { Composition } from '../../../spec/rules.js';
import { compositionOption } from '../../../conformance/cli/node/flags.js';
import { simulateAll, type SeedReport } from './batch.js';
import { simulateOlderDisk } from './older-disk.js';
import { readPlan, writePlan } from './plan-file.js';
import { GROUPS, planRun, type RunPlan } from './plan.js';
import { simulate } from './run.js';

const EVERY = 500;
/** For so many groups with a cutover, one more group gets an older disk back that loses entries. */
const WITH_OLDER_DISK = 5;

const whole = (given: string): number => {
  if (!/^\d{1,9}$/.test(given)) throw new InvalidArgumentError('A whole number was expected.');
  return Number(given);
};

const groupsOf = (given: string): number => {
  const groups = whole(given);
  if (groups < 1 || groups > GROUPS.length) throw new InvalidArgumentError(`A number from 1 to ${GROUPS.length} was expected.`);
  return groups;
};

const command = new Command('npm run simulate --')
  .description('simulate Raft groups in memory, each with a cutover and seeded faults, and check the invariants after each event')
  .argument('[seeds]', 'so many groups', whole, 300)
  .option('--from <seed>', 'the first seed', whole, 1)
  .option('--groups <n>', 'so many groups share the three members of a run; some faults are for the messages of one group alone', groupsOf, 1)
  .addOption(compositionOption())
  .option('--older-disks', 'only groups in which a member gets an older disk back: every write that is acknowledged afterwards has to stay; a single group prints what happens')
  .option('--digests <file>', 'write a digest of each run: two versions do the same when their files are equal')
  .option('--replay <file>', 'run the group of a file again, and print what happens')
  .addHelpText('after', `
Exit codes:
  0    nothing was wrong
  1    something was: the first run of each kind is reduced, and stored as a file
  2    an argument or a file is wrong`)
  .parse();
const [seeds] = command.processedArgs as [number];
const { from, groups, composition, olderDisks = false, digests, replay } = command.opts<{
  readonly from: number; readonly groups: number; readonly composition: Composition; readonly olderDisks?: boolean; readonly digests?: string; readonly replay?: string;
}>();

if (replay !== undefined) await again(replay);
else if (olderDisks) await searchOlderDisks(seeds);
else {
  await search();
  // Where an older disk loses entries, the invariants of a cutover do not hold. So these groups are judged by their writes and reads alone.
  if (composition === 'repaired') await searchOlderDisks(Math.floor(seeds / WITH_OLDER_DISK));
}

async function again(file: string): Promise<void> {
  try {
    const { finding } = await simulate(readPlan(file), (line) => console.log(line));
    if (finding === null) console.log('nothing is wrong');
    process.exitCode = finding === null ? 0 : 1;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    console.error(error.message);
    process.exitCode = 2;
  }
}

async function search(): Promise<void> {
  const [began, used] = [performance.now(), process.cpuUsage()];
  const failed: SeedReport[] = [];
  const transcripts = new Map<number, string>();
  let [runs, acknowledged] = [0, 0];
  await simulateAll({ composition, groups, from, seeds }, (report) => {
    runs += 1;
    acknowledged += report.acknowledged;
    transcripts.set(report.seed, report.transcript);
    if (report.finding !== null) failed.push(report);
    if (runs % EVERY === 0) console.error(`${runs} of ${seeds} groups, ${failed.length} failed`);
  });
  if (digests !== undefined) writeFileSync(digests, [...transcripts].sort(([one], [other]) => one - other).map(([seed, digest]) => `${seed} ${digest}\n`).join(''));
  const { user, system } = process.cpuUsage(used);
  const processor = (user + system) / 1e6;
  console.log(`${runs} groups in ${((performance.now() - began) / 1000).toFixed(0)} s, with ${processor.toFixed(0)} s of processor time, `
    + `${(runs * 60 / processor).toFixed(0)} a minute on one core: ${acknowledged} writes acknowledged, ${failed.length} groups failed`);
  await reduceEach(failed.sort((left, right) => left.seed - right.seed));
  process.exitCode = failed.length === 0 ? 0 : 1;
}

async function searchOlderDisks(seeds: number): Promise<void> {
  if (seeds === 0) return;
  let [confirmed, stopped, unled, wrong] = [0, 0, 0, 0];
  for (let seed = from; seed < from + seeds; seed += 1) {
    const report = await simulateOlderDisk(seed, undefined, olderDisks && seeds === 1 ? console.log : undefined);
    confirmed += report.confirmed;
    stopped += report.stopped.length;
    unled += Number(!report.led);
    const symptoms = Object.entries({
      'lost writes': report.lost, 'stale reads': report.stale, 'applied entries overwritten by': report.overwrote,
      'failed': report.failed === null ? [] : [report.failed],
    }).flatMap(([what, found]) => found.length === 0 ? [] : [`${what}: ${found.join(', ')}`]);
    if (symptoms.length === 0) continue;
    wrong += 1;
    console.log(`seed ${seed}: ${symptoms.join('; ')}\nnpm run simulate -- 1 --older-disks --from ${seed}`);
  }
  console.log(`${seeds} groups with an older disk: ${confirmed} writes confirmed after it was back, ${stopped} members stopped, ${unled} groups without a leader in the end, ${wrong} groups failed`);
  if (wrong > 0) process.exitCode = 1;
}

/** The first run of each kind. */
async function reduceEach(failed: readonly SeedReport[]): Promise<void> {
  const kinds = new Map<string, SeedReport[]>();
  for (const report of failed) kinds.set(kindOf(report), [...kinds.get(kindOf(report)) ?? [], report]);
  const home = kinds.size > 0 ? mkdtempSync(join(tmpdir(), 'cutcheck-simulate-')) : '';
  for (const [kind, reports] of kinds) {
    const [first] = reports;
    if (first?.finding == null) continue;
    const plan = await reduced(planRun(first.seed, composition, groups), kind);
    const { finding } = await simulate(plan);
    const file = join(home, `${composition}-${first.seed}.json`);
    writePlan(file, plan, finding ?? first.finding);
    console.log(`\n${kind}: ${reports.length} groups, the first with seed ${first.seed}\n${finding?.what ?? ''}\n${timetableText(plan.steps)}\nnpm run simulate -- --replay ${file}`);
  }
}

function kindOf({ finding }: Pick<SeedReport, 'finding'>): string {
  return finding === null ? 'nothing' : finding.hole ?? `${finding.broken}, no known hole`;
}

async function reduced(plan: RunPlan, kind: string): Promise<RunPlan> {
  return { ...plan, steps: await shrink(plan.steps, async (steps) => kindOf(await simulate({ ...plan, steps })) === kind) };
}
