/** Which crash states a run takes, which fsyncs it blames, and what a list of known failures makes of its sample. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { parseBaseline } from '../../conformance/driver/baseline-file.js';
import { comparedLines } from '../../conformance/driver/known-failures.js';
import { selectCases } from '../../conformance/safety/case-selection.js';
import { CRASH_CASES } from '../../conformance/safety/crash/coverage.js';
import type { Image } from '../../conformance/safety/crash/image.js';
import { File } from '../../conformance/safety/crash/inodes.js';
import { findMissingFsyncs, lossWords } from '../../conformance/safety/crash/missing-fsyncs.js';
import { Selection } from '../../conformance/safety/crash/selection.js';
import type { CrashState } from '../../conformance/safety/crash/state.js';
import type { Failure } from '../../conformance/safety/failures/failure.js';
import { KnownFailures } from '../../conformance/safety/failures/known-failures.js';
import { Violation } from '../../conformance/safety/oracle/properties.js';

/** Without digits, which the selection ignores. */
const names = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, at) => prefix + `${at}`.replace(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit))));

/** The indexes of the states that a budget of 100 reaches. Each state has its own shape. */
function taken(states: readonly Partial<CrashState>[]): number[] {
  const selection = new Selection(100);
  const common = { kind: 'process-crash', request: { operation: 'upgrade', number: 1 } };
  selection.add(states.map((state, at) => ({ ...common, shape: `${at}`, ...state }) as CrashState));
  return [...selection.take()].map(({ shape }) => Number(shape));
}
const repeated = (state: Partial<CrashState>, length: number) => Array.from({ length }, () => state);
const TABLES = names('the write to ', 200).flatMap((after) => repeated({ after }, 5));
const LEAK = { leak: { what: 'a value', isNameless: false } };

test('plaintext comes first, and then the states on both sides of a rare system call', (t) => {
  const [first, ...others] = taken([...TABLES, { after: 'rename(key.new, key)' }, { ...TABLES[0], ...LEAK }]);
  t.is(first, 1001);
  t.deepEqual(others.slice(0, 2).sort((one, other) => one - other), [999, 1000]);
});

test('files with random names leave room for a frequent system call', (t) => {
  const temporary = names('the creation of ', 500).map((after) => ({ after }));
  t.true(taken([...temporary, ...repeated({ after: 'the write to log' }, 500)]).some((at) => at >= 500));
});

test('a rare kind of power loss gets a turn, although its system call is frequent', (t) => {
  const losses = [...TABLES, ...repeated({ after: 'the write to log' }, 500)]
    .map((state) => ({ ...state, kind: 'power-loss' as const }));
  for (const loss of [{ kind: 'torn-append' }, { kind: 'power-loss', afterWriteback: true }] as const) {
    t.true(taken([...losses, { after: 'the write to log', ...loss }]).includes(losses.length));
  }
});

test('first starts get a tenth of the budget, and one place even if plaintext could fill it', (t) => {
  const firstStarts = (others: readonly Partial<CrashState>[]): number =>
    taken([...repeated({ isFirstStart: true }, 500), ...others]).filter((at) => at < 500).length;
  t.deepEqual([TABLES, repeated(LEAK, 500), []].map(firstStarts), [10, 1, 100]);
});

/** A power loss has taken all these files. Those in the directory `tables` had their data synced. */
async function blameOf(files: readonly string[], passes: (image: Image) => boolean): Promise<string> {
  const { content: empty } = new File();
  const whole = empty.written(0, Buffer.from('data'));
  const image: Image = new Map([['tables', null]]);
  const imageWith = (unsynced: typeof whole): Image =>
    new Map([...image, ...files.map((path) => [path, path.startsWith('tables/') ? whole : unsynced] as const)]);
  const state = {
    kind: 'power-loss', victim: 'n1', image, syncedData: imageWith(empty), live: { n1: imageWith(whole) },
    earlierChangeOf: () => undefined,
  } as unknown as CrashState;
  return lossWords(state, await findMissingFsyncs(state, async (synced) => passes(synced))).join('; ');
}
const needs = (files: readonly string[]) => (image: Image) => files.every((path) => image.has(path));

test('a directory is blamed once, and harmless files are not', async (t) => {
  const tables = names('tables/', 70);
  t.is(await blameOf([...names('README-', 150), ...tables], needs(tables)),
    'the directory of tables/g lacks an fsync, so tables/g is missing, and 69 more names there are affected');
  t.is(await blameOf([...tables, 'key'], needs(['key'])), 'the file key lacks an fsync, and is missing');
});

test('a search for fsyncs that was cut short says so, and blames none', async (t) => {
  const logs = names('log-', 70);
  const words = await blameOf(['README', ...logs], needs(logs));
  t.regex(words, /was cut short after 32 restarts$/);
  t.notRegex(words, /lacks an fsync/);
});

test('crash ids select states, and leave the played cases alone', (t) => {
  const ids = ['safety/own/install', 'safety/own/other'];
  const select = (run: string[], skip: string[] = []) => {
    const { selected, crashCases: { deselected } } = selectCases(ids, run, skip, true);
    return [...ids.filter((id) => selected.has(id)), ...[...CRASH_CASES.keys()].filter((id) => !deselected?.has(id))];
  };
  t.deepEqual(select(['safety/crash/upgrade/no-halt']), [...ids, 'safety/crash/upgrade']);
  t.deepEqual(select(['safety/own/other', 'safety/*/apply'], ['safety/power-loss']), [ids[1], 'safety/crash/apply']);
  t.deepEqual(select(['safety/*/install']), [ids[0], ...CRASH_CASES.keys()]);
  t.throws(() => select(['safety/crash/upgrad']), { message: /nearest: safety\/crash\/upgrade/ });
  t.throws(() => selectCases(ids, ['safety/crash/apply'], [], false), { message: /add --crash all/ });
});

test('an older list keeps what the sample has missed, and a failure that it lacks is marked', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-sample-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'list');
  const [missed, other, added] = ['start', 'apply', 'upgrade'].map((one) => `safety/crash/${one}/no-halt`);
  const lines = [missed, other].map((check) => `${check} answer\n#message ${check} no key\n`).join('');
  const listOf = (version: string): KnownFailures => {
    const text = `# Recorded with cutcheck ${version}\n${lines}`;
    writeFileSync(file, text);
    return new KnownFailures(parseBaseline(file, text, [missed!, other!, added!]));
  };
  const violation = new Violation('no-halt', 'no log');
  const failures = [other, added].map((check) => ({ check, violation, pattern: 'no log', script: {} }) as Failure);
  const tested = { checks: new Set<string>(), withShortValues: new Set<string>(), hasUncheckedShapes: true };
  const marks = (version: string, hasUncheckedShapes: boolean) =>
    comparedLines(listOf(version).compare(failures, { ...tested, hasUncheckedShapes }))
      .filter((line) => line.includes('the sample of crash states is new in cutcheck 0.15.0')).length;
  t.deepEqual([marks('0.14.0', true), marks('0.14.0', false), marks('0.15.0', true)], [2, 0, 0]);
  t.is(listOf('0.14.0').compare(failures, tested).untested, 1);
  listOf('0.14.0').record(failures, tested, '0.15.0');
  t.is(readFileSync(file, 'utf8').match(/^#message .* no key$/gm)?.length, 2);
});
