/**
 * A correct design with data keys, versions, a write gate and timers, and the traits that can be added to it: bugs, and
 * habits that tempt the suite to a false accusation.
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import type { NodeAdapter } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

export const ENCODINGS = {
  'text': (bytes: Buffer) => bytes.toString('latin1'),
  'hex': (bytes: Buffer) => bytes.toString('hex'),
  'upper-case hex': (bytes: Buffer) => bytes.toString('hex').toUpperCase(),
  'base64': (bytes: Buffer) => bytes.toString('base64'),
  'base64 after a name': (bytes: Buffer) => `key${bytes.toString('base64url')}`,
  'list of bytes': (bytes: Buffer) => `[${bytes.join(', ')}]`,
  'UTF-16': (bytes: Buffer) => Buffer.from(bytes.toString('latin1'), 'utf16le').toString('latin1'),
  'hex in base64': (bytes: Buffer) => btoa(`{"key":"${bytes.toString('hex')}"}`),
};

export interface Traits {
  bug?: string;
  habit?: string;
  /** So many characters of each value, from an offset on, or else the data key, go into a place unencrypted. */
  leak?: { in: 'entry' | 'snapshot' | 'file'; as: keyof typeof ENCODINGS; characters?: number; from?: number };
  cipher?: 'aes-128-ctr' | 'aes-256-cbc';
  /** A new leader refuses writes for so long. */
  leaseMs?: number;
  /** The cutover call proposes so many entries before the cutover entry. */
  preparations?: number;
  entryPadding?: number;
  snapshotPadding?: number;
}

/** With the id of its data key; '' for plaintext. */
type Stored = { keyId: string; text: string; version: number };
interface State {
  active: string; ring: Record<string, string>; values: Record<string, Stored>; clock: number; rounds: number;
}

const ignore = () => {};
/** Stands for flock: the locks of this process, by directory. */
const locked = new Set<string>();

function cipherOf(name: Traits['cipher']) {
  if (name === undefined) return { seal, open, keySize: 32 };
  const through = (cipher: { update(bytes: Uint8Array): Buffer; final(): Buffer }, bytes: Uint8Array) =>
    Buffer.concat([cipher.update(bytes), cipher.final()]);
  return {
    keySize: name === 'aes-128-ctr' ? 16 : 32,
    seal: (key: Buffer, bytes: Buffer, iv = randomBytes(16)) =>
      Buffer.concat([iv, through(createCipheriv(name, key, iv), bytes)]),
    open: (key: Buffer, bytes: Buffer) =>
      through(createDecipheriv(name, key, bytes.subarray(0, 16)), bytes.subarray(16)),
  };
}

/** Binds the directory to the master key, and takes what a start takes. @returns the file for leaks */
function start(directory: string, masterKey: Uint8Array, { bug, habit }: Traits) {
  const path = (name: string) => join(directory, name);
  const isNew = !fs.existsSync(path('check'));
  if (habit === 'keeps its locks after a refused start') {
    if (locked.has(directory)) throw new Error('the directory is locked');
    locked.add(directory);
    fs.writeFileSync(path('store.pid'), `${process.pid}`, { flag: 'wx' });
  }
  const check = createHash('sha256').update('check').update(masterKey).digest();
  const fits = isNew || fs.readFileSync(path('check')).equals(check);
  if (isNew || bug === 'binds the directory before it checks the key') fs.writeFileSync(path('check'), check);
  if (!fits && habit === 'exits at a wrong key') process.exit(1);
  if (!fits) throw new Error('wrong master key');
  if (!isNew) return;
  if (habit === 'has a key file') fs.writeFileSync(path('master.key'), Buffer.from(masterKey).toString('hex'));
  if (habit === 'pads with U') fs.writeFileSync(path('padding'), 'U'.repeat(9_000));
  if (habit === 'sparse file') {
    fs.writeFileSync(path('journal'), '');
    fs.truncateSync(path('journal'), 2 ** 31);
  }
  if (habit === 'file with a hole') {
    fs.writeFileSync(path('journal'), 'header');
    fs.truncateSync(path('journal'), 1 << 19);
  }
  if (habit === 'preallocated file') fs.writeFileSync(path('journal'), Buffer.alloc(3 << 20));
  if (habit === 'linked file') fs.symlinkSync(`${directory}.journal`, path('journal'));
  if (habit === 'linked directory') {
    fs.mkdirSync(`${directory}.d`);
    fs.symlinkSync(`${directory}.d`, path('d'));
    fs.symlinkSync(`${directory}.d`, path('d/again'));
  }
  if (habit === 'link to elsewhere') fs.symlinkSync(process.execPath, path('elsewhere'));
  if (habit === 'idle links') for (const to of ['.', 'host:1', '/dev/null']) fs.symlinkSync(to, path(`to${to.length}`));
}

function journal(directory: string, text: string, { habit }: Traits) {
  const file = join(directory, habit === 'linked directory' ? 'd/journal' : 'journal');
  // The second is across the border between two chunks of the search.
  const position = { 'sparse file': 2 ** 30, 'preallocated file': (1 << 20) - 10, 'file with a hole': 1e5 }[habit!];
  if (position === undefined) return fs.appendFileSync(file, text, 'latin1');
  const descriptor = fs.openSync(file, 'r+');
  fs.writeSync(descriptor, text, position, 'latin1');
  fs.closeSync(descriptor);
}

export const withTimers = (traits: Traits = {}): NodeAdapter => ({
  name: 'with timers', proposalsOutliveTerm: false, encryptsState: true,
  open({ directory, masterKey, raft }) {
    const { bug, habit, leak, leaseMs = 0, preparations = 0 } = traits;
    start(directory, masterKey, traits);
    const cipher = cipherOf(traits.cipher);
    let state: State = { active: '', ring: {}, values: {}, clock: 0, rounds: 0 };
    let [term, caughtUpIn, ledMs, version, closedFor] = [0, 0, 0, 0, 0];
    const leaseWaiters: (() => void)[] = [];

    const keyOf = (keyId: string) => {
      if (state.ring[keyId] === undefined) throw new Error(`the data key ${keyId} is missing`);
      return open(masterKey, Buffer.from(state.ring[keyId], 'hex'));
    };
    const encrypt = (value: string, keyId = state.active) =>
      ({ keyId, text: keyId === '' ? value : cipher.seal(keyOf(keyId), Buffer.from(value)).toString('base64') });
    const decrypt = ({ keyId, text }: Stored) =>
      keyId === '' ? text : cipher.open(keyOf(keyId), Buffer.from(text, 'base64')).toString();
    const leaked = (place: string, what: { value?: string; key?: Buffer }) => {
      const { characters, from = 0 } = leak ?? {};
      const bytes = characters === undefined ? what.key
        : Buffer.from(what.value?.slice(from).slice(0, characters) ?? '');
      return leak?.in === place && bytes !== undefined ? ENCODINGS[leak.as](bytes) : '';
    };
    const pack = (content: object, trailer = '', padding = 0) =>
      Buffer.from(`${JSON.stringify(content)}\n${trailer}${' '.repeat(padding)}`, 'latin1');
    const unpack = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes.subarray(0, bytes.indexOf(10))).toString());

    const catchUp = async () => {
      const mine = term;
      if (caughtUpIn === mine || (bug === 'keeps a flag from an earlier term' && caughtUpIn > 0)) return;
      await raft.barrier();
      caughtUpIn = mine;
    };
    /** A call that closes the write gate while it runs. */
    const gated = async (call: string, signal: AbortSignal, work: () => Promise<unknown>) => {
      const mine = term;
      const closes = call !== 'write' || bug === 'stays closed after a write times out';
      if (closes) closedFor += 1;
      await work().finally(() => {
        const isStuck = signal.aborted && bug === `stays closed after a ${call} times out`;
        if (closes && mine === term && !isStuck) closedFor -= 1;
      });
    };
    const newKey = () => {
      const key = randomBytes(cipher.keySize);
      const wrapped = seal(masterKey, key).toString('hex');
      return raft.propose(pack({ keyId: randomUUID(), wrapped }, leaked('entry', { key })));
    };

    return {
      read: (key) => state.values[key] && decrypt(state.values[key]),
      onLeadership(_, now) { [term, ledMs, closedFor] = [now, 0, 0]; },
      async write(key, value, signal) {
        if (ledMs < leaseMs && habit !== 'blocks during the lease') throw new Error('the old lease has not expired');
        if (ledMs < leaseMs) await new Promise<void>((resolve) => { leaseWaiters.push(resolve); });
        if (closedFor > 0) throw new Error('the gate is closed');
        const isEarly = bug === 'takes a version before it has caught up' && key in state.values;
        const early = isEarly ? Math.max(version, state.clock) + 1 : null;
        await gated('write', signal, async () => {
          await catchUp();
          await raft.propose(() => {
            version = early ?? Math.max(version, state.clock) + 1;
            return pack({ key, ...encrypt(value), version }, leaked('entry', { value }), traits.entryPadding);
          });
        });
      },
      async enableEncryption(signal) {
        await catchUp();
        if (state.active !== '') return;
        for (let left = preparations; left > 0; left -= 1) await raft.propose(pack({}));
        await gated('cutover', signal, newKey);
      },
      async rotateKey(signal) {
        if (bug === 'never rotates') throw new Error('not implemented');
        await catchUp();
        if (state.active === '') throw new Error('encryption is off');
        if (habit === 'rotates once' && Object.keys(state.ring).length > 1) throw new Error('an old key is in use');
        await gated('rotation', signal, newKey);
      },
      apply(_, data) {
        const { key, keyId, wrapped, round, ...rest } = unpack(data);
        if (key !== undefined) {
          const stored = { keyId, ...rest };
          const value = decrypt(stored);
          if (stored.version > (state.values[key]?.version ?? 0)) state.values[key] = stored;
          state.clock = Math.max(state.clock, stored.version);
          if (leak?.in === 'file') journal(directory, leaked('file', { value }), traits);
        } else if (wrapped !== undefined) {
          [state.ring[keyId], state.active, state.rounds] = [wrapped, keyId, 0];
          if (leak?.in === 'file') journal(directory, leaked('file', { key: keyOf(keyId) }), traits);
        } else if (round !== undefined) {
          if (round === '' && state.active !== '' && bug?.startsWith('timer')) throw new Error('a plaintext round');
          state.rounds += 1;
          if (state.rounds < 3 || round !== state.active || state.active === '') return;
          for (const stored of bug === 'retires a key that values need' ? [] : Object.values(state.values)) {
            Object.assign(stored, encrypt(decrypt(stored)));
          }
          state.ring = { [state.active]: state.ring[state.active]! };
        }
      },
      tick(ms) {
        ledMs += ms;
        if (ledMs >= leaseMs) for (const resolve of leaseWaiters.splice(0)) resolve();
        const values = Object.values(state.values);
        if (habit === 'compressed checkpoint') {
          fs.writeFileSync(join(directory, 'checkpoint'), deflateRawSync(values.map(decrypt).join()));
        }
        if (habit === 'encrypted checkpoint') fs.writeFileSync(join(directory, 'checkpoint'), JSON.stringify(values));
        if (leaseMs > 0 || closedFor > 0) return;
        const hasNoBarrier = bug === 'timer of a new leader does not wait' && caughtUpIn === 0;
        (hasNoBarrier ? Promise.resolve() : catchUp())
          .then(() => closedFor > 0 ? undefined : raft.propose(pack({ round: state.active }))).catch(ignore);
      },
      snapshot() {
        if (bug === 'never takes a snapshot') return null;
        const value = Object.values(state.values).map(decrypt).at(-1) ?? '';
        const key = state.active === '' ? undefined : keyOf(state.active);
        return pack(state, leaked('snapshot', { value, ...key && { key } }), traits.snapshotPadding);
      },
      restore({ data }) {
        if (bug === 'never takes a snapshot') throw new Error('not implemented');
        state = unpack(data);
      },
      close() {
        if (locked.delete(directory)) fs.rmSync(join(directory, 'store.pid'));
      },
    };
  },
});
