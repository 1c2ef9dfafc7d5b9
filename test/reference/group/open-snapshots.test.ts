/** Snapshots that a member has taken for another one: as long as one is open, the store keeps what was overwritten since. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { proposalId, raftIndex, type RaftIndex } from '../../../src/base/ids.js';
import { encodeProposal } from '../../../src/base/proposal-envelope.js';
import type { GroupNode } from '../../../src/group/group-node.js';
import { GroupSnapshots, SnapshotUnderWay } from '../../../src/group/group-snapshots.js';
import type { OpenNode } from '../../../src/group/node-queue.js';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Replica } from '../../../src/node/replica.js';
import type { Network } from '../../../src/ports/network.js';
import type { CoreMessage } from '../../../src/ports/raft-core.js';
import { openUnsyncedLevelStore } from '../../../src/ports/store-level.js';
import { keyValueHandlers } from '../../../src/server/key-value.js';
import { machine, sound } from '../../support/replica-logs.js';

/** With nothing in common: the store compresses what repeats. */
const [OLD, NEW] = ['written in the clear', 'SECRET'];
const MEMBER = 3n;

interface Scene {
  readonly snapshots: GroupSnapshots;
  readonly offered: readonly RaftIndex[];
  /** Whether each snapshot arrived, as the core was told. */
  readonly told: readonly boolean[];
  put(value: string): Promise<void>;
  /** Writes the files anew, as `GroupNode.compact` does. */
  compact(): Promise<void>;
  /** The old value is in so many files. */
  old(): number;
}

async function scene(t: ExecutionContext, sendParts: NonNullable<Network['sendParts']> = () => Promise.resolve(true)): Promise<Scene> {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-open-'));
  const replica = await Replica.open(sound, { ...machine().ports, openStore: openUnsyncedLevelStore }, { directory, kek: null, requests: (parts) => new KeyValues(sound, parts) });
  t.teardown(async () => {
    await replica.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const [offered, told]: [RaftIndex[], boolean[]] = [[], []];
  const log = {
    offer: (index: RaftIndex) => { offered.push(index); },
    tell: (something: (core: never) => void) => {
      something({ snapshotSent: (_to: bigint, arrived: boolean) => { told.push(arrived); } } as never);
      return false;
    },
  };
  const snapshots = new GroupSnapshots({
    run: async (operation) => operation({ replica } as unknown as OpenNode), log: () => log, nameOf: (id) => `n${id}`, say: () => {}, fetchKeys: () => Promise.resolve(),
    network: { send: () => {}, sendSnapshot: () => Promise.resolve(false), sendParts },
  });
  return {
    snapshots, offered, told,
    put: async (value) => {
      const index = raftIndex(replica.last + 1n);
      const payload = encodePut({ key: Buffer.from('card'), value: Buffer.from(value) });
      await replica.append([{ index, term: 1n, type: 'normal', data: encodeProposal({ id: proposalId(index), payload }) }]);
      replica.commit(index);
      t.is((await replica.apply()).halted, null);
    },
    compact: async () => {
      await replica.compact();
      await replica.compactFiles();
    },
    old: () => readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(OLD)).length,
  };
}

const messageOf = (index: RaftIndex | undefined): readonly [CoreMessage, RaftIndex] => {
  if (index === undefined) throw new Error('no snapshot was offered');
  return [{ to: MEMBER, data: new Uint8Array(), isSnapshot: true, snapshot: index }, index];
};

test('a compaction closes a snapshot whose member has gone away, and the member gets another one when it is back', async (t) => {
  const { snapshots, offered, told, put, compact, old } = await scene(t);
  await put(OLD);
  await snapshots.take();
  await put(NEW);
  await compact();
  t.not(old(), 0, 'an open snapshot keeps it');
  await snapshots.compact(compact);
  t.is(old(), 0);
  // The core still has the offer.
  await snapshots.send(...messageOf(offered[0]));
  t.deepEqual(told, [false]);
  await snapshots.take();
  await snapshots.send(...messageOf(offered[1]));
  t.deepEqual(told, [false, true]);
});

test('a snapshot that no member fetches is closed after some seconds, and one that is fetched in time is not', async (t) => {
  const { snapshots, offered, told, put, compact, old } = await scene(t);
  const pass = (seconds: number): void => { for (let tick = 0; tick < seconds * 10; tick += 1) snapshots.tick(); };
  await put(OLD);
  await snapshots.take();
  pass(4);
  await snapshots.send(...messageOf(offered[0]));
  t.deepEqual(told, [true]);
  await snapshots.take();
  pass(4);
  await snapshots.take();
  pass(4);
  await put(NEW);
  await compact();
  t.not(old(), 0, 'the time begins anew with each snapshot');
  pass(2);
  await compact();
  t.is(old(), 0);
});

test('while a member gets a snapshot, a compaction fails and names it; while files are written anew, no snapshot is taken', async (t) => {
  let arrive = (): void => {};
  const { snapshots, offered, told, put, compact, old } = await scene(t, () => new Promise((resolve) => { arrive = () => { resolve(true); }; }));
  await put(OLD);
  await snapshots.take();
  await put(NEW);
  const sent = snapshots.send(...messageOf(offered[0]));
  const refused = await t.throwsAsync(snapshots.compact(compact), { instanceOf: SnapshotUnderWay });
  t.regex(refused?.message ?? '', /^n3 is getting a snapshot.*repeat the call/);
  arrive();
  await sent;
  t.deepEqual(told, [true]);
  let taken: Promise<void> | null = null;
  await snapshots.compact(async () => {
    taken = snapshots.take();
    await compact();
    t.is(offered.length, 1);
  });
  t.is(old(), 0);
  await taken;
  t.is(offered.length, 2);
});

test('the caller of a compaction hears that it has to repeat it', async (t) => {
  const node = { compact: () => Promise.reject(new SnapshotUnderWay('n3')) } as unknown as GroupNode;
  const handlers = keyValueHandlers(node, { addressOf: () => null } as never, () => []);
  await t.throwsAsync(handlers.Compact({}, new AbortController().signal), { name: 'CallError', message: /^n3 is getting a snapshot/ });
});
