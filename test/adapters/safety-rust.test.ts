/** The Rust kit of the profile `safety`, in a project from `cutcheck init`. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { playTranscript, transcript, type Recorder } from '../support/safety-transcript.js';
import { home, root, run } from './kits/tools.js';
import { binary, CRATES_IO, Project, withCargo } from './safety-rust/cargo.js';

const FIXTURES = join(root, 'test/adapters/safety-rust');
const project = new Project('rust');
const noteTopics = () => (project.report().case_notes ?? []).map(({ topic }) => topic);

withCargo('cargo test passes in a new project, and every property is tested', (t) => {
  const init = run('cutcheck', ['init', 'rust', project.folder, '--profile', 'safety']);
  t.is(init.status, 0, init.stderr);
  t.regex(project.read('.gitignore'), /^\/target\/$/m);
  const { status, stdout, stderr } = project.cargo(['test']);
  t.is(status, 0, `${stdout}${stderr}`);
  t.regex(stdout, /conformant: my-store, profile safety/);
  t.is(project.having('held').length, 6);
  t.false(noteTopics().includes('stale-plaintext'));
  t.deepEqual(project.sources(), [CRATES_IO]);
});

withCargo('cargo test fails without the command cutcheck', (t) => {
  const { status, stdout } = project.cargo(['test'], { CUTCHECK: join(home, 'missing') });
  t.is(status, 101);
  t.regex(stdout, /cannot start ".*missing" .* put the command cutcheck on the PATH/);
});

withCargo('a store written for the kit of 9314957, with threads and every optional part, passes', (t) => {
  mkdirSync(join(project.folder, 'src/bin'));
  for (const file of readdirSync(FIXTURES).filter((name) => name.endsWith('.rs'))) {
    copyFileSync(join(FIXTURES, file), join(project.folder, 'src/bin', file));
  }
  const built = project.cargo(['build', '--bins']);
  t.is(built.status, 0, built.stderr);
  t.notRegex(built.stderr, /warning/);
  const cases = ['snapshot/*', 'leader/stale*', 'rotation/concurrent', 'random/seed-[12]'];
  const { status, stdout, stderr } = project.suite(cases, [binary('full')]);
  t.is(status, 0, `${stdout}${stderr}`);
  t.true(project.report().summary.passed >= 10);
  t.is(project.report().summary.unsupported, 0);
});

for (const [fault, says, frame] of [
  ['write-panics', /panicked at src\/bin\/full\.rs:\d+:\d+: planted in a call/, /at .*full\.rs:90:/],
  ['thread-panics', /panicked at src\/bin\/full\.rs:\d+:\d+: planted in a thread/, /at .*full\.rs:42:/],
] as const) {
  withCargo(`the fault ${fault} is a halt, with its location and the store's frames`, (t) => {
    const { status, stdout } = project.suite(['leader/change'], [binary('full'), fault]);
    t.is(status, 1);
    t.deepEqual(project.having('violated'), ['no-halt']);
    const { got = '', stack = '' } = project.report().failures[0] ?? {};
    t.regex(got, says);
    const frames = stack.split('\n').filter((line) => /^\s*at /.test(line));
    t.regex(frames[0] ?? '', frame);
    for (const line of frames) t.regex(line, /src\/bin\/full\.rs:\d+:\d+\)$/);
    t.regex(stdout, frame);
  });
}

// A replay does not shrink, which is slow for this property.
withCargo('a store whose idle does not wait for its threads violates progress', (t) => {
  const scenario = { $schema: 'urn:cutcheck:schema:safety-scenario:1', title: 'x', steps: [{ on: 'n1', op: 'elect' }] };
  writeFileSync(join(home, 'elect.json'), JSON.stringify(scenario));
  const { status, stdout } = run('cutcheck', ['replay', 'elect.json', '--', binary('full'), 'no-idle']);
  t.is(status, 1);
  t.regex(stdout, /Violated "progress": .* no answer/);
});

for (const [kind, cases, failing, property] of [
  ['always', ['snapshot/own', 'random/seed-1'], 'leader/change', 'no-plaintext'],
  ['by-configuration', ['upgrade-{0,1}/{rolling,new-snapshot}'], 'upgrade-1/rolling', 'no-plaintext'],
  ['below-raft', ['keys/wrong-master-key', 'snapshot/own'], 'leader/change', 'no-plaintext'],
  ['upgrade', ['upgrade-0/{*-at-*,new-snapshot,old-timer}'], 'upgrade-0/cutover-at-a-new-leader', 'no-halt'],
  ['library', ['{batch,late-*,drop,forward}/{at-the-leader,installed,unapplied,write}'],
    'forward/unapplied', 'no-plaintext'],
] as const) {
  withCargo(`the store "${kind}" passes, and with its fault violates ${property}`, (t) => {
    const { status, stdout, stderr } = project.suite(cases, [binary('kinds'), kind]);
    t.is(status, 0, `${stdout}${stderr}`);
    t.true(project.having('held').includes(property));
    t.is(project.suite([failing], [binary('kinds'), kind, 'faulty']).status, 1);
    t.deepEqual(project.having('violated'), [property]);
  });
}

for (const kind of ['basic', 'library'] as const) {
  withCargo(`the kit reproduces the transcript of callbacks: ${kind}`, async (t) => {
    t.deepEqual(await playTranscript(kind, [binary('recorder'), kind]), transcript[kind]);
  });
}

const OPEN = { directory: home, kek: '00'.repeat(32) };
const IDLE = { pending: [], answers: [] };

/** The replies of n1 in a recorder. */
function repliesTo(kind: Recorder, requests: readonly (readonly [op: string, args?: object])[]): unknown[] {
  const input = requests.map(([op, args = {}], id) => `${JSON.stringify({ id, op, node: 'n1', args })}\n`).join('');
  const { stdout } = spawnSync(binary('recorder'), [kind], { input, encoding: 'utf8' });
  return stdout.trim().split('\n').map((line): unknown => JSON.parse(line));
}

withCargo('log.load replaces the log of a closed node, and log.read returns that of the store', (t) => {
  const [snapshot, loaded, appended] = ['4', '5', '6'].map((index) => ({ index, term: '2', data: 'ab' }));
  const replies = repliesTo('basic', [
    ['log.load', { snapshot, entries: [loaded] }], ['open', OPEN], ['log.read'], ['apply', { to: '5' }],
    ['append', { entries: [appended] }], ['log.read'], ['read', { keys: ['callbacks'] }], ['hello'],
  ]);
  t.like(replies, [
    { ok: IDLE }, { ok: { applied: '4' } }, { ok: { entries: [] } }, { ok: IDLE }, { ok: IDLE },
    { ok: { entries: [appended] } }, { ok: { values: ['open; restore(4); apply(5); onAppend(6)'] } },
    { ok: { safety: { loadsLog: true, syncs: true, ownSnapshot: false, digests: true } } },
  ]);
  t.deepEqual(repliesTo('library', [['open', OPEN], ['log.read']])[1], { id: 1, ok: IDLE });
});

withCargo('a store can tell a dropped proposal from other errors', (t) => {
  const replies = repliesTo('library', [
    ['open', OPEN], ['role', { is: 'leader', term: '1' }], ['cutover.begin', { call: 'c1' }], ['drop', { ticket: '1' }],
  ]);
  t.like(replies[3], { ok: { answers: [{ call: 'c1', error: 'proposal dropped, is_dropped: true' }] } });
});

withCargo('a bad request is a fault, and an operation of another profile is unsupported', (t) => {
  const replies = repliesTo('basic', [
    ['open', { ...OPEN, kek: '00' }], ['close'], ['vec'], ['open', { ...OPEN, generation: 0 }],
  ]);
  t.deepEqual(replies, [
    { id: 0, fault: { message: 'kek: expected 32 bytes in hex, got something else' } },
    { id: 1, fault: { message: 'node: expected one that is open, got "n1"' } },
    { id: 2, unsupported: { what: 'vec' } },
    { id: 3, fault: { message: 'generation: expected a position below 0, got 0' } },
  ]);
});

withCargo('without its check of the term, the example commits a stale write', (t) => {
  project.edit('src/store.rs', '!= term_at_start', '< term_at_start');
  t.is(project.cargo(['build', '--bin', 'my-store']).status, 0);
  t.is(project.suite(['leader/stale-write*'], [binary('my-store')]).status, 0);
  t.deepEqual(noteTopics(), ['stale-plaintext']);
});

withCargo('without its read barrier, the example fails cargo test with "no plaintext"', (t) => {
  project.edit('src/store.rs', 'self.raft.barrier().await?;', '');
  project.edit('tests/safety.rs', '&[]', '&["--run", "safety/leader/unapplied"]');
  rmSync(join(project.folder, 'src/bin'), { recursive: true });
  const { status, stdout, stderr } = project.cargo(['test', '--test', 'safety']);
  t.is(status, 101, stderr);
  t.regex(stdout, /Violated "no plaintext"/);
  t.deepEqual(project.having('violated'), ['no-plaintext']);
});

// The archive is the Rust template of that commit. Its files get the time of now, or cargo would keep the new kit.
withCargo('a project of 9314957 passes with its own copy of the kit', (t) => {
  const old = new Project('released');
  mkdirSync(old.folder);
  t.is(run('tar', ['-xmzf', join(FIXTURES, 'project-9314957.tar.gz')], old.folder).status, 0);
  old.edit('tests/safety.rs', '&[]', '&["--run", "safety/{snapshot/own,keys/*,random/seed-1}"]');
  const { status, stdout, stderr } = old.cargo(['test', '--test', 'safety']);
  t.is(status, 0, `${stdout}${stderr}`);
  t.is(old.having('held').length, 6);
  t.like(old.report().implementation?.safety, { snapshots: true, partitions: undefined });
});

withCargo('the project of 0c71452 passes with its own kit, and after an update of the kit', (t) => {
  t.is(run('tar', ['-xzmf', join(root, 'test/released/safety-0c71452.tar.gz'), '-C', home]).status, 0);
  const released = new Project('0c71452/safety/rust');
  const passes = (): void => {
    const built = released.cargo(['build']);
    t.is(built.status, 0, built.stderr);
    t.is(released.suite(['keys/*'], [binary('my-store')]).status, 0);
  };
  passes();
  writeFileSync(join(released.folder, 'cutcheck/src/lib.rs'), 'only an update makes this compile');
  t.is(run('cutcheck', ['init', '--update'], released.folder).status, 0);
  passes();
});
