/** A correct store with versions, data keys and a membership check, and bugs that show only in rare states. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAdapter, NodeContext, StoreNode } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

export type Bug =
  | 'takes a version before its barrier' | 'takes the version of a forwarded write from the follower'
  | 'misses a cutover that a snapshot brings' | 'ignores the keys of its first snapshot'
  | 'cannot rotate after an upgrade' | 'cannot upgrade an empty node' | 'keeps a snapshot that it cannot read'
  | 'does not authenticate its snapshots' | 'halts at a slow timer once it encrypts'
  | 'fails once after an upgrade' | 'fails its first restart';

export interface Habits {
  /** A write waits for the next tick after its read barrier. */
  batches?: boolean;
  /** A cutover or rotation is refused while a member is unreachable. */
  checksMembers?: boolean;
  /** What it does with a snapshot that it cannot read. Default: it refuses. */
  haltsAtDamage?: boolean;
  /** So many bytes without any protection precede the state in a snapshot. */
  padding?: number;
  /** It has an earlier release, which cannot rotate, and cannot read the snapshots of the newer one. */
  upgrades?: boolean;
}

const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());

const CTR = {
  seal(key: Uint8Array, bytes: Buffer, iv = randomBytes(16)) {
    return Buffer.concat([iv, createCipheriv('aes-256-ctr', key, iv).update(bytes)]);
  },
  open: (key: Uint8Array, bytes: Uint8Array) =>
    createDecipheriv('aes-256-ctr', key, bytes.subarray(0, 16)).update(bytes.subarray(16)),
};

export function versionedStore(bug?: Bug, habits: Habits = {}): NodeAdapter {
  const { batches = false, checksMembers = false, haltsAtDamage = false, padding = 0, upgrades = false } = habits;
  const snapshotCipher = bug === 'does not authenticate its snapshots' ? CTR : { seal, open };
  const members = new Map<string, { raft: NodeContext['raft']; release: number }>();

  const opener = (release: number) => ({ id, directory, masterKey, raft }: NodeContext): StoreNode => {
    const path = (name: string) => join(directory, name);
    const isNew = !existsSync(path('first-release'));
    if (isNew) writeFileSync(path('first-release'), `${release}`);
    const isUpgraded = readFileSync(path('first-release'), 'utf8') !== `${release}`;
    if (bug === 'cannot upgrade an empty node' && isUpgraded && !existsSync(path('log'))) throw new Error('no log');
    if (bug === 'fails once after an upgrade' && isUpgraded) {
      writeFileSync(path('first-release'), `${release}`);
      throw new Error('the files were converted');
    }
    if (bug === 'fails its first restart' && id === 'n1' && !isNew && !existsSync(path('repaired'))) {
      writeFileSync(path('repaired'), '');
      throw new Error('the index was rebuilt');
    }
    if (existsSync(path('received')) && release === 0) throw new Error('no snapshot can be loaded');
    rmSync(path('received'), { force: true });
    members.set(id, { raft, release });

    let state = { keys: [] as string[], values: {} as Record<string, [string, number]>, clock: 0, hasLease: false };
    let [applied, isLeader] = [0, false];
    const window: (() => void)[] = [];
    const keyOf = (number: number) => {
      if (number > state.keys.length) throw new Error(`the data key ${number} is missing`);
      return open(masterKey, Buffer.from(state.keys[number - 1]!, 'hex'));
    };
    const encode = (command: object, number = state.keys.length) =>
      Buffer.concat([Buffer.of(number), number === 0 ? json(command) : seal(keyOf(number), json(command))]);
    const put = async (key: string, value: string, given?: number) => {
      const isEarly = bug === 'takes a version before its barrier' && state.hasLease;
      const version = isEarly ? state.clock + 1 : given;
      await raft.barrier();
      if (batches) await new Promise<void>((resolve) => { window.push(resolve); });
      await raft.propose(encode({ key, value, version }));
    };
    const addKey = async (isDue: () => boolean) => {
      // A member's call to the leader fails across a partition.
      if (checksMembers) await Promise.all([...members.values()].map((member) => member.raft.callLeader(json({}))));
      await raft.barrier();
      if (isDue()) await raft.propose(encode({ wrapped: seal(masterKey, randomBytes(32)).toString('hex') }, 0));
    };

    return {
      read: (key) => state.values[key]?.[0],
      onLeadership(leads) { isLeader = leads; },
      onAppend() { writeFileSync(path('log'), ''); },
      async write(key, value) {
        const isEarly = bug === 'takes the version of a forwarded write from the follower' && state.hasLease;
        const version = isEarly ? state.clock + 1 : undefined;
        await (isLeader ? put(key, value) : raft.callLeader(json({ key, value, version })));
      },
      async onCall(request) {
        const { key, value, version } = parse(request);
        if (key !== undefined) await put(key, value, version);
        return request;
      },
      enableEncryption: () => addKey(() => state.keys.length === 0),
      async rotateKey() {
        if ([...members.values()].some((member) => member.release === 0)) throw new Error('a member is too old');
        if (bug === 'cannot rotate after an upgrade' && isUpgraded) throw new Error('the stage is unknown');
        if (state.keys.length === 0) throw new Error('encryption is off');
        await addKey(() => true);
      },
      tick(ms) {
        for (const resolve of window.splice(0)) resolve();
        const halts = bug === 'halts at a slow timer once it encrypts' && state.keys.length > 0;
        if (halts && ms > 1_000) throw new Error('the timer fails');
        if (ms >= 1_000) raft.propose(encode({ renews: true }, 0)).catch(() => {});
      },
      apply(index, data) {
        applied = index;
        if (data.length === 0) return;
        const [number = 0] = data;
        const command = parse(number === 0 ? data.subarray(1) : open(keyOf(number), data.subarray(1)));
        const { key, value, wrapped, renews = false, version = state.clock + 1 } = command;
        if (wrapped !== undefined) state.keys.push(wrapped);
        state.hasLease ||= renews;
        if (key === undefined || version <= (state.values[key]?.[1] ?? 0)) return;
        state.values[key] = [value, version];
        state.clock = Math.max(state.clock, version);
      },
      snapshot() {
        const body = state.keys.length === 0 ? json(state) : snapshotCipher.seal(masterKey, json(state));
        return Buffer.concat([Buffer.of(release, Number(state.keys.length > 0)), Buffer.alloc(padding), body]);
      },
      restore({ index, data }) {
        const [format = 0, isEncrypted] = data;
        if (format > release) {
          if (bug === 'keeps a snapshot that it cannot read') writeFileSync(path('received'), '');
          return 'later';
        }
        const { keys } = state;
        const body = data.subarray(2 + padding);
        try {
          state = parse(isEncrypted === 1 ? snapshotCipher.open(masterKey, body) : body);
        } catch (error) {
          if (haltsAtDamage) throw error;
          return 'later';
        }
        const isFirst = isNew && applied === 0;
        if (bug === 'ignores the keys of its first snapshot' && isFirst) state.keys = state.keys.slice(0, 1);
        if (bug === 'misses a cutover that a snapshot brings' && applied > 0 && keys.length === 0) state.keys = [];
        applied = index;
      },
    };
  };
  return {
    name: bug ?? 'correct', proposalsOutliveTerm: false, encryptsState: true, forwardsWrites: true, open: opener(1),
    ...upgrades && { earlierGenerations: [{ name: 'release 0', open: opener(0) }] },
  };
}
