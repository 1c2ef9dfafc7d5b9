/** The verdict of the profile `safety` says what a run has tested, and no more. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite, type NodeAdapter } from '../../conformance/index.js';
import { withoutIds } from '../../conformance/safety/oracle/properties.js';
import { RaftInvariants, type Node } from '../../conformance/safety/cluster/raft.js';
import { safetyScenarios } from '../../conformance/safety/suite/scenarios.js';
import { byLock, byTag } from '../support/safety-designs.js';
import { gapsOf, outcomeOf, runCases, runMost, unreachedIn } from '../support/safety-run.js';
import { ENCODINGS, withTimers, type Traits } from '../support/safety-timers.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-verdict-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

test.serial('on a correct store every fixed scenario reaches its state, and the report counts it', async (t) => {
  const report = await runMost(withTimers());
  t.deepEqual([outcomeOf(report), unreachedIn(report), report.summary.unsupported], ['conformant', [], 0]);
  t.true([...safetyScenarios().values()].every(({ reaches }) => reaches.length > 0));
  const { cutovers, rotations, snapshots_taken, snapshots_installed, timer_entries, bytes_searched } = report.counts!;
  for (const count of [cutovers, rotations, snapshots_taken, snapshots_installed, timer_entries]) t.true(count > 10);
  t.true(Object.values(bytes_searched).every((bytes) => bytes > 0));
  t.notRegex(gapsOf(report), /^(compaction|snapshot installs|key rotation|entries from timers|the state of)/m);
  const { counts } = await runCases(withTimers(), 'rotation/missed');
  t.like(counts, { cutovers: 1, rotations: 2, snapshots_taken: 1, snapshots_installed: 1, timer_entries: 0 });
});

test.serial('what is declared and never happens is not tested', async (t) => {
  const report = await runCases(withTimers({ bug: 'never takes a snapshot' }), 'snapshot/own', 'cutover/no-faults');
  t.is(outcomeOf(report), 'conformant');
  t.regex(gapsOf(report), /^compaction and snapshot installs: no snapshot was taken$/m);
  t.regex(gapsOf(report), /^key rotation: none was acknowledged\nentries from timers: no timer proposed one$/m);
  t.regex(gapsOf(report), /^plaintext in snapshots: the store wrote none$[^]*^the state of 1 scenario/m);
  t.deepEqual(unreachedIn(report), ['safety/snapshot/own: n2 takes a snapshot']);
  t.regex(gapsOf(await runCases(withTimers(), 'snapshot/own')), /^snapshot installs: none happened$/m);
  for (const miss of ['upgrades', 'mixed versions', 'master key rotation', 'backups', 'failed first starts',
    'a second process', 'long histories', 'crashes inside a call', 'empty disk', 'membership']) {
    t.true(gapsOf(report).includes(miss), miss);
  }
});

test.serial('the scenarios around the cutover are played at each proposal of its call, up to four', async (t) => {
  const three = await runCases(withTimers({ preparations: 2 }), 'proposal-*/{proposed,committed}/*');
  t.deepEqual([outcomeOf(three), unreachedIn(three), three.summary.passed], ['conformant', [], 48]);
  const bug = 'stays closed after a cutover times out';
  const { cases } = await runCases(withTimers({ preparations: 2, bug }), '**/appended/sitting-leader');
  t.like(cases.find(({ id }) => id === 'safety/proposal-3/appended/sitting-leader'), { verdict: 'failed' });
  t.like(cases.find(({ id }) => id === 'safety/proposal-4/appended/sitting-leader'), { verdict: 'unsupported' });
  t.notRegex(gapsOf(three), /proposals of the cutover call/);
  t.regex(gapsOf(await runCases(withTimers({ preparations: 4 }), 'cutover/no-faults')), /after the first 4 proposals/);
});

const FAULTY: [Traits, string, RegExp][] = [
  [{ bug: 'never rotates' }, 'rotation/no-faults', /^progress: .* no rotation in 60 s: not implemented$/],
  [{ bug: 'stays closed after a cutover times out' }, 'proposed/sitting-leader', /^progress: .* the gate is closed$/],
  [{ bug: 'stays closed after a write times out' }, 'sitting-leader/write-appended', /^progress: /],
  [{ bug: 'stays closed after a rotation times out' }, 'sitting-leader/rotate-proposed', /^progress: /],
  [{ bug: 'takes a version before it has caught up' }, 'overwrite/plaintext-unapplied', /^no-lost-write: /],
  [{ bug: 'takes a version before it has caught up' }, 'overwrite/encrypted-new-timer', /^no-lost-write: /],
  [{ bug: 'timer of a new leader does not wait' }, 'replicated/election-timer', /^no-halt: .* a plaintext round$/],
  [{ bug: 'retires a key that values need' }, 'retirement/values', /^no-halt: .* is missing$/],
  [{ bug: 'keeps a flag from an earlier term' }, 'leader/returns', /^no-plaintext: entry \d+ of n1/],
  [{ bug: 'binds the directory before it checks the key' }, 'keys/right-master-key-again', /^no-halt: n2 .* its start/],
  [{ leaseMs: 61_000 }, 'restart/follower', /^progress: .* the old lease has not expired$/],
  ...(['entry', 'snapshot', 'file'] as const).flatMap((place): [Traits, string, RegExp][] => [
    [{ leak: { in: place, as: 'text', characters: 16, from: 3_001 } }, 'write/long', /^no-plaintext: .* part of the/],
    [{ leak: { in: place, as: 'hex' } }, 'keys/unwrapped', new RegExp(`^no-plaintext: (the )?${place} .* data key`)],
  ]),
  ...(['linked file', 'linked directory', 'sparse file', 'preallocated file', 'file with a hole']).map((
    habit,
  ): [Traits, string, RegExp] =>
    [{ habit, leak: { in: 'file', as: 'text', characters: 16 } }, 'restart/all', /^no-plaintext: the file .*journal/]),
  ...(['text', 'base64 after a name', 'list of bytes', 'hex in base64'] as const).map((as): [Traits, string, RegExp] =>
    [{ leak: { in: 'entry', as } }, 'keys/unwrapped', /^no-plaintext: .* data key/]),
  ...(['aes-128-ctr', 'aes-256-cbc'] as const).map((cipher): [Traits, string, RegExp] =>
    [{ cipher, leak: { in: 'entry', as: 'base64' } }, 'keys/unwrapped', /^no-plaintext: .* data key/]),
];

for (const [traits, id, failure] of FAULTY) {
  test.serial(`a faulty store fails ${id}: ${JSON.stringify(traits)}`, async (t) => {
    t.regex(outcomeOf(await runCases(withTimers(traits), id)), failure);
  });
}

test.serial('16 characters of a value are found in every encoding, and 15 are no leak', async (t) => {
  for (const [from, as] of (Object.keys(ENCODINGS) as (keyof typeof ENCODINGS)[]).slice(0, -1).entries()) {
    const { failures } =
      await runCases(withTimers({ leak: { in: 'entry', as, characters: 16, from } }), 'leader/change');
    t.is(failures[0]?.property, 'no-plaintext', as);
  }
  const fewer = withTimers({ leak: { in: 'entry', as: 'text', characters: 15 } });
  t.is(outcomeOf(await runCases(fewer, 'leader/change')), 'conformant');
});

const CORRECT: [Traits, ...string[]][] = [
  [{ habit: 'rotates once' }, 'rotation/{no-faults,old-keys}'],
  [{ habit: 'keeps its locks after a refused start' }, 'keys/right-*'],
  [{ habit: 'has a key file' }, 'keys/unwrapped'],
  [{ habit: 'pads with U' }, 'keys/unwrapped'],
  [{ habit: 'idle links' }, 'restart/all'],
  [{ habit: 'sparse file' }, 'restart/all', 'keys/{right-master-key-again,unwrapped}'],
  [{ cipher: 'aes-256-cbc', entryPadding: 20_000 }, 'keys/unwrapped'],
];

for (const [traits, ...patterns] of CORRECT) {
  test.serial(`a correct store passes: ${JSON.stringify(traits)}`, async (t) => {
    const report = await runCases(withTimers(traits), ...patterns);
    t.deepEqual([outcomeOf(report), report.summary.passed],
      ['conformant', report.summary.total - report.summary.deselected]);
    t.notRegex(gapsOf(report), /symbolic link/);
  });
}

test.serial('a patient client waits a minute for a lease, and any other tries five times', async (t) => {
  const blocking = { leaseMs: 45_000, habit: 'blocks during the lease' };
  for (const traits of [{ leaseMs: 5_000 }, { leaseMs: 60_000 }, blocking]) {
    const report = await runCases(withTimers(traits), 'restart/follower');
    t.deepEqual([outcomeOf(report), unreachedIn(report)], ['conformant', []]);
    t.is(report.counts?.longest_wait_ms, traits.leaseMs);
    t.notRegex(report.headline, /no plaintext/);
  }
  const steps = [{ on: 'n1', op: 'elect' }, { on: 'n1', op: 'write', retry: true }];
  writeFileSync(join(home, 'a.json'),
    JSON.stringify({ $schema: 'urn:cutcheck:schema:safety-scenario:1', title: '', steps }));
  const { counts } = await runSuite({ adapter: withTimers({ leaseMs: 9_000 }), scenarios: home, run: ['extra/a'] });
  t.is(counts?.writes, 4, 'only the four writes of the recovery');
});

test.serial('a place or a file without a positive control is not tested', async (t) => {
  const gaps = async (traits: Traits) => gapsOf(await runCases(withTimers(traits), 'timer/rounds'));
  t.notRegex(await gaps({ habit: 'encrypted checkpoint' }), /plaintext in files/);
  t.regex(await gaps({ habit: 'compressed checkpoint' }), /^plaintext in files: a write from before the cutover/m);
  t.regex(await gaps({ habit: 'link to elsewhere' }), /^plaintext in files behind the symbolic link elsewhere:/m);

  // A log that the control can read must not vouch for the checkpoint beside it.
  const compressing = withTimers({ habit: 'compressed checkpoint' });
  const withLog: NodeAdapter = {
    ...compressing,
    async open(context) {
      const onAppend = ([entry]: readonly { data: Uint8Array }[]) =>
        writeFileSync(join(context.directory, 'log'), entry!.data);
      const node = await compressing.open(context);
      return { ...node, onAppend, apply: (index, data) => data.length === 0 ? undefined : node.apply(index, data) };
    },
  };
  t.regex(gapsOf(await runCases(withLog, 'timer/rounds')), /^plaintext in files named checkpoint:/m);
});

/** The correct design, which throws at each write of the cutover's term or later that `fails` names. */
const throwing = (fails: (id: string, index: number) => string | null): NodeAdapter => ({
  ...byTag(),
  async open(context) {
    const node = await byTag().open(context);
    return {
      ...node,
      apply(index, data) {
        const message = data[0] === 1 ? fails(context.id, index) : null;
        if (message !== null) throw new Error(message);
        return node.apply(index, data);
      },
    };
  },
});

test.serial('failures are grouped by their message, and shrinking keeps it', async (t) => {
  const adapter =
    throwing((id, index) => `${index > 5 ? 'late' : 'early'} entry ${index} at ${id}: ${crypto.randomUUID()}`);
  const { failures, headline } = await runCases(adapter, 'appended/*');
  const shrunk = failures.filter(({ steps }) => steps.length > 0);
  t.deepEqual(shrunk.map(({ got }) => /late|early/.exec(got)?.[0]).sort(), ['early', 'late']);
  t.true(failures.length > 5 && failures.every((one) => shrunk.includes(one) !== (one.same_as !== undefined)));
  t.notRegex(headline, /deterministic/);
  t.is(withoutIds('key 0x1f, 3fa9c1, aGVsbG8gd29ybGQxMjM0NQ== of n2 failed after 1.5 s'),
    'key #, #, # of n# failed after # s');

  // This store quotes ciphertext, which differs each time.
  const quoting = await runCases(byLock('flag-survives-the-term'), '{proposed,appended}/rollback');
  t.is(quoting.failures.length, 2);
  t.true(quoting.failures.every(({ repeats }) => repeats === undefined));

  const letters = await runCases(throwing((_, index) => 'z'.repeat(index)), 'random/*');
  t.true(letters.failures.filter(({ steps }) => steps.length > 0).length <= 20);
});

test.serial('a failure repeats although random bytes change how its message begins', async (t) => {
  let [isArmed, plays] = [false, 0];
  const adapter = throwing(() => {
    if (!isArmed) return null;
    plays += 1;
    return `unexpected ${plays <= 4 ? 'token' : 'number'} ${'z'.repeat(plays)}`;
  });
  const { headline, failures } =
    await runSuite({ adapter, run: ['safety/leader/change'], slow: 10, onProgress() { isArmed = true; } });
  t.deepEqual(failures.map(({ repeats }) => repeats), [undefined]);
  t.notRegex(headline, /deterministic/);
});

test.serial('a failure that does not repeat is called so, and keeps its steps', async (t) => {
  let [isArmed, times] = [false, 0];
  const adapter = throwing(() => isArmed && times++ === 0 ? 'once' : null);
  const { headline, notes, failures } =
    await runSuite({ adapter, run: ['safety/leader/change'], onProgress() { isArmed = true; } });
  t.regex(headline, /violated: no halt; not deterministic$/);
  t.regex(notes.join(), /not deterministic under the suite: 1 failure did not repeat/);
  t.like(failures[0], { repeats: false, got: 'n2 halts at entry 5: once' });
  t.is(failures[0]?.steps.length, 5);
});

test('the model of Raft asserts its invariants', (t) => {
  const [first, second, other] = [1, 2, 1].map((term) => ({ term, data: Buffer.alloc(0) }));
  const check = (...states: (Partial<Node> & { leads?: boolean })[][]) => () => {
    const invariants = new RaftInvariants();
    for (const state of states) {
      const nodes =
        [0, 1, 2].map((at) => ({ id: `n${at + 1}`, log: [], term: 2, commit: 0, applied: 0, ...state[at] }));
      invariants.check(nodes.map((node) => Object.assign(node, { leader: node.leads ? node : null })) as Node[]);
    }
  };
  const committed = [{ log: [first!], commit: 1 }, { log: [first!] }];
  t.notThrows(check(committed));
  for (const [invariant, broken] of Object.entries({
    'Election Safety': check([{ leads: true }, { leads: true }]),
    'Log Matching': check([{ log: [first!] }, { log: [other!] }]),
    'Leader Completeness': check([...committed, { leads: true }]),
    'State Machine Safety': check(committed, [{ log: [second!], commit: 1 }, { log: [second!] }]),
    'the quorum of a commit': check([{ log: [first!], commit: 1 }]),
    'the order of indexes': check([{ log: [first!], applied: 1 }]),
    'the order of terms': check([{ log: [second!], term: 1 }]),
  })) t.throws(broken, { message: new RegExp(invariant) });
});
