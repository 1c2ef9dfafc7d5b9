/**
 * Runs the tests. The last lines name each failure with the command that runs it alone, and give the count
 * `N passed, N failed` (and `, N skipped`). dist/test-times.txt has the CPU time of each worker.
 *
 * Without arguments it leaves out the long files (test/long.ts). `--presubmit` adds those of that tier. `--all` runs
 * everything, and checks the coverage floor. Both repeat the TypeScript kit's tests with the executable that
 * CUTCHECK_SECOND_NODE names, and `--all` also repeats the short files.
 * With names of test files it runs those: `node dist/test/tools/test.js runner vectors`.
 * The list is made from the sources, so that the output of a deleted test is never run again.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { COUNTED, FULL_ONLY, LONG, PRESUBMIT, TYPESCRIPT_KIT } from '../long.js';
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

const root = packageRoot();
const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.test.ts'));
/** The built test files by name. A name has no folder, and is unique. */
const built = new Map(files.map((path) => [basename(path, '.test.ts'), `dist/test/${path.replace(/\.ts$/, '.js')}`]));
if (built.size < files.length) throw new Error('two test files have the same name; rename the new one');
const known = [...built.keys()].sort();
const [first, ...more] = process.argv.slice(2);
const all = first === '--all';
const presubmit = first === '--presubmit';
const named = first === undefined || all || presubmit ? more : [first, ...more];
for (const name of [...named, ...Object.keys(LONG), ...SMALL, ...TYPESCRIPT_KIT]) {
  if (!known.includes(name)) {
    console.error(`no test file "${name}"; there are: ${known.join(', ')}`);
    process.exit(2);
  }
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
if (all || presubmit) console.log(`${FAILURE_LOG} has the details of each failure as soon as it happens`);

const results = new Results();
const long = Object.keys(LONG);
const short = known.filter((name) => !long.includes(name));
const pathsOf = (names: readonly string[]): string[] => names.map((name) => built.get(name) ?? name);

/** Runs the short files after these long ones. Beside them, the small ones run in their shared workers. */
async function runWithShort(longFirst: readonly string[], env: NodeJS.ProcessEnv, into = results): Promise<void> {
  const shared = writeSharedWorkers(root, pathsOf(short.filter((name) => SMALL.includes(name))));
  const alone = pathsOf([...longFirst, ...short.filter((name) => !SMALL.includes(name))]);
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
async function runAll(): Promise<void> {
  rmSync(join(root, 'coverage'), { recursive: true, force: true });
  const preload = `--require ${JSON.stringify(join(root, 'test/tools/test-run/without-source-maps.cjs'))}`;
  await runWithShort(long.filter((name) => COUNTED.includes(name)), {
    ...process.env,
    NODE_V8_COVERAGE: join(root, 'coverage/tmp'),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`.trim(),
  });
  await Promise.all([reportCoverage(), runAva(root, pathsOf(long.filter((name) => !COUNTED.includes(name))), results)]);
}

const fewerCases = { ...process.env, CUTCHECK_FEWER_CASES: '1' };

/** Repeats the TypeScript kit's tests, and for `--all` the short files. Ava and adapters find `node` on the path. */
async function runOnSecondNode(): Promise<void> {
  const node = process.env['CUTCHECK_SECOND_NODE'] ?? '';
  if (node === '') {
    console.log(`the tests ran only on Node ${process.version}; CUTCHECK_SECOND_NODE adds another`);
    return;
  }
  const runtime = `Node ${execFileSync(node, ['--version'], { encoding: 'utf8' }).trim()}`;
  const PATH = `${dirname(node)}${delimiter}${process.env['PATH']}`;
  const repeated = new Results();
  if (all) await runWithShort(TYPESCRIPT_KIT.filter((name) => long.includes(name)), { ...fewerCases, PATH }, repeated);
  else await runAva(root, pathsOf(TYPESCRIPT_KIT), repeated, { env: { ...process.env, PATH } });
  console.log(`${repeated.passed} tests passed on ${runtime}`);
  results.passed += repeated.passed;
  results.skipped += repeated.skipped;
  results.failures.push(...repeated.failures.map((failure) => ({ ...failure, what: `${failure.what} (${runtime})` })));
  results.times.push(...repeated.times.map((time) => ({ ...time, name: `${time.name} (${runtime})` })));
}

let leftOut: readonly string[] = [];
if (all) {
  buildBookFor(root, known);
  await runAll();
  await runOnSecondNode();
} else if (presubmit) {
  buildBookFor(root, known);
  await runWithShort(Object.keys(PRESUBMIT), fewerCases);
  await runOnSecondNode();
  leftOut = Object.keys(FULL_ONLY);
} else if (named.length > 0) {
  buildBookFor(root, named);
  await runAva(root, pathsOf(named), results);
} else {
  buildBookFor(root, short);
  await runWithShort([], fewerCases);
  leftOut = long;
}
if (results.passed + results.failures.length === 0) results.failures.push({ what: 'no test ran' });

const times = results.timeLines();
writeFileSync(join(root, 'dist/test-times.txt'), `${times.join('\n')}\n`);
if (results.failures.length === 0) console.log(['most expensive files:', ...times.slice(0, 10)].join('\n'));
console.log(`property tests ran with CUTCHECK_SEED=${SEED}`);
const omission = `left out: ${leftOut.length} long test files, and most random cases; "npm run test:all" runs them`;
const summary = [...leftOut.length > 0 ? [omission] : [], ...results.summaryLines()].join('\n');
// CI repeats it after its other steps.
writeFileSync(join(root, 'dist/test-summary.txt'), `${summary}\n`);
console.log(summary);
process.exitCode = results.failures.length > 0 ? 1 : 0;
