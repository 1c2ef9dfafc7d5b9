/** Habits of real stores, for the profile `safety`: batching, snapshots on a schedule, value logs, append-only logs. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import type { NodeAdapter, NodeWithoutCutover } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';
import { alwaysEncrypted } from './safety-kinds.js';

/** A write waits for the end of a periodic window. @param hangs says whether a tick never ends */
export const batching = (adapter: NodeAdapter, windowMs: number, hangs = (_id: string) => false): NodeAdapter => ({
  ...adapter,
  async open(context) {
    const node = await adapter.open(context);
    const waiting: (() => void)[] = [];
    let now = 0;
    return {
      ...node,
      async write(...values) {
        await new Promise<void>((resolve) => { waiting.push(resolve); });
        await node.write(...values);
      },
      async tick(ms) {
        if (ms <= windowMs + 1 && hangs(context.id)) await new Promise(() => {});
        const endsWindow = Math.floor((now + ms) / windowMs) > Math.floor(now / windowMs);
        now += ms;
        if (endsWindow) for (const resolve of waiting.splice(0)) resolve();
      },
    };
  },
});

/** It takes a snapshot after so many entries, and hands out the last one. */
export const snapshotsEvery = (adapter: NodeAdapter, entries: number): NodeAdapter => ({
  ...adapter,
  async open(context) {
    const node = await adapter.open(context);
    let last: { index: number; data: Uint8Array } | null = null;
    let applied = 0;
    return {
      ...node,
      async apply(index, data) {
        await node.apply(index, data);
        applied += 1;
        if (applied % entries === 0) last = { index, data: await node.snapshot!() as Uint8Array };
      },
      snapshot: () => last,
    };
  },
});

/** Long values go to a value log, and short ones to a table, each behind 200 bytes of header and tag. */
export const withValueLog = (compressesTable: boolean): NodeAdapter<NodeWithoutCutover> => ({
  ...alwaysEncrypted(),
  async open(context) {
    const node = await alwaysEncrypted().open(context);
    const stored = new Set<string>();
    const keys = Array.from({ length: 99 }, (_, at) => `k${String(at + 1).padStart(2, '0')}`);
    return {
      ...node,
      async apply(index, data) {
        await node.apply(index, data);
        for (const key of keys.filter((one) => !stored.has(one))) {
          const value = await node.read(key);
          if (!value) continue;
          stored.add(key);
          const file = value.length > 1_024 ? 'vlog' : 'table';
          const bytes = file === 'table' && compressesTable ? deflateRawSync(value) : Buffer.from(value);
          const record = Buffer.concat([randomBytes(172), seal(context.masterKey, bytes)]);
          fs.appendFileSync(join(context.directory, file), record);
        }
      },
    };
  },
});

/**
 * Its log file only grows, and a later line replaces the entries from its index on. A rotation saves the state, and
 * discards the old key. The faulty start skips old lines before it looks at what they replace, so dead entries return.
 */
export const withAppendOnlyLog = (isFaulty: boolean): NodeAdapter<NodeWithoutCutover> => ({
  name: 'append-only log', proposalsOutliveTerm: true, encryptsState: true, encryption: 'always',
  encryptsBelowRaft: true,
  open({ directory, masterKey, raft }) {
    const [wal, file] = [join(directory, 'wal'), join(directory, 'state')];
    const state = fs.existsSync(file) ? JSON.parse(`${open(masterKey, fs.readFileSync(file))}`)
      : { applied: 0, key: randomBytes(32).toString('hex'), values: {} };
    const save = () => fs.writeFileSync(file, seal(masterKey, Buffer.from(JSON.stringify(state))));
    const write = (entries: readonly { index: number; data: Uint8Array }[]) => fs.appendFileSync(wal, entries
      .map(({ index, data }) => `${index} ${seal(Buffer.from(state.key, 'hex'), data).toString('hex')}\n`).join(''));
    save();
    write([]);
    let lines: [number, string][] = [];
    for (const line of fs.readFileSync(wal, 'utf8').split('\n').slice(0, -1)) {
      const [index, text] = [Number(line.split(' ')[0]), line.split(' ')[1]!];
      if (!isFaulty || index > state.applied) lines = [...lines.filter(([other]) => other < index), [index, text]];
    }
    let log = lines.filter(([index]) => index > state.applied).map(([index, text]) =>
      ({ index, data: open(Buffer.from(state.key, 'hex'), Buffer.from(text, 'hex')) as Uint8Array }));
    return {
      applied: state.applied,
      read: (key) => state.values[key],
      onLeadership() {},
      write: (key, value) => raft.propose(Buffer.from(JSON.stringify({ [key]: value }))),
      rotateKey: () => raft.propose(Buffer.from('null')),
      onAppend(entries) {
        log = [...log.filter(({ index }) => index < entries[0]!.index), ...entries];
        write(entries);
      },
      apply(index, data) {
        const values = data.length === 0 ? {} : JSON.parse(`${Buffer.from(data)}`);
        Object.assign(state.values, values);
        state.applied = index;
        if (values === null) {
          state.key = randomBytes(32).toString('hex');
          write(log.filter((entry) => entry.index > index));
        }
        save();
      },
    };
  },
});
