/** Stores with background work, digests and logs, for the profile `safety`. */
import { randomBytes } from 'node:crypto';
import type { NodeAdapter, NodeWithoutCutover } from '../../conformance/index.js';
import { byTag, open, seal } from './safety-designs.js';

export interface Background {
  /** The leader proposes each value again. Otherwise each node rewrites its own copy. */
  isReplicated?: boolean;
  /** So many ticks pass after a rotation before the first value is read. */
  delay?: number;
  /** It writes a value back without checking that it is still the current one. */
  isBlind?: boolean;
  /** What the digest covers: the date of each key, from the log or from the node's own clock. */
  dates?: 'from the log' | 'local' | 'throws after a failed apply';
}

let clock = 0;

/** After a rotation it encrypts each value again. Its background work does one step for each tick. */
export const reEncrypting = (options: Background): NodeAdapter<NodeWithoutCutover> => ({
  name: 're-encrypting', proposalsOutliveTerm: true, encryptsState: true, encryption: 'always',
  open({ masterKey, raft }) {
    const { isReplicated = false, delay = 0, isBlind = false, dates } = options;
    let state = { dates: [] as number[], values: {} as Record<string, { value: string; version: number }> };
    let work: Iterator<void> | undefined;
    let hasFailed = false;
    const encode = (content: object) => seal(masterKey, Buffer.from(JSON.stringify(content)));
    const decode = (bytes: Uint8Array) => JSON.parse(`${open(masterKey, bytes)}`);
    const writeBack = (key: string, stored: (typeof state.values)[string]) => {
      if (isBlind || state.values[key]?.version === stored.version) state.values[key] = stored;
    };
    function* reEncrypt() {
      for (let left = delay; left > 0; left -= 1) yield;
      for (const key of Object.keys(state.values)) {
        const stored = state.values[key]!;
        if (isReplicated) raft.propose(encode({ key, stored })).catch(() => {});
        yield;
        if (!isReplicated) writeBack(key, stored);
      }
    }
    return {
      read: (key) => state.values[key]?.value,
      onLeadership() {},
      write: (key, value) => raft.propose(encode({ key, value })),
      rotateKey: () => raft.propose(encode({ date: randomBytes(4).readUInt32BE() })),
      apply(index, data) {
        hasFailed = true;
        const { key, value, stored, date } = decode(data);
        hasFailed = false;
        if (value !== undefined) state.values[key] = { value, version: index };
        if (stored !== undefined) writeBack(key, stored);
        if (date === undefined) return;
        clock += 1;
        state.dates.push(dates === 'local' ? clock : date);
        work = reEncrypt();
      },
      tick() { work?.next(); },
      snapshot: () => encode(state),
      restore({ data }) { state = decode(data); },
      ...dates && {
        digest() {
          if (hasFailed) throw new Error('the node has halted');
          return state.dates.length === 0 ? null : state.dates.join();
        },
      },
    };
  },
});

/** It prints each write on stderr: with its value, or only its key. */
export const logging = (withValues: boolean): NodeAdapter => ({
  ...byTag(),
  async open(context) {
    const node = await byTag().open(context);
    return {
      ...node,
      write(key, value, signal) {
        console.error(`put ${key}${withValues ? `=${value}` : ''}`);
        return node.write(key, value, signal);
      },
    };
  },
});
