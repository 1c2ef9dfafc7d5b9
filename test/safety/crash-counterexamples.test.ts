/** A counterexample with a crash keeps its bug and says what it shows, and a list of known failures hides none. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { parseBaseline } from '../../conformance/driver/baseline-file.js';
import { selectCases } from '../../conformance/safety/case-selection.js';
import type { Played, Script } from '../../conformance/safety/cases/play.js';
import { Disk } from '../../conformance/safety/crash/disk.js';
import { File } from '../../conformance/safety/crash/inodes.js';
import { Counterexamples } from '../../conformance/safety/failures/counterexamples.js';
import { KnownFailures } from '../../conformance/safety/failures/known-failures.js';
import { ScenarioFiles } from '../../conformance/safety/failures/scenario-files.js';
import { Violation } from '../../conformance/safety/oracle/properties.js';
import { runSafety } from '../../conformance/safety/run.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import { withStrace } from '../support/strace.js';
import { checkStates, withPlayer } from './crash-states/check.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-crash-counterexamples-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const served = (...args: string[]): string[] =>
  [process.execPath, join(packageRoot(), 'dist/test/safety/crash-states/serve.js'), ...args];
const WRITES: Script = { title: 'Two writes', steps: stepsOf('n1 elect, n1 write!, n1 write!') };

/** A segment is prepared and synced, renamed into place, written to, and synced again. */
function nameAfter(prepare: 'written' | 'sparse', offset: number, sync: (disk: Disk, file: File) => void): string {
  const [disk, file] = [new Disk(), new File()];
  const naming = (name: string, inode: File | null) => ({ directory: disk.root, name, inode });
  disk.changeNames(naming('next.tmp', file));
  if (prepare === 'written') disk.write(file, 0, Buffer.alloc(8_192));
  else disk.resize(file, 8_192);
  disk.beginSync(file, true)();
  disk.changeNames(naming('next.tmp', null), naming('2.wal', file));
  disk.write(file, offset, Buffer.from('entry'));
  sync(disk, file);
  return [...disk.image('power-loss').keys()].join();
}

test('a sync of data alone saves a rename only together with a new size or new blocks', (t) => {
  const fdatasync = (disk: Disk, file: File) => disk.beginSync(file, true)();
  const withDsync = (disk: Disk, file: File) => disk.syncRange(file, 0, 8_200);
  for (const sync of [fdatasync, withDsync]) {
    t.is(nameAfter('written', 0, sync), 'next.tmp');
    t.is(nameAfter('written', 8_192, sync), '2.wal');
    t.is(nameAfter('sparse', 0, sync), '2.wal');
  }
  t.is(nameAfter('written', 0, (disk, file) => disk.beginSync(file)()), '2.wal');
  t.is(nameAfter('written', 0, (disk, file) => disk.syncRange(file, 0, 5, false)), '2.wal');
});

withStrace('a log that relies on fdatasync for a rename loses an entry, and one with fsync does not', async (t) => {
  const { failures } = await checkStates(served('segments', 'fdatasync'), [WRITES], { states: 30 });
  t.regex(failures.join(), /The directory of \d+\.wal lacks an fsync.* has lost entry/);
  t.deepEqual((await checkStates(served('segments', 'fsync'), [WRITES], { states: 12 })).failures, []);
});

withStrace('a deselected crash case gets no state, and a skipped one fails through no power loss', async (t) => {
  const skipping = (pattern: string, command: string[]) =>
    checkStates(command, [WRITES], { states: 12, ...selectCases([], [], [pattern], true).crashCases });
  const unsynced = await skipping('safety/power-loss', served('stateFile', 'no-fsync'));
  t.deepEqual([unsynced.counts.checked, unsynced.failures], [12, []]);
  const { failures } = await skipping('safety/crash', served('withChores', 'vote'));
  t.notRegex(failures.join(), /safety\/crash\//);
});

withStrace('a torn first start is not excused once the node has started again', async (t) => {
  const { failures } = await checkStates(served('withChores', 'identity'), [WRITES], { states: 30 });
  t.regex(failures.join(), /while it starts.* All nodes restart, and n\d later refuses its next start.* no identity/);
  t.deepEqual((await checkStates(served('withChores', 'identity repairs'), [WRITES], { states: 20 })).failures, []);
});

withStrace('after a refused start, the counterexample says whether a second one succeeds', async (t) => {
  const told = async (chores: string) =>
    (await checkStates(served('withChores', chores), [WRITES], { states: 30 })).failures.join();
  t.regex(await told('vote'), /then refuses to start\. A second start fails too\./);
  t.regex(await told('vote cleans-up'), /then refuses to start\. A second start succeeds, and the store recovers\./);
});

withStrace('no fsync is blamed if the synced state violates another property', async (t) => {
  await withPlayer(served('stateFile', 'no-fsync'), async (player) => {
    const { states } = await player.recorder.record(WRITES, true);
    const state = states.findLast(({ kind, image }) => kind === 'names-kept' && image.get('state')?.size === 0)!;
    const failed = { violation: new Violation('no-halt', 'n1 halts'), hidesLog: false, isHarmless: false, excused: [] };
    t.deepEqual((await player.diagnose(state, failed)).cure, ['state']);
    player.restart = async () => ({ ...failed, violation: new Violation('no-lost-write', 'n1 lacks a write') });
    t.is((await player.diagnose(state, failed)).cure, null);
  });
});

withStrace('neither a known leak nor four known messages hide a crash bug', async (t) => {
  const [leak, halt] = ['safety/leak/no-plaintext', 'safety/crash/apply/no-halt'];
  const files = ['manifest', 'index', 'vote', 'members', 'keyring'];
  const text = [
    `${leak} answer`, `#message ${leak} the file copy of n# has the value of k# in plaintext`, `${halt} answer`,
    ...files.map((file) => `#message ${halt} n# halts at its start: the ${file} is empty`),
  ].join('\n');
  const steps = stepsOf('n1 elect, n1 write!, n1 cutover!, n1 write!, n1 compact');
  const { failures } = await runSafety({
    target: served('withChores', `leaks ${files.join(' ')}`), jobs: 1, slow: 10, crashStates: { states: 40 },
    cases: new Map([['safety/leak', { title: '', steps }]]),
    baseline: new KnownFailures(parseBaseline('list', text, [leak, halt])),
  });
  t.deepEqual(failures.map(({ check, known }) => known && check), [leak, ...files.map(() => halt)]);
});

test('shrinking keeps the crash, and saves a bug that needs none beside it', async (t) => {
  const crash = { on: 'n1', kind: 'process-crash', during: 'start' } as const;
  let plays = 0;
  // With a write, a crash tears a file and the error quotes it. Without one, the plain restart fails.
  const play = async ({ steps, title }: Script): Promise<Played> => {
    const has = (op: string) => steps.some((step) => step.op === op);
    plays += 1;
    const detail = has('write') ? `bad byte ${'x'.repeat(plays)}` : 'the stream is missing';
    const violation = has('restart') ? new Violation('no-halt', 'n1 halts at its start', { detail }) : null;
    const scenario = { title, steps, ...(has('write') || !has('restart')) && { crash } };
    const sentences = steps.map(({ op }) => op);
    return { violation, got: violation?.message, scenario, sentences, leaks: [], recovery: [] } as never;
  };
  const script = { title: '', steps: stepsOf('n1 elect, n1 write, n1 sync, n1 restart') };
  const played = await play(script);
  const violation = played.violation!;
  const counterexamples = new Counterexamples(new ScenarioFiles({ out: home }), {});
  await counterexamples.add({
    id: 'safety/crash/start', check: '', order: 0, script, played, violation, pattern: violation.pattern,
    isKnown: false, repeats: null,
  }, { play });
  await counterexamples.shrink([{ play }]);

  const { got, scenario, without_crash: other } = counterexamples.describe()[0]!.failure;
  const saved = (file = '') => JSON.parse(readFileSync(file, 'utf8'));
  t.regex(got, /bad byte/);
  t.like(saved(scenario), { crash, steps: stepsOf('n1 write, n1 restart') });
  t.like(other, { got: 'n1 halts at its start: the stream is missing', steps: ['restart'] });
  t.is(saved(other?.scenario).crash, undefined);
});
