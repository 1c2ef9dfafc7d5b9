/** The profile `safety` passes correct stores of any design, and fails faulty ones with the right property. */
import test from 'ava';
import { runSuite, type NodeAdapter, type Raft } from '../../conformance/index.js';
import { Kit } from '../../conformance/adapters/safety/kit.js';
import { BUGS, byIndex, byLock, byTag } from '../support/safety-designs.js';
import { byKeyring, KEYRING_BUGS } from '../support/safety-keyring.js';
import { withTrait } from '../support/safety-traits.js';

const FIXED = { skip: ['safety/random/*'] };
const FEW = { run: ['safety/{cutover,leader,restart,snapshot,keys}/*', 'safety/random/seed-{1,2,3}'] };

for (const adapter of [byIndex(), byTag(), byLock()]) {
  test.serial(`a default run passes the design ${adapter.name}`, async (t) => {
    const { headline, failures, properties } = await runSuite({ adapter });
    t.deepEqual(failures, []);
    t.is(headline, `conformant: ${adapter.name}, profile safety, 83 scenarios and 100 schedules`);
    t.true(properties.every(({ verdict }) => verdict === 'held'));
  });
}

test.serial('the fixed scenarios find each planted bug, and shrink it to a few steps', async (t) => {
  t.is(BUGS.length, 18);
  for (const adapter of BUGS) {
    const { verdict, failures: [failure] } = await runSuite({ adapter, failFast: true, ...FIXED });
    t.is(verdict, 'nonconformant', adapter.name);
    t.true(failure !== undefined && failure.steps.length > 0 && failure.steps.length <= 9, adapter.name);
  }
});

test.serial('a design with data keys passes, and the fixed scenarios find each bug planted in it', async (t) => {
  const { failures, summary } = await runSuite({ adapter: byKeyring() });
  t.deepEqual([failures, summary.passed], [[], summary.total]);
  for (const adapter of KEYRING_BUGS) {
    const run = ['safety/{write,restart,snapshot,rotation,keys}/*', 'safety/appended/second-call'];
    t.is((await runSuite({ adapter, failFast: true, run })).verdict, 'nonconformant', adapter.name);
  }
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
    t.regex(headline, /^.{1,94}; no plaintext: not tested$/);
  }
});

test.serial('a stale leader may write plaintext, and the verdict says when such a write can commit', async (t) => {
  const run = ['safety/leader/stale*'];
  const { verdict, notes } = await runSuite({ adapter: byTag(), run });
  t.is(verdict, 'conformant');
  t.regex(notes.join(), /can outlive their term/);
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
