/**
 * Runs the tests and counts them: failures as they come, and as the last line the plain count `N passed, N failed` (`, N skipped` behind it when
 * something was not run). Before it stand the ten slowest files; dist/test-times.txt has all.
 *
 * Without arguments it runs what belongs before a commit, and counts what it leaves out (test/long.ts). With `--all` it runs everything; what belongs
 * before a commit then runs under c8 with some of the longer ones (COUNTED), and they have to hold the floor of coverage. With names of test files it runs those (`node dist/test/tools/test.js runner vectors`).
 * The list is made from the sources, so that the output of a deleted test is never run again.
 * Fails on a failed test, on a run that did not finish its plan, on coverage below the floor, and when no test ran at all.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { COUNTED, LONG } from '../long.js';
import { notCovered } from './covered.js';
import { Results, runAva } from './test-run/ava.js';
import { batchesOf, runJobs, type Job } from './test-run/pool.js';
import { useTmpfs } from './test-run/scratch.js';

const root = packageRoot();
const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.test.ts'));
/** The built test files by name. A name has no folder, and is unique. */
const built = new Map(files.map((path) => [basename(path, '.test.ts'), `dist/test/${path.replace(/\.ts$/, '.js')}`]));
if (built.size < files.length) throw new Error('two test files have the same name; rename the new one');
const known = [...built.keys()].sort();
const [first, ...more] = process.argv.slice(2);
const all = first === '--all';
const named = first === undefined || all ? more : [first, ...more];
for (const name of [...named, ...Object.keys(LONG)]) {
  if (!known.includes(name)) {
    console.error(`no test file "${name}"; there are: ${known.join(', ')}`);
    process.exit(2);
  }
}

// Node would read these certificates at each of its many starts, which takes a tenth of a second. Only downloads need them: that of TLC, here, and those of npm.
if (process.env['NODE_EXTRA_CA_CERTS'] !== undefined) {
  await findJar().catch(() => undefined);
  process.env['CUTCHECK_TEST_CERTS'] = process.env['NODE_EXTRA_CA_CERTS'];
  delete process.env['NODE_EXTRA_CA_CERTS'];
}

useTmpfs();
const preload = `--require ${JSON.stringify(join(root, 'test/tools/test-run/quick-start.cjs'))}`;
process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`.trim();

// Some tests read the book as it was built, and `npm ci` does not build it.
const readsBook = (name: string): boolean => /^(book|player)/.test(name);
const builtAt = (file: string): number => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (all || builtAt('dist/book/index.html') === 0 || (builtAt('dist/book/index.html') < builtAt('dist/.tsbuildinfo') && (named.length === 0 || named.some(readsBook)))) {
  execFileSync('npm', ['run', '--silent', 'book'], { cwd: root, stdio: 'inherit' });
}

const results = new Results();
const short = known.filter((name) => !Object.hasOwn(LONG, name));
const long = Object.keys(LONG);
const jobOf = (names: readonly string[], env = process.env): Job =>
  () => runAva(root, names.map((name) => built.get(name) ?? name), results, env);

/** Merges what the covered processes have written, and holds it against the floor. */
async function reportCoverage(): Promise<void> {
  const c8 = spawn(join(root, 'node_modules/.bin/c8'), ['report'], { cwd: root, stdio: 'inherit' });
  const [code] = await once(c8, 'exit') as [number | null];
  if (code !== 0) return results.fail(`c8 ended with exit code ${code}: is the coverage below its floor?`);
  for (const file of notCovered(root)) results.fail(`${file}: no test that counts for the coverage runs it`);
}

/** The covered files come first, so that their report is made while the others run. */
async function runAll(): Promise<void> {
  rmSync(join(root, 'coverage'), { recursive: true, force: true });
  const env = { ...process.env, NODE_V8_COVERAGE: join(root, 'coverage/tmp') };
  const covered = [...long.filter((name) => COUNTED.includes(name)).map((name) => [name]), ...batchesOf(short)];
  let left = covered.length;
  const coveredJob = (names: readonly string[]): Job => async () => {
    await jobOf(names, env)();
    left -= 1;
    if (left === 0) await reportCoverage();
  };
  const others = long.filter((name) => !COUNTED.includes(name));
  await runJobs([...covered.map(coveredJob), ...others.map((name) => jobOf([name]))]);
}

if (all) {
  await runAll();
} else if (named.length > 0) {
  await runJobs(named.map((name) => jobOf([name])));
} else {
  process.env['CUTCHECK_FEWER_CASES'] = '1';
  await runJobs(batchesOf(short).map((names) => jobOf(names)));
  console.log(`left out: ${long.length} long test files, and most random cases; "npm run test:all" runs them`);
}
if (results.passed + results.failed === 0) results.fail('no test ran');

const times = results.timeLines();
writeFileSync(join(root, 'dist/test-times.txt'), `${times.join('\n')}\n`);
console.log(`slowest files:\n${times.slice(0, 10).join('\n')}`);
const { passed, failed, skipped } = results;
console.log(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exit(failed > 0 ? 1 : 0);
