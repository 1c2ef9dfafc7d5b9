/** A correct design with data keys, rotation, batches and checkpoints, and the bugs that can be planted in it. */
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAdapter } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

/** A value, with the id of the data key that encrypts it; the empty id for plaintext. */
type Stored = [keyId: string, text: string];
interface State { applied: number; active: string; ring: Record<string, string>; values: Record<string, Stored> }

const json = (value: unknown) => Buffer.from(JSON.stringify(value));
const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString());

/** The log carries data keys, wrapped by the master key. Values stay encrypted in the state until they are read. */
export const byKeyring = (bug = ''): NodeAdapter => ({
  name: `by keyring ${bug}`.trim(), proposalsOutliveTerm: true, encryptsState: true,
  open({ id, directory, masterKey, raft }) {
    const file = join(directory, 'checkpoint');
    const saved = existsSync(file) ? parse(readFileSync(file)) : {};
    let state: State = { applied: 0, active: '', ring: {}, values: {}, ...saved.state };
    const starts = (saved.starts ?? 0) + 1;
    const save = () => writeFileSync(file, json({ state, starts }));
    if (bug === 'second-restart-forgets' && starts === 3) state.active = '';
    save();
    let [installed, count, inFlight] = [false, 0, 0];

    const wrap = (key: Buffer) => (bug === 'data-key-not-wrapped' ? key : seal(masterKey, key)).toString('hex');
    const keyOf = (keyId: string) => {
      const wrapped = Buffer.from(state.ring[keyId]!, 'hex');
      return bug === 'data-key-not-wrapped' ? wrapped : open(masterKey, wrapped);
    };
    const nonceAt = (index: number) => bug === 'nonce-is-the-index' ? Buffer.alloc(12, index)
      : bug === 'nonce-without-the-node' ? Buffer.alloc(12, Buffer.of(starts, count += 1)) : randomBytes(12);
    const encrypt = (keyId: string, value: string, index: number): Stored =>
      [keyId, keyId === '' ? value : seal(keyOf(keyId), Buffer.from(value), nonceAt(index)).toString('base64')];
    const newKey = async (first: boolean) => {
      await raft.barrier();
      const counted = `${Object.keys(state.ring).length}`;
      const keyId = bug === 'key-ids-collide' ? counted : first && bug === 'second-cutover-replaces-the-key' ? 'first'
        : `${id}-${starts}-${count += 1}`;
      const wrapped = wrap(randomBytes(32));
      if (bug === 'key-used-before-commit') [state.ring[keyId], state.active] = [wrapped, keyId];
      await raft.propose(json({ keyId, wrapped }));
    };
    return {
      applied: state.applied,
      onLeadership() {},
      read(key) {
        const [keyId, text] = state.values[key] ?? ['', null];
        return keyId === '' ? text : open(keyOf(keyId), Buffer.from(text!, 'base64')).toString();
      },
      async write(key, value, signal) {
        if (bug === 'timeout-is-logged') {
          signal.addEventListener('abort', () => appendFileSync(join(directory, 'log'), `timed out: ${value}\n`));
        }
        await raft.barrier();
        const skips = (bug === 'long-value-in-plaintext' && value.length > 1_000)
          || (bug === 'batch-in-plaintext' && inFlight > 1) || (bug === 'update-in-plaintext' && key in state.values);
        const keyId = skips ? '' : state.active;
        inFlight += 1;
        await raft.propose((index) => json({ key, stored: encrypt(keyId, value, index) }))
          .finally(() => { inFlight -= 1; });
      },
      enableEncryption: () => newKey(true),
      rotateKey: () => state.active === '' ? Promise.reject(new Error('encryption is off')) : newKey(false),
      apply(index, data) {
        const { key, stored, keyId, wrapped } = parse(data);
        if (keyId !== undefined) [state.ring[keyId], state.active] = [wrapped, keyId];
        else if (bug !== 'plaintext-value-wins' || state.values[key]?.[0] !== '' || stored[0] === '') {
          state.values[key] = stored;
        }
        state.applied = index;
        if (bug === 'third-key-evicts-the-first' && Object.keys(state.ring).length > 2) {
          delete state.ring[Object.keys(state.ring)[0]!];
        }
      },
      tick: save,
      snapshot() {
        const { active, ring } = state;
        return json({
          ...state,
          ...bug === 'snapshot-with-the-active-key' && active !== '' && { ring: { [active]: ring[active] } },
          ...bug === 'relayed-snapshot-forgets' && installed && { active: '' },
        });
      },
      restore({ index, data }) {
        const theirs = parse(data) as State;
        const values = { ...theirs.values, ...bug === 'restore-keeps-old-values' && state.values };
        [state, installed] = [{ ...theirs, values, applied: index }, true];
        save();
      },
    };
  },
});

export const KEYRING_BUGS = [
  'second-restart-forgets', 'data-key-not-wrapped', 'nonce-is-the-index', 'nonce-without-the-node', 'key-ids-collide',
  'second-cutover-replaces-the-key', 'key-used-before-commit', 'timeout-is-logged', 'long-value-in-plaintext',
  'batch-in-plaintext', 'update-in-plaintext', 'plaintext-value-wins', 'third-key-evicts-the-first',
  'snapshot-with-the-active-key', 'relayed-snapshot-forgets', 'restore-keeps-old-values',
].map(byKeyring);
