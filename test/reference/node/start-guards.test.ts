/**
 * The guards of a start beyond what the suite shows: what a refusal tells the user who starts the node, when the KEK is read, and a log that is cut off
 * between any two durable effects.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';
import type { Reason } from '../../../spec/reasons.js';
import fc from 'fast-check';
import { hex } from '../../../src/base/bytes.js';
import { Refusal, refuse } from '../../../src/base/errors.js';
import { raftIndex } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { repairedRules } from '../../../src/node/rules.js';
import { Replica, type ReplicaOptions } from '../../../src/node/replica.js';
import { pieceNamed } from '../../../docs/book/code/pieces.js';
import { referenceFiles } from '../../../spec/common/reference-files.js';
import { startSteps, startUpGuards } from '../../../src/node/start-replica.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import type { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { anyLog, Cut, dying } from '../../support/dying-machine.js';
import { applied, bootstrap, cutover, dataKey, kek, lasting, lease, logOf, machine, opened, operations, outcomes, refused, request, rotation, sound, STORAGE, type Machine } from '../../support/replica-logs.js';

const SIDECAR = '/n1/encryption/keys.json';
const CUT = logOf([bootstrap(), request('a'), cutover(), { sealed: request('b') }]);

const start = ({ ports }: Machine, options: Partial<ReplicaOptions> = {}): Promise<Replica> => Replica.open(sound, ports, { directory: '/n1', raftId: 'n1', kek, ...options });

/** A machine on which a replica has cut over, and was stopped. */
async function stopped(): Promise<Machine & { readonly edit: (this_: string, by: string) => void }> {
  const on = machine();
  const replica = await start(on);
  await applied(replica, CUT.slice(0, 3));
  await replica.compact();
  await applied(replica, CUT);
  await replica.close();
  const disk = on.ports.files as FaultyDisk;
  return { ...on, edit: (from, to) => disk.put(SIDECAR, Buffer.from(Buffer.from(disk.contents(SIDECAR) as Uint8Array).toString().replace(from, to))) };
}

test('a refused start names its reason and a remedy, and holds no key', async (t) => {
  const other = new Kek(nodeAead, 'other', Buffer.alloc(32, 7));
  const refusals: [Reason, RegExp, (on: Awaited<ReturnType<typeof stopped>>) => Partial<ReplicaOptions>][] = [
    ['cutover-divergence', /newest copy of the sidecar/, ({ edit }) => (edit('"raft_envelope_cutover_index": 3', '"raft_envelope_cutover_index": 2'), {})],
    ['sidecar-without-flag', /Switch encryption on.*Leave the sidecar where it is/, () => ({ encryption: false })],
    ['flag-without-kek', /Name the KEK file/, () => ({ encryption: true, kek: null })],
    ['kek-mismatch', /KEK under which/, () => ({ kek: other })],
    ['local-epoch-exhausted', /another raft id/, ({ edit }) => (edit('"local_epoch": 0', '"local_epoch": 65535'), {})],
    ['node-id-collision', /another raft id/, () => ({ members: ['n498', 'n784'] })],
    ['more-than-one-group', /run one group/, () => ({ groups: 2 })],
    ['log-unreadable', /put them back/, ({ edit }) => (edit('"raft_applied_index": 3', '"raft_applied_index": 9'), {})],
  ];
  for (const [reason, remedy, damage] of refusals) {
    const on = await stopped();
    const error = await t.throwsAsync(start(on, damage(on)), { instanceOf: Refusal });
    t.is(error?.reason, reason);
    t.regex(error?.message ?? '', remedy, reason);
    t.is(error?.message.includes(error.remedy ?? '?'), true, reason);
    for (const id of [7, 8]) t.false(error?.message.includes(Buffer.from(dataKey(id)).toString('hex')));
  }
});

test('the KEK is read when the start comes to it: behind the snapshot, and before the sidecar', async (t) => {
  const none = (): never => refuse('kek-length', { clause: 'base/kek-file-checks', field: 'KEK file', expected: '32 bytes', got: '31' });
  const on = await stopped();
  await refused(t, start(on, { kek: none }), 'kek-length');
  const disk = on.ports.files as FaultyDisk;
  const sound_ = disk.contents(SIDECAR) as Uint8Array;
  on.edit('"raft_envelope_cutover_index": 3', '"raft_envelope_cutover_index": 2');
  await refused(t, start(on, { kek: none }), 'cutover-divergence');
  disk.put(SIDECAR, sound_);
  let read = 0;
  const replica = await start(on, { kek: () => (read += 1, kek) });
  t.is(read, 1);
  await replica.close();
});

test('the guards stand in the order of their table, each once', (t) => {
  t.deepEqual(startUpGuards.map(({ step }) => step), [1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15]);
});

test('the list of a start has one step for each row of the spec, and each step quotes its row', (t) => {
  const read = (file: string) => readFileSync(join(packageRoot(), file), 'utf8');
  const rows = [...read('spec/6E-3/start-up-guards.md').replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .matchAll(/^\| (\d+[a-z]?) \| (.+?)(?: \(\*repair\*\))? \|/gm)];
  const [, ...steps] = startSteps;
  t.deepEqual(['0', ...steps.map(({ step }) => `${step}`)], rows.map(([, number]) => number));

  const sources = referenceFiles(packageRoot()).filter((file) => /^src\/(6E-3\/|node\/start-)/.test(file)).map(read);
  steps.forEach((step, at) => {
    const { name } = 'run' in step ? step.run : step.check;
    const says = sources.map((text) => pieceNamed(text, name)).find((piece) => piece !== null);
    const quote = `${step.step}. "${rows[at + 1]![2]}."`.toLowerCase();
    t.true(says?.is === 'declaration' && says.says.toLowerCase().startsWith(quote), `${name} does not quote ${quote}`);
  });
});

// ── Cutting the log off ─────────────────────────────────────────────────────────────────────────────────────

test('any log, cut off anywhere and any number of times: nothing is lost, and every start opens', async (t) => {
  await fc.assert(fc.asyncProperty(anyLog, fc.array(fc.nat(), { maxLength: 3 }), async (payloads, cuts) => {
    const log = logOf(payloads);
    const whole = await opened(machine().ports);
    await applied(whole, log);
    const { ports } = machine();
    let replica = await opened(ports);
    await replica.append(log);
    for (const upTo of cuts.map((cut) => cut % (log.length + 1)).sort((left, right) => left - right)) {
      replica.commit(raftIndex(BigInt(log.length)));
      await replica.apply({ to: raftIndex(BigInt(upTo)) });
      t.is(await replica.compact(), replica.state().applied);
      await replica.close();
      replica = await opened(ports);
      t.is(replica.state().log.last, raftIndex(BigInt(log.length)));
    }
    replica.commit(raftIndex(BigInt(log.length)));
    const end = await replica.apply();
    t.is(end.halted, null, outcomes(end));
    const all = (state: ReturnType<Replica['state']>): unknown => lasting({ ...state, sidecar: state.sidecar && { ...state.sidecar, index: raftIndex(0n) } });
    t.deepEqual(all(replica.state()), all(whole.state()));
  }), { numRuns: 100 });
});

for (const power of [null, 'lose', 'reorder', 'torn'] as const) {
  test(`a crash between any two durable effects of a compaction is survived: ${power ?? 'the process dies'}`, async (t) => {
    const log = logOf([bootstrap(), lease(100n), rotation(0x04, STORAGE, 1, 0, false), cutover(), { sealed: request('a') }, { sealed: lease(200n) }, { sealed: request('b') }]);
    let effects = 0;
    for (let done = false; !done; effects += 1) {
      const { ports, stores, disk, dieAfter, revive } = dying(Infinity);
      const replica = await opened(ports, operations(repairedRules));
      await replica.append(log);
      replica.commit(raftIndex(7n));
      await replica.apply({ to: raftIndex(6n) });
      const { chain, registry } = replica.state();
      dieAfter(effects);
      try {
        await replica.compact();
        done = true;
      } catch (error) {
        if (!(error instanceof Cut)) throw error;
      }
      stores.crash();
      if (power !== null) {
        stores.losePower(0);
        disk.losePower(power, effects);
      }
      revive();
      const again = await opened(ports);
      t.like(again.state(), { applied: 6n, cutover: 4n, wrap: true });
      t.is(hex(again.state().chain), hex(chain));
      t.deepEqual(again.state().registry, registry);
      t.is(again.state().log.first, raftIndex(done ? 7n : again.state().log.first));
      again.commit(raftIndex(7n));
      t.is((await again.apply()).halted, null);
      t.like(again.state(), { applied: 7n, leaseMs: 200n });
      await again.close();
    }
    t.true(effects > 4, `only ${effects} effects`);
  });
}
