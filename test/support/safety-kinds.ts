/** Correct stores of the kinds without a cutover call or with encryption below Raft, and the bugs for each. */
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Entry, NodeAdapter, NodeContext, NodeWithoutCutover } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

type Adapter = NodeAdapter<NodeWithoutCutover>;
type Mode = 'off' | 'decrypts' | 'on';
const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());

/** Every entry is encrypted, with the master key or with a data key from an earlier entry. */
export const alwaysEncrypted = (trait = ''): Adapter => ({
  name: `always ${trait}`.trim(), proposalsOutliveTerm: true, encryptsState: true, encryption: 'always',
  open({ masterKey, raft }) {
    let state = { keys: [] as string[], values: {} as Record<string, string> };
    const keyOf = (id: number) => id === 0 ? masterKey : Buffer.from(state.keys[id - 1]!, 'hex');
    const packs = trait === 'compresses';
    const encode = (id: number, content: unknown, nonce?: Buffer) =>
      Buffer.concat([Buffer.of(id), seal(keyOf(id), packs ? deflateRawSync(json(content)) : json(content), nonce)]);
    const decode = (bytes: Uint8Array) => {
      if (bytes[0] === 0x7b) return parse(bytes);
      const plain = open(keyOf(bytes[0]!), bytes.subarray(1));
      return parse(packs ? inflateRawSync(plain) : plain);
    };
    return {
      read: (key) => state.values[key],
      onLeadership() {},
      write(key, value) {
        if (trait === 'is plaintext until it has a data key' && state.keys.length === 0) {
          return raft.propose(json({ key, value }));
        }
        const nonce = trait === 'fixed nonce' ? Buffer.alloc(12) : undefined;
        return raft.propose(encode(state.keys.length, { key, value }, nonce));
      },
      rotateKey: () => raft.propose(encode(0, { dataKey: randomBytes(32).toString('hex') })),
      apply(_, data) {
        const { key, value, dataKey } = decode(data);
        if (dataKey === undefined) state.values[key] = value;
        else state.keys = [...trait === 'forgets the old key' ? state.keys.map(() => dataKey) : state.keys, dataKey];
      },
      snapshot: () => encode(0, { ...state, ...trait === 'snapshot without keys' && { keys: [] } }),
      restore({ data }) { state = decode(data); },
    };
  },
});

/** Three configurations: off; able to decrypt; encrypting. */
export function byConfiguration(bug = ''): Adapter {
  const opener = (mode: Mode) => ({ directory, masterKey, raft }: NodeContext): NodeWithoutCutover => {
    const encode = (content: unknown, encrypts = mode === 'on') =>
      Buffer.concat([Buffer.of(Number(encrypts)), encrypts ? seal(masterKey, json(content)) : json(content)]);
    const decode = (bytes: Uint8Array) => {
      if (bytes[0] === 1 && mode === 'off') throw new Error('it has no key');
      if (bytes[0] === 0 && mode === 'on' && bug === 'cannot read plaintext') throw new Error('it is not encrypted');
      return parse(bytes[0] === 1 ? open(masterKey, bytes.subarray(1)) : bytes.subarray(1));
    };
    const file = join(directory, 'state');
    const saved = existsSync(file) ? readFileSync(file) : null;
    let state = saved === null ? { applied: 0, values: {} } : decode(saved);
    const staysPlain = bug === 'keeps the format of its old file' && saved?.[0] === 0;
    const save = () => writeFileSync(file, encode(state, mode === 'on' && !staysPlain));
    return {
      applied: state.applied,
      read: (key) => state.values[key],
      onLeadership() {},
      write: (key, value) => raft.propose(encode({ key, value })),
      apply(index, data) {
        const { key, value } = decode(data);
        [state.values[key], state.applied] = [value, index];
        save();
      },
      snapshot: () => encode(state),
      restore({ index, data }) {
        state = { ...decode(data), applied: index };
        save();
      },
    };
  };
  const modes = bug === 'switches in one step' ? ['off'] as const : ['off', 'decrypts'] as const;
  return {
    name: `by configuration ${bug}`.trim(), proposalsOutliveTerm: true, encryptsState: true,
    encryption: 'by-configuration', earlierGenerations: modes.map((name) => ({ name, open: opener(name) })),
    open: opener('on'),
  };
}

/** Entries are plaintext. Each line of its log file, and its state file, are encrypted with a key of the node. */
export function belowRaft(bug = '', encryption: 'always' | 'by-configuration' = 'always'): Adapter {
  const opener = (isOn: boolean) => ({ directory, masterKey, raft }: NodeContext): NodeWithoutCutover => {
    const [wal, file, keyFile] = [join(directory, 'wal'), join(directory, 'state'), join(directory, 'key')];
    const wraps = bug !== 'key file without the master key';
    if (!existsSync(keyFile)) writeFileSync(keyFile, wraps ? seal(masterKey, randomBytes(32)) : randomBytes(32));
    const dataKey = wraps ? open(masterKey, readFileSync(keyFile)) : readFileSync(keyFile);
    const encode = (bytes: Uint8Array, encrypts = isOn) =>
      encrypts ? `!${seal(dataKey, bytes).toString('base64')}` : Buffer.from(bytes).toString();
    const decode = (text: string) =>
      parse(text.startsWith('!') ? open(dataKey, Buffer.from(text.slice(1), 'base64')) : Buffer.from(text));
    let state = existsSync(file) ? decode(readFileSync(file, 'utf8')) : { applied: 0, values: {} };
    let tail: readonly Entry[] = [];
    const isReopened = existsSync(wal);
    const save = (encrypts = isOn) => writeFileSync(file, encode(json(state), encrypts));
    return {
      applied: state.applied,
      read: (key) => state.values[key],
      onLeadership() {},
      write: (key, value) => raft.propose(json({ key, value })),
      onAppend(entries) {
        tail = entries;
        const encrypts = isOn && !(isReopened && bug === 'continues a reopened log in plaintext');
        appendFileSync(wal, entries.map(({ index, data }) => `${index} ${encode(data, encrypts)}\n`).join(''));
      },
      apply(index, data) {
        if (data.length > 0) state.values[parse(data).key] = parse(data).value;
        state.applied = index;
        save();
      },
      snapshot() {
        if (bug === 'rewrites the tail of its log in plaintext') {
          writeFileSync(wal, Buffer.concat(tail.filter(({ index }) => index > state.applied).map(({ data }) => data)));
        }
        return json(state);
      },
      restore({ index, data }) {
        state = { ...parse(data), applied: index };
        save(isOn && bug !== 'saves a received snapshot as it is');
      },
    };
  };
  return {
    name: `below Raft ${bug}`.trim(), proposalsOutliveTerm: true, encryptsState: true, encryptsBelowRaft: true,
    encryption, open: opener(true),
    ...encryption === 'by-configuration' && { earlierGenerations: [{ name: 'off', open: opener(false) }] },
  };
}
