/** The profile `safety` passes correct stores of any design, and fails faulty ones with the right property. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { runSuite, type NodeAdapter, type Raft } from '../../conformance/index.js';
import { Kit } from '../../conformance/adapters/safety/kit.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withDigests } from '../support/safety-digests.js';
import { BUGS, byIndex, byLock, byTag } from '../support/safety-designs.js';
import { byKeyring, KEYRING_BUGS } from '../support/safety-keyring.js';
import { runCases } from '../support/safety-run.js';
import { withTrait } from '../support/safety-traits.js';

const FEW = { run: ['safety/{cutover,leader,restart,snapshot,keys}/*', 'safety/random/seed-{1,2,3}'] };

for (const adapter of [byIndex(), byTag(), byLock()]) {
  test.serial(`a default run passes the design ${adapter.name}`, async (t) => {
    const { headline, failures, properties } = await runSuite({ adapter });
    t.deepEqual(failures, []);
    const withoutNotes = headline.replace(/; \d+ notes?[^;]*/, '');
    t.is(withoutNotes, `conformant: ${adapter.name}, profile safety, 109 scenarios and 100 schedules`);
    t.true(properties.every(({ verdict }) => verdict === 'held'));
  });
}

/** By the name of a store, a fixed scenario that finds its bug, and the property that it violates there. */
const FOUND: Record<string, [string, string]> = {
  'by index greater-or-equal': ['cutover/no-faults', 'no-halt'],
  'by index switch-only-on-the-caller': ['cutover/no-faults', 'no-plaintext'],
  'by index switch-not-restored': ['cutover/no-faults', 'no-plaintext'],
  'by index new-leader-does-not-wait': ['appended/re-election', 'no-halt'],
  'by index no-drain': ['cutover/overtakes-a-write', 'no-halt'],
  'by index gate-opens-on-timeout': ['proposed/timeout', 'no-halt'],
  'by index second-cutover-entry': ['proposed/second-call', 'no-halt'],
  'by index snapshot-without-cutover': ['snapshot/across-the-cutover', 'no-plaintext'],
  'by index snapshot-leaves-the-switch-off': ['snapshot/across-the-cutover', 'no-plaintext'],
  'by index skips-undecryptable': ['keys/bit-flip', 'integrity'],
  'by index plaintext-state-file': ['cutover/no-faults', 'no-plaintext'],
  'by index plaintext-snapshot': ['snapshot/across-the-cutover', 'no-plaintext'],
  'by tag new-leader-does-not-wait': ['leader/unapplied', 'no-plaintext'],
  'by tag acknowledges-early': ['write/same-index', 'no-lost-write'],
  'by tag snapshot-without-the-flag': ['snapshot/across-the-cutover', 'no-plaintext'],
  'by lock lock-released-early': ['cutover/overtakes-a-write', 'no-halt'],
  'by lock flag-survives-the-term': ['proposed/rollback', 'no-halt'],
  'by lock waiter-survives-the-term': ['leader/unapplied', 'no-plaintext'],
  'by keyring second-restart-forgets': ['restart/after-a-timer', 'no-plaintext'],
  'by keyring data-key-not-wrapped': ['keys/wrong-master-key', 'no-plaintext'],
  'by keyring nonce-is-the-index': ['write/same-index', 'no-plaintext'],
  'by keyring nonce-without-the-node': ['appended/second-call', 'no-plaintext'],
  'by keyring key-ids-collide': ['rotation/concurrent', 'no-halt'],
  'by keyring second-cutover-replaces-the-key': ['appended/second-call', 'no-halt'],
  'by keyring key-used-before-commit': ['rotation/rollback', 'no-halt'],
  'by keyring timeout-is-logged': ['write/concurrent', 'no-plaintext'],
  'by keyring long-value-in-plaintext': ['keys/bit-flip', 'no-plaintext'],
  'by keyring batch-in-plaintext': ['write/concurrent', 'no-plaintext'],
  'by keyring update-in-plaintext': ['write/overwrite', 'no-plaintext'],
  'by keyring plaintext-value-wins': ['write/overwrite', 'no-lost-write'],
  'by keyring third-key-evicts-the-first': ['rotation/old-keys', 'no-halt'],
  'by keyring snapshot-with-the-active-key': ['rotation/missed', 'no-halt'],
  'by keyring relayed-snapshot-forgets': ['snapshot/relayed', 'no-plaintext'],
  'by keyring restore-keeps-old-values': ['snapshot/overwritten', 'no-divergence'],
};

test.serial('the fixed scenarios find each planted bug, and shrink it to a few steps', async (t) => {
  t.is(BUGS.length, 18);
  for (const adapter of [...BUGS, ...KEYRING_BUGS]) {
    const [id, property] = FOUND[adapter.name]!;
    const { verdict, failures: [failure] } = await runCases(adapter, id);
    t.deepEqual([verdict, failure?.property], ['nonconformant', property], adapter.name);
    const most = BUGS.includes(adapter) ? 9 : 14;
    t.true(failure !== undefined && failure.steps.length > 0 && failure.steps.length <= most, adapter.name);
  }
});

test.serial('a design with data keys passes, and the cases of 9314957 ask of it what they did there', async (t) => {
  const { adapter, onProgress, digests } = withDigests(byKeyring());
  const { failures, summary } = await runSuite({ adapter, onProgress });
  t.deepEqual([failures, summary.passed], [[], summary.total]);
  const released = JSON.parse(readFileSync(join(packageRoot(), 'test/safety/safety-cases-9314957.json'), 'utf8'));
  t.is(Object.keys(released).length, 175);
  t.like(digests(), released);
});

test.serial('random schedules find a bug by themselves, and the same one each time', async (t) => {
  const run = () => runSuite({ adapter: byIndex('no-drain'), failFast: true, run: ['safety/random/*'] });
  const [first, second] = [await run(), await run()];
  t.is(first.failures[0]?.property, 'no-halt');
  t.deepEqual(first.failures, second.failures);
});

for (const trait of [
  'real file I/O', 'refuses the first write of a term', 'unauthenticated trailer', 'own entry before a write',
  'three entries to enable', 'snapshot of an earlier index', 'defers a snapshot', 'encrypts only its log',
]) {
  test.serial(`a correct store is not accused: ${trait}`, async (t) => {
    const { verdict, failures, problem, headline } = await runSuite({ adapter: withTrait(trait), ...FEW });
    t.deepEqual([verdict, failures, problem], ['conformant', [], null]);
    t.notRegex(headline, /not tested/);
  });
}

for (const [trait, property, got] of [
  ['fixed nonce', 'no-plaintext', /reuse a key stream/],
  ['nonce counter that restarts', 'no-plaintext', /reuse a key stream/],
  ['base64 for encryption', 'no-plaintext', /in plaintext/],
  ['deflate for encryption', 'no-plaintext', /with another master key/],
  ['key beside the ciphertext', 'no-plaintext', /with another master key/],
  ['CTR without a MAC', 'integrity', /a wrong value/],
  ['plaintext temporary file', 'no-plaintext', /the file tmp/],
  ['plaintext state, claimed encrypted', 'no-plaintext', /the file state/],
  ['applies entries twice', 'no-divergence', /at applied index/],
  ['never takes a write after the cutover', 'progress', /the gate is closed/],
  ['refuses every snapshot', 'progress', /keeps refusing/],
] as const) {
  test.serial(`a faulty store is not missed: ${trait}`, async (t) => {
    const run = ['safety/keys/*', 'safety/snapshot/across-the-cutover'];
    const { failures } = await runSuite({ adapter: withTrait(trait), run });
    t.true(failures.some((one) => one.property === property && got.test(one.got)), JSON.stringify(failures));
  });
}

test.serial('with compression the positive control fails, so a leak is not reported as absent', async (t) => {
  for (const trait of ['compresses', 'compresses, and a new leader does not wait']) {
    const { verdict, headline } = await runSuite({ adapter: withTrait(trait), ...FEW });
    t.is(verdict, 'conformant');
    t.regex(headline, new RegExp(`^conformant: in part, ${trait}, .*; no plaintext: not tested$`));
  }
});

test.serial('a stale leader may write plaintext, and a note says when such a write is committed', async (t) => {
  const run = ['safety/leader/stale*'];
  const { verdict, notes } = await runSuite({ adapter: byTag(), run });
  t.is(verdict, 'conformant');
  t.regex(notes.join(), /^Note, in safety\/leader\/stale-write .* is committed with the value of k01 in plaintext/);
  const { failures } = await runSuite({ adapter: { ...byIndex(), proposalsOutliveTerm: true }, run });
  t.is(failures[0]?.property, 'no-halt');
});

test.serial('a store that hangs fails, and a pause of the whole process is no hang', async (t) => {
  const changed = (apply: () => void | Promise<void>): NodeAdapter => ({
    ...byTag(),
    async open(context) {
      const node = await byTag().open(context);
      return { ...node, apply: async (...entry) => { await apply(); await node.apply(...entry); } };
    },
  });
  const options = { run: ['safety/cutover/no-faults'], slow: 0.05 };
  const hung = await runSuite({ adapter: changed(() => new Promise(() => {})), ...options });
  t.regex(hung.failures[0]?.got ?? '', /hangs at entry/);
  let pauses = 1;
  // As a debugger does it: no timer fires meanwhile.
  const pause = () => { if (pauses-- > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800); };
  t.is((await runSuite({ adapter: changed(pause), ...options })).verdict, 'conformant');
});

test.serial('the library confirms no entry that was replaced, and none to a store that has crashed', async (t) => {
  const rafts: Raft[] = [];
  const kit = new Kit({ ...byTag(), open: (context) => (rafts.push(context.raft), byTag().open(context)) });
  const ask = (op: string, args = {}) => kit.respond({ id: 0, op, args, node: 'n1' });
  await ask('open', { directory: '', kek: '' });
  await ask('role', { is: 'leader', term: '1' });
  const appended = rafts[0]!.append(Buffer.from('\0{}'));
  await ask('admit', { ticket: 'p1' });
  await ask('role', { is: 'follower', term: '2' });
  await ask('append', { entries: [{ index: '2', term: '2', data: '' }] });
  await ask('role', { is: 'leader', term: '3' });
  await ask('apply', { to: '3' });
  await t.throwsAsync(rafts[0]!.applied(await appended), { message: /replaced/ });
  await t.notThrowsAsync(rafts[0]!.barrier());
  await ask('close');
  await ask('open', { directory: '', kek: '' });
  await ask('role', { is: 'leader', term: '4' });
  await t.throwsAsync(rafts[0]!.barrier(), { message: 'not the leader' });
});

test('a wrong adapter is named', async (t) => {
  await t.throwsAsync(runSuite({ adapter: { name: 'x', open: byTag().open } as never }), {
    message: /^adapter.proposalsOutliveTerm: expected true, or false .*, got undefined$/,
  });
  const { verdict, problem } = await runSuite({ adapter: { ...byTag(), open: () => ({}) as never } });
  t.is(verdict, 'not-driven');
  t.regex(problem ?? '', /expected a node with the method apply/);
});
