/** What the runner learns through a `Connection`: digests, the store's messages, and stderr. */
import test from 'ava';
import { MASTER_KEY } from '../../conformance/safety/adapter/connection.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import { runSafety } from '../../conformance/safety/run.js';
import { served } from '../support/safety-command.js';
import { connect } from '../support/safety-connection.js';
import { byIndex } from '../support/safety-designs.js';
import { runCases } from '../support/safety-run.js';
import { inertStore } from '../support/safety-small-stores.js';

const IDLE = { pending: [], answers: [] };

test('a node with the method digest declares it, and answers a text or none', async (t) => {
  const digests = ['key 1', '', 'x'.repeat(4096), null, undefined];
  const left = [...digests];
  const { safety, digest } = await connect(t, inertStore({ digest: async () => left.shift() }));
  t.true(safety.digests);
  for (const one of digests) {
    t.deepEqual(await digest(), { ok: { ...IDLE, ...typeof one === 'string' && { digest: one } } });
  }
  t.is((await connect(t, inertStore())).safety.digests, undefined);
});

test('an unknown field of hello gets a warning, wherever it stands', async (t) => {
  const safety = {
    proposalsOutliveTerm: true, rotateKey: true, encryptState: true, earlierGenerations: [{ name: 'a', encrypt: true }],
  };
  const hello = { protocol: 1, implementation: { name: 'a' }, level: 'L0', syncs: true, safety };
  const adapter = `require('readline').createInterface(process.stdin).on('line', (line) =>
    console.log(JSON.stringify({ id: JSON.parse(line).id, ok: ${JSON.stringify(hello)} })))`;
  const { notes } = await runSafety({ target: [process.execPath, '-e', adapter], cases: new Map(), slow: 10 });
  t.deepEqual(notes.map((note) => /unknown field (\S+), .*; (.*?)(?:,|\.$)/.exec(note)?.slice(1)), [
    ['syncs', 'declare safety.syncs'], ['safety.rotateKey', 'declare safety.rotation'],
    ['safety.encryptState', 'nearest: encryptsState'], ['safety.earlierGenerations.0.encrypt', 'nearest: encrypts'],
  ]);
});

test('a generation without the method digest answers none', async (t) => {
  const adapter = { ...inertStore({ digest: () => 'new' }), earlierGenerations: [inertStore()] };
  const { digest } = await connect(t, adapter, { generation: 0 });
  t.deepEqual(await digest(), { ok: IDLE });
});

test('a throw in digest is a halt, whose message is kept up to 4,000 characters', async (t) => {
  const messages = [`${'a'.repeat(3990)} the cause`, 'b'.repeat(4001)];
  const { digest } = await connect(t, inertStore({ digest() { throw new Error(messages.shift()); } }));
  t.like(await digest(), { stopped: `${'a'.repeat(3990)} the cause`, hung: false });
  t.like(await digest(), { stopped: `${'b'.repeat(4000)}… (4001 characters)` });
});

test('a digest of a wrong type or length is a fault of the adapter', async (t) => {
  const digests = [Buffer.from('x') as unknown as string, 'x'.repeat(4097)];
  const { digest } = await connect(t, inertStore({ digest: () => digests.shift() }));
  await t.throwsAsync(digest, { message: /digest: expected a string, null or undefined, got bytes/ });
  await t.throwsAsync(digest, { message: /digest: expected at most 4096 characters, got 4097/ });
});

test('a fault of the adapter names the case in which it came', async (t) => {
  const store = byIndex();
  const { problem } = await runCases({ ...store, async open(context) {
    const node = await store.open(context);
    let hasLed = false;
    return {
      ...node,
      onLeadership(leads, term) {
        hasLed ||= leads;
        return node.onLeadership(leads, term);
      },
      // In the control runs, only n1 leads.
      digest: () => hasLed && context.id === 'n2' ? 'x'.repeat(4097) : null,
    };
  } }, 'leader/change');
  t.regex(problem ?? '', /^in the case safety\/leader\/change, the adapter failed at "digest"/);
});

test('takeStderr returns what is new, up to 1 MiB, and nothing in this process', async (t) => {
  const { connection } = await connect(t, served('safety-small-stores', 'loggingStore'));
  const log = (bytes: number) => connection.request('read', { keys: [`${bytes}`] }, 'n1');
  for (let turn = 0; turn < 3; turn += 1) await log(400_000);
  await connection.close();
  t.is(connection.takeStderr().length, 1 << 20);
  t.is(connection.takeStderr().length, 0);
  await connection.hello();
  await connection.request('open', { directory: '', kek: MASTER_KEY }, 'n1');
  await log(3);
  await connection.close();
  t.is(connection.takeStderr().toString(), 'xxx');
  t.is((await connect(t, inertStore())).connection.takeStderr().length, 0);
});

test('a store that throws only when the kit probes it fails with that stack, in a case for any method', async (t) => {
  let starts = 0;
  const target = inertStore();
  const { open } = target;
  const cases = new Map([...safetyCases()].filter(([id]) => id === 'safety/snapshot/own'));
  const { problem, failures: [failure] } = await runSafety({ cases, target: {
    ...target,
    open: function firstStart(context) {
      starts += 1;
      if (starts === 1) throw new Error('no keyring');
      return open(context);
    },
  } });
  t.is(problem, null);
  t.is(failure?.got, 'n1 halts at its start: its first start, in an empty directory, threw: no keyring');
  t.regex(failure?.stack ?? '', /at .*firstStart/);
});
