/**
 * Runs the tests. The last lines name each failure with the command that runs it alone, and give the count
 * `N passed, N failed` (and `, N skipped`). dist/test-times.txt has the CPU time of each worker.
 *
 * Without arguments it runs the short files. `--presubmit`, `--large-runs`, `--rest` and `--all` choose another tier or
 * part (test-run/tiers.ts). With names of test files it runs those: `node dist/test/tools/test.js runner vectors`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { SMALL } from '../small.js';
import { SEED } from '../support/seed.js';
import { notCovered } from './covered.js';
import { runAva } from './test-run/ava.js';
import { buildBookFor } from './test-run/book.js';
import { cpuSeconds } from './test-run/cpu-time.js';
import { FAILURE_LOG } from './test-run/failure-log.js';
import { Results } from './test-run/results.js';
import { useTmpfs } from './test-run/scratch.js';
import { writeSharedWorkers } from './test-run/shared-workers.js';
import { testFiles, tiersOf, type Tier } from './test-run/tiers.js';

/** `npm test` may take 150 CPU seconds, of which its first build needs up to 25. `.ci/run` has the other budgets. */
const SHORT_BUDGET_CPU_SECONDS = 125;

const root = packageRoot();
const built = testFiles(root);
const known = [...built.keys()].sort();
const tiers = tiersOf(known);
const args = process.argv.slice(2);
const options = new Map<string, Tier>(Object.entries(tiers).map(([name, one]) => [`--${name}`, one]));
/** Undefined if the arguments name test files. */
const tier = args.length === 0 ? tiers.short : options.get(args.join(' '));
const names = tier?.files ?? args;
const unknown = names.find((name) => !known.includes(name));
if (unknown !== undefined) {
  console.error(`no test file "${unknown}"; there are: ${known.join(', ')}`);
  console.error(`expected names of test files, or just one of ${[...options.keys()].join(', ')}`);
  process.exit(2);
}

// Node would read these certificates at each of its many starts, which takes a tenth of a second. Only downloads need
// them: that of TLC, here, and those of npm.
if (process.env['NODE_EXTRA_CA_CERTS'] !== undefined) {
  await findJava().then(() => findJar()).catch(() => undefined);
  process.env['CUTCHECK_TEST_CERTS'] = process.env['NODE_EXTRA_CA_CERTS'];
  delete process.env['NODE_EXTRA_CA_CERTS'];
}

useTmpfs();
// The files of a run share the unedited builds of stores, and the dependencies of their Rust projects.
for (const variable of ['CUTCHECK_TEST_BUILDS', 'CUTCHECK_CARGO_TARGET']) {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-builds-'));
  process.env[variable] = folder;
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
}

writeFileSync(join(root, FAILURE_LOG), '');
if (tier !== undefined && tier !== tiers.short) {
  console.log(`${FAILURE_LOG} has the details of each failure as soon as it happens`);
}

const results = new Results();
const pathsOf = (names: readonly string[]): string[] => names.map((name) => built.get(name) ?? name);

/** Starts the files in their order. Beside them, the small ones run in their shared workers. */
async function runFiles(files: readonly string[], env: NodeJS.ProcessEnv, into = results): Promise<void> {
  const shared = writeSharedWorkers(root, pathsOf(files.filter((name) => SMALL.includes(name)).sort()));
  const alone = pathsOf(files.filter((name) => !SMALL.includes(name)));
  // A serial ava runs one worker at a time, so each shared worker has its own.
  await Promise.all([
    ...shared.map((worker) => runAva(root, [worker], into, { env, serial: true })), runAva(root, alone, into, { env }),
  ]);
}

/** Merges what the covered processes have written, and compares it with the floor. */
async function reportCoverage(): Promise<void> {
  const [begun, cpuBefore] = [performance.now(), cpuSeconds()];
  const c8 = spawn(join(root, 'node_modules/.bin/c8'), ['report'], { cwd: root, stdio: 'inherit' });
  await once(c8, 'exit');
  // The ava that runs beside it counts only once it has ended.
  const seconds = (performance.now() - begun) / 1_000;
  results.times.push({ name: 'coverage report', seconds, cpuSeconds: cpuSeconds() - cpuBefore });
  const problems = c8.exitCode === 0
    ? notCovered(root).map((file) => `${file}: no test that counts for the coverage runs it`)
    : [`c8 ended with ${c8.signalCode ?? `exit code ${c8.exitCode}`}: is the coverage below its floor?`];
  for (const what of problems) results.failures.push({ what });
}

/** The covered files come first, so that their report is made while the others run. */
async function runWithCoverage({ files, covered }: Tier): Promise<void> {
  rmSync(join(root, 'coverage'), { recursive: true, force: true });
  const preload = `--require ${JSON.stringify(join(root, 'test/tools/test-run/without-source-maps.cjs'))}`;
  await runFiles(covered, {
    ...process.env,
    NODE_V8_COVERAGE: join(root, 'coverage/tmp'),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`.trim(),
  });
  await Promise.all([reportCoverage(), runFiles(files.filter((name) => !covered.includes(name)), process.env)]);
}

const fewerCases = { ...process.env, CUTCHECK_FEWER_CASES: '1' };

/** Ava and adapters find `node` on the path. */
async function runOnSecondNode(files: readonly string[]): Promise<void> {
  const node = process.env['CUTCHECK_SECOND_NODE'] ?? '';
  if (node === '') {
    console.log(`the tests ran only on Node ${process.version}; CUTCHECK_SECOND_NODE adds another`);
    return;
  }
  const runtime = `Node ${execFileSync(node, ['--version'], { encoding: 'utf8' }).trim()}`;
  const PATH = `${dirname(node)}${delimiter}${process.env['PATH']}`;
  const repeated = new Results();
  await runFiles(files, { ...fewerCases, PATH }, repeated);
  console.log(`${repeated.passed} tests passed on ${runtime}`);
  results.passed += repeated.passed;
  results.skipped += repeated.skipped;
  results.failures.push(...repeated.failures.map((failure) => ({ ...failure, what: `${failure.what} (${runtime})` })));
  results.times.push(...repeated.times.map((time) => ({ ...time, name: `${time.name} (${runtime})` })));
}

const hasFewerCases = tier === tiers.short || tier === tiers.presubmit;
const secondNode = tier?.secondNode ?? [];
buildBookFor(root, [...names, ...secondNode]);
if (tier === undefined) await runAva(root, pathsOf(names), results);
else if (tier.covered.length > 0) await runWithCoverage(tier);
else await runFiles(names, hasFewerCases ? fewerCases : process.env);
if (secondNode.length > 0) await runOnSecondNode(secondNode);
if (results.passed + results.failures.length === 0) results.failures.push({ what: 'no test ran' });

const times = results.timeLines();
writeFileSync(join(root, 'dist/test-times.txt'), `${times.join('\n')}\n`);
if (results.failures.length === 0) console.log(['most expensive files:', ...times.slice(0, 10)].join('\n'));
console.log(`property tests ran with CUTCHECK_SEED=${SEED}`);
if (tier === tiers.short && cpuSeconds() > SHORT_BUDGET_CPU_SECONDS) {
  console.log(`above budget: ${Math.round(cpuSeconds())} s of CPU, where ${SHORT_BUDGET_CPU_SECONDS} are allowed`);
}
const leftOut = known.length - names.length;
const omission = `left out: ${leftOut} longer test files, and most random cases; "npm run test:all" runs them`;
const summary = [...hasFewerCases ? [omission] : [], ...results.summaryLines()].join('\n');
// CI repeats it after its other steps.
writeFileSync(join(root, 'dist/test-summary.txt'), `${summary}\n`);
console.log(summary);
process.exitCode = results.failures.length > 0 ? 1 : 0;
