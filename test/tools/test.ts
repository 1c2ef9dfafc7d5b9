/**
 * Runs the tests and counts them: failures as they come, and as the last line the plain count `N passed, N failed` (`, N skipped` behind it when
 * something was not run).
 *
 * Without arguments it runs what belongs before a commit, and names what it leaves out (test/long.ts). With `--all` it runs everything; what belongs
 * before a commit then runs under c8 with some of the longer ones (COUNTED), and they have to hold the floor of coverage. With names of test files it runs those (`node dist/test/tools/test.js runner vectors`).
 * The list is made from the sources, so that the output of a deleted test is never run again.
 * Fails on a failed test, on a run that did not finish its plan, on coverage below the floor, and when no test ran at all.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { packageRoot } from '../../spec/common/package-root.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { COUNTED, LONG } from '../long.js';
import { notCovered } from './covered.js';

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

const count = { passed: 0, failed: 0, skipped: 0 };
const fail = (why: string): void => {
  console.log(why);
  count.failed += 1;
};

/** Runs test files, and counts. */
async function run(names: readonly string[], covered = false): Promise<void> {
  const bin = (name: string): string => join(root, 'node_modules', '.bin', name);
  const [command = '', ...args] = [...covered ? [bin('c8')] : [], bin('ava'), '--tap', ...names.map((name) => built.get(name) ?? name)];
  const ava = spawn(command, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = new Promise<number>((resolve) => { ava.once('exit', (code) => resolve(code ?? 1)); });
  const before = { ...count };
  let [planned, inFailure] = [-1, false];
  for await (const line of createInterface({ input: ava.stdout })) {
    // Behind the plan come ava's own counts, and then the coverage.
    if (planned >= 0) {
      if (line !== '' && !line.startsWith('# ')) console.log(line);
      continue;
    }
    if (line.startsWith('not ok ')) count.failed += 1;
    else if (line.startsWith('ok ')) count[line.includes('# SKIP') ? 'skipped' : 'passed'] += 1;
    if (line.startsWith('1..')) planned = Number(line.slice(3));
    // A failure is shown whole, down to the end of its YAML block, and what was not run for it; of the rest what was skipped and what was said, and on a terminal all.
    if (line.startsWith('not ok ')) inFailure = true;
    else if (/^(ok |1\.\.)/.test(line)) inFailure = false;
    if (inFailure || line.includes('# SKIP') || line.startsWith('#   ') || line.includes(' remaining in ') || (process.stdout.isTTY && line.startsWith('ok '))) console.log(line);
  }
  const code = await exit;
  const seen = count.passed + count.failed + count.skipped - before.passed - before.failed - before.skipped;
  // Where a hook fails, the tests of its file do not run.
  if (planned < 0 || (planned !== seen && count.failed === before.failed)) fail(`the run was cut short: ${planned < 0 ? 'no plan line' : `${planned} tests planned`}, ${seen} seen`);
  if (code !== 0 && count.failed === before.failed) fail(`all tests passed, and yet the run ended with exit code ${code}${covered ? ': is the coverage below its floor?' : ''}`);
}

// Node would read these certificates at each of its many starts, which takes a tenth of a second. Only downloads need them: that of TLC, here, and those of npm.
if (process.env['NODE_EXTRA_CA_CERTS'] !== undefined) {
  await findJar().catch(() => undefined);
  process.env['CUTCHECK_TEST_CERTS'] = process.env['NODE_EXTRA_CA_CERTS'];
  delete process.env['NODE_EXTRA_CA_CERTS'];
}

// Some tests read the book as it was built, and `npm ci` does not build it.
const readsBook = (name: string): boolean => /^(book|player)/.test(name);
const builtAt = (file: string): number => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (all || builtAt('dist/book/index.html') === 0 || (builtAt('dist/book/index.html') < builtAt('dist/.tsbuildinfo') && (named.length === 0 || named.some(readsBook)))) {
  execFileSync('npm', ['run', '--silent', 'book'], { cwd: root, stdio: 'inherit' });
}

const before = known.filter((name) => !Object.hasOwn(LONG, name));
const long = Object.keys(LONG);
if (named.length === 0 && !all) process.env['CUTCHECK_FEWER_CASES'] = '1';
if (named.length > 0) await run(named);
else await run(all ? [...long.filter((name) => COUNTED.includes(name)), ...before] : before, all);
if (all) {
  for (const file of notCovered(root)) fail(`${file}: no test that counts for the coverage runs it`);
  await run(long.filter((name) => !COUNTED.includes(name)));
} else if (named.length === 0) {
  console.log(`left out, and run by "npm run test:all":\n  ${'four fifths'.padEnd(18)} of the random cases of most properties\n${Object.entries(LONG).map(([name, shows]) => `  ${name.padEnd(18)} ${shows}`).join('\n')}`);
}
if (count.passed + count.failed === 0) fail('no test ran');
console.log(`${count.passed} passed, ${count.failed} failed${count.skipped > 0 ? `, ${count.skipped} skipped` : ''}`);
process.exit(count.failed > 0 ? 1 : 0);
