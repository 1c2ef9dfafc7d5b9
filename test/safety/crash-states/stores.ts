/** Stores with files for `--crash all`. Each variant is correct, or has one fault that only a crash shows. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { Entry, NodeAdapter, NodeContext, StoreNode } from '../../../conformance/index.js';
import { open, seal } from '../../support/safety-designs.js';
import { withReleases } from '../../support/safety-ringstore.js';

interface State { applied: number; encrypted: boolean; values: Record<string, string> }
type Change = Partial<Pick<State, 'encrypted' | 'values'>>;

/** The files of a node, and its format. */
class Files {
  readonly #directory: string;
  readonly #key: Uint8Array;

  constructor({ directory, masterKey }: NodeContext) {
    this.#directory = directory;
    this.#key = masterKey;
  }

  path = (name: string): string => join(this.#directory, name);
  read = (name: string): Buffer | null => fs.existsSync(this.path(name)) ? fs.readFileSync(this.path(name)) : null;

  write(name: string, bytes: Uint8Array | string, syncs: boolean, flags = 'w'): void {
    const descriptor = fs.openSync(this.path(name), flags);
    fs.writeFileSync(descriptor, bytes);
    if (syncs) fs.fsyncSync(descriptor);
    fs.closeSync(descriptor);
  }

  replace(name: string, bytes: Uint8Array | string, syncs = true, syncsDirectory = syncs): void {
    this.write(`${name}.tmp`, bytes, syncs);
    fs.renameSync(this.path(`${name}.tmp`), this.path(name));
    if (!syncsDirectory) return;
    const descriptor = fs.openSync(this.#directory, 'r');
    fs.fsyncSync(descriptor);
    fs.closeSync(descriptor);
  }

  encode(value: unknown, encrypted: boolean, nonce?: Uint8Array): Buffer {
    const text = Buffer.from(JSON.stringify(value));
    return Buffer.concat([Buffer.of(encrypted ? 2 : 1), encrypted ? seal(this.#key, text, nonce) : text]);
  }

  decode<Value = State>(bytes: Uint8Array): Value {
    const text = bytes[0] === 2 ? open(this.#key, bytes.subarray(1)) : Buffer.from(bytes.subarray(1));
    return JSON.parse(text.toString()) as Value;
  }

  load(name: string, dropsDamaged: boolean): State {
    const bytes = this.read(name);
    try {
      return bytes === null ? emptyState() : this.decode(bytes);
    } catch (error) {
      if (dropsDamaged) return emptyState();
      throw error;
    }
  }
}

const emptyState = (): State => ({ applied: 0, encrypted: false, values: {} });
const changed = (state: State, applied: number, change: Change): State =>
  ({ applied, encrypted: state.encrypted || change.encrypted === true, values: { ...state.values, ...change.values } });

function clientCalls({ raft }: NodeContext, files: Files, state: () => State, nonce = (): Buffer => randomBytes(12)):
Pick<StoreNode, 'read' | 'write' | 'enableEncryption' | 'onLeadership'> {
  return {
    onLeadership() {},
    read: (key) => state().values[key],
    async write(key, value) {
      await raft.barrier();
      const { encrypted } = state();
      await raft.propose(() => files.encode({ values: { [key]: value } }, encrypted, encrypted ? nonce() : undefined));
    },
    enableEncryption: () => raft.propose(files.encode({ encrypted: true }, false)),
  };
}

let hasRecovered = false;

/**
 * `restart-fails-once:MARK` and `recovery-fails-once:MARK` fail once among all processes, the latter only after a crash
 * in a write. `keeps-a-lock` fails at the second such recovery in a process.
 */
function failAtRestart(variant: string, files: Files): void {
  const hasCrashed = fs.existsSync(files.path('state.tmp'));
  const [, when, mark] = /^(restart|recovery)-fails-once:(.*)/.exec(variant) ?? [];
  if (mark !== undefined && !fs.existsSync(mark) && (when === 'restart' || hasCrashed)) {
    fs.writeFileSync(mark, '');
    throw new Error('a transient error');
  }
  if (variant !== 'keeps-a-lock' || !hasCrashed) return;
  if (hasRecovered) throw new Error('the directory is locked');
  hasRecovered = true;
  fs.rmSync(files.path('state.tmp'));
}

/** Its state is one file, and Raft keeps log and snapshot. */
export const stateFile = (variant: string): NodeAdapter => ({
  name: variant, proposalsOutliveTerm: true, encryptsState: true, syncs: variant !== 'claims-no-syncs',
  open(context) {
    const files = new Files(context);
    // These never sync their state, and drop a damaged file: Raft replays what they lose.
    const isLazy = ['lazy', 'applied-ahead', 'pointer-unsynced', 'counter-unsynced'].includes(variant);
    let state = files.load('state', isLazy);
    if (fs.existsSync(files.path('state'))) failAtRestart(variant, files);
    let counter = Number(files.read('counter') ?? 0);
    if (variant === 'applied-ahead') state.applied = Math.max(state.applied, Number(files.read('applied') ?? 0));
    if (variant === 'cutover-in-second-file') state.encrypted = files.read('cutover') !== null;
    if (variant === 'symbolic-link' && !fs.existsSync(files.path('here'))) fs.symlinkSync('.', files.path('here'));
    // Binding a socket makes a file with a system call that is not traced.
    const socket = variant === 'socket' ? createServer().listen(files.path('socket')) : null;
    if (variant === 'fragile-first-start' || variant === 'absolute-path') {
      if (files.read('home') === null) {
        if (variant === 'absolute-path') files.replace('home', context.directory);
        else files.write('home', context.directory, true);
      }
      if (files.read('home')?.toString() !== context.directory) throw new Error('home names another directory');
    }

    const save = (next: State): void => {
      state = next;
      if (variant === 'in-memory') return;
      if (variant === 'plaintext-temporary-file') {
        files.write('plain', JSON.stringify(state), false);
        fs.rmSync(files.path('plain'));
      }
      const syncs = !isLazy && variant !== 'no-fsync' && variant !== 'claims-no-syncs';
      files.replace('state', files.encode(state, state.encrypted), syncs);
      if (variant === 'applied-ahead') files.replace('applied', `${state.applied}`);
      if (variant === 'cutover-in-second-file' && state.encrypted) files.replace('cutover', '');
    };
    const countedNonce = (): Buffer => {
      counter += 1;
      files.replace('counter', `${counter}`, variant === 'counter');
      return Buffer.from(context.id + `${counter}`.padStart(10));
    };
    return {
      ...clientCalls(context, files, () => state, variant.startsWith('counter') ? countedNonce : undefined),
      applied: state.applied,
      close() { socket?.close(); },
      apply: (index, data) => save(changed(state, index, files.decode<Change>(data))),
      // A pointer only says that the state is in the files. That does for a node's own snapshot, if they are synced.
      snapshot: () => variant.startsWith('pointer') ? Buffer.from('see my files')
        : files.encode(state, state.encrypted),
      restore({ data }) {
        if (variant === 'saved-before-restore') {
          // Its library saves a snapshot first, so a restore that was cut short is repeated at the start.
          files.replace('restoring', '');
          fs.rmSync(files.path('state'), { force: true });
        }
        save(files.decode(data));
        fs.rmSync(files.path('restoring'), { force: true });
      },
      ...variant === 'saved-before-restore' && files.read('restoring') !== null && state.applied === 0 && {
        apply(index: number, data: Uint8Array) {
          if (state.applied === 0) throw new Error('the restore was not repeated');
          save(changed(state, index, files.decode<Change>(data)));
        },
      },
    };
  },
});

/** It keeps its own log and its own snapshot, and its state is in memory. */
export const ownFiles = (variant: string): NodeAdapter => ({
  name: variant, proposalsOutliveTerm: true, encryptsState: true, syncs: true,
  ownSnapshot: variant !== 'own-unseen' && !variant.startsWith('own-log-only'),
  open(context) {
    const files = new Files(context);
    // A damaged snapshot is dropped in silence, so Raft's copy could conceal the loss.
    let state = files.load('snapshot', true);

    // A line is an entry, and replaces the log from its index on. A torn last line is cut off.
    const text = files.read('log')?.toString() ?? '';
    const whole = variant === 'own-torn-tail' ? text : text.slice(0, text.lastIndexOf('\n') + 1);
    if (whole !== text) files.replace('log', whole);
    let log: Entry[] = [];
    const put = (entry: Entry): void => { log = [...log.filter(({ index }) => index < entry.index), entry]; };
    for (const line of whole.split('\n').filter((one) => one !== '')) {
      const [index, term, data] = JSON.parse(line) as [number, number, string];
      put({ index, term, data: Buffer.from(data, 'hex') });
    }
    const lastIndex = log.at(-1)?.index ?? Infinity;
    if (variant === 'own-install-in-two-steps' && lastIndex < state.applied) throw new Error('the log ends too early');

    const linesOf = (entries: readonly Entry[]): string => entries
      .map(({ index, term, data }) => `${JSON.stringify([index, term, Buffer.from(data).toString('hex')])}\n`).join('');
    const saveSnapshot = (kept: Entry[]): Buffer => {
      const bytes = files.encode(state, state.encrypted);
      files.replace('snapshot', bytes, variant !== 'own-snapshot-unsynced');
      log = kept;
      files.replace('log', linesOf(log));
      return bytes;
    };
    return {
      ...clientCalls(context, files, () => state),
      applied: state.applied,
      apply(index, data) { state = changed(state, index, data.length === 0 ? {} : files.decode<Change>(data)); },
      onAppend(entries) {
        files.write('log', linesOf(entries), variant !== 'own-log-unsynced', 'a');
        entries.forEach(put);
      },
      ...variant !== 'own-unseen' && { readLog: () => log },
      snapshot() {
        if (variant.startsWith('own-log-only')) {
          // Raft keeps the snapshot, so this call is the only one in which the store can compact its log.
          log = variant === 'own-log-only-drops-tail' ? [] : log.filter(({ index }) => index > state.applied);
          files.replace('log', linesOf(log));
          return files.encode(state, state.encrypted);
        }
        if (variant !== 'own-lazy-snapshot') return saveSnapshot(log.filter(({ index }) => index > state.applied));
        // It may lose the new snapshot, since it keeps its log.
        const bytes = files.encode(state, state.encrypted);
        files.replace('snapshot', bytes, true, false);
        return bytes;
      },
      restore({ data }) {
        state = files.decode(data);
        if (!variant.startsWith('own-log-only')) saveSnapshot([]);
      },
    };
  },
});

/** The store with a keyring, which fsyncs all its files. */
export const syncingRingstore = (fault: string): NodeAdapter => ({ ...withReleases(fault), syncs: true });

/** It saves its own snapshots, and has no `onAppend`. So it never sees a no-op, even if a snapshot ends in one. */
export const snapshotFile = (variant: string): NodeAdapter => ({
  name: variant, proposalsOutliveTerm: true, encryptsState: true, ownSnapshot: true,
  open(context) {
    const files = new Files(context);
    let state = files.load('snapshot', false);
    let previous = state;
    const save = (saved: State): Buffer => {
      files.replace('snapshot', files.encode(saved, saved.encrypted));
      return files.encode(state, state.encrypted);
    };
    return {
      ...clientCalls(context, files, () => state),
      applied: state.applied,
      apply(index, data) {
        previous = state;
        state = changed(state, index, files.decode<Change>(data));
      },
      snapshot: () => save(variant === 'one-entry-behind' ? previous : state),
      restore({ index, data }) {
        state = { ...files.decode(data), applied: index };
        previous = state;
        save(state);
      },
    };
  },
});

/** The store with a state file, plus some work at each start and after each entry. */
export const withChores = (chores: string): NodeAdapter => ({
  ...stateFile('in-memory'), name: chores, syncs: false,
  async open(context) {
    const files = new Files(context);
    const has = (chore: string): boolean => chores.split(' ').includes(chore);
    const isEmpty = (name: string): boolean => files.read(name)?.length === 0;
    const inPlace = ['manifest', 'index', 'vote', 'members', 'keyring'].filter(has);
    for (const name of inPlace.filter(isEmpty)) {
      if (has('cleans-up')) fs.rmSync(files.path(name));
      throw new Error(`the ${name} is empty`);
    }
    if (has('identity')) {
      // It overlooks a torn first start until it has data.
      if (isEmpty('identity') && files.read('data') !== null) throw new Error('the data has no identity');
      const isMissing = files.read('identity') === null || (isEmpty('identity') && has('repairs'));
      if (isMissing) files.write('identity', 'n', false);
    }
    const node = await stateFile('in-memory').open(context);
    return {
      ...node,
      async apply(index, data) {
        await node.apply(index, data);
        if (has('identity')) files.replace('data', `${index}`, false);
        for (const name of inPlace) files.write(name, `${index}`, false);
      },
      snapshot() {
        if (has('leaks')) files.write('copy', `${node.read('k02') as string} ${node.read('k03') as string}`, false);
        return node.snapshot?.() ?? null;
      },
    };
  },
});

/** Each append overwrites a prepared segment, which was renamed into place. The directory is never synced. */
export const segments = (sync: string): NodeAdapter => ({
  ...stateFile('in-memory'), name: sync, encryptsState: false,
  async open(context) {
    const files = new Files(context);
    const names = (): string[] => fs.readdirSync(context.directory).filter((name) => name.endsWith('.wal')).sort();
    const entriesIn = (name: string): Entry[] => (JSON.parse(`${files.read(name)}`) as Entry[])
      .map((entry) => ({ ...entry, data: Buffer.from(`${entry.data}`, 'hex') }));
    const node = await stateFile('in-memory').open(context);
    return {
      ...node,
      apply: (index, data) => data.length === 0 ? undefined : node.apply(index, data),
      onAppend(entries) {
        files.write('next.tmp', '[]'.padEnd(4_096), true);
        const descriptor = fs.openSync(files.path('next.tmp'), 'r+');
        fs.renameSync(files.path('next.tmp'), files.path(`${1_000 + names().length}.wal`));
        const inHex = entries.map((entry) => ({ ...entry, data: Buffer.from(entry.data).toString('hex') }));
        fs.writeSync(descriptor, JSON.stringify(inHex), 0);
        if (sync === 'fsync') fs.fsyncSync(descriptor);
        else fs.fdatasyncSync(descriptor);
        fs.closeSync(descriptor);
      },
      readLog: () => names().flatMap(entriesIn)
        .reduce<Entry[]>((log, entry) => [...log.filter(({ index }) => index < entry.index), entry], []),
    };
  },
});
