/** The kit for TypeScript: answers the protocol of the profile `safety` with the nodes of a `NodeAdapter`. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { helloArgs, PROTOCOL, type Request } from '../../protocol/messages.js';
import { MAX_DIGEST, MAX_SAFETY_LINE, safetyOperations, type Activity } from '../../protocol/safety.js';
import type { SafetyArgs, SafetyHello, SafetyOk, SafetyOperation } from '../../protocol/safety.js';
import { checked, serveLines, stdio, type Outcome } from '../serve.js';
import { ContractError, messageOf, traceOf, typeOf } from './errors.js';
import type { AdapterOfAnyKind, Entry } from './node-adapter.js';
import { RaftLog } from './raft-log.js';
import { RaftNode, type AnyNode, type Network } from './raft-node.js';

type Handlers = {
  readonly [Op in SafetyOperation]: (args: SafetyArgs<Op>, id: string) => Promise<SafetyOk<Op> | void> | void;
};
type WireEntry = SafetyArgs<'snapshot.install'>;

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const entryOf = ({ index, term, data }: WireEntry): Entry =>
  ({ index: Number(index), term: Number(term), data: Buffer.from(data, 'hex') });
const wireEntryOf = ({ index, term, data }: Entry): WireEntry =>
  ({ index: `${index}`, term: `${term}`, data: hex(data) });
const snapshotReply = (snapshot: Entry | null): SafetyOk<'compact'> =>
  snapshot === null ? {} : { snapshot: { index: `${snapshot.index}`, data: hex(snapshot.data) } };

export class Kit {
  readonly #network: Network;
  readonly #logs = new Map<string, RaftLog>();
  readonly #nodes = new Map<string, RaftNode>();
  readonly #calls = new Map<string, { readonly node: RaftNode; readonly abort: AbortController }>();
  readonly #answers: Activity['answers'] = [];
  /** The reasons of unhandled rejections since the last reply. */
  readonly #rejections: unknown[] = [];
  /** The store threw when `hello` opened it. Its methods are unknown then, so every later start halts too. */
  #probeFailure: Error | null = null;

  constructor(adapter: AdapterOfAnyKind) {
    this.#network = { adapter, isolated: new Set(), hints: new Set() };
  }

  /** A listener for `unhandledRejection`. One would end the store's process, so the next reply is a halt. */
  readonly onUnhandledRejection = (reason: unknown): void => {
    this.#rejections.push(reason);
  };

  readonly respond = async (asked: Request): Promise<Outcome> => {
    const { op, node = '' } = asked;
    try {
      if (op === 'hello') return { ok: await this.#hello(checked(helloArgs, asked)) };
      if (op === 'reset' || op === 'bye') {
        await this.#reset();
        return this.#haltByRejection() ?? { ok: {} };
      }
      if (!Object.hasOwn(safetyOperations, op)) return { unsupported: { what: op } };
      const args = checked(safetyOperations[op as SafetyOperation].args, asked);
      const handler = this.#handlers[op as SafetyOperation] as (args: unknown, id: string) => Promise<object | void>;
      try {
        const ok = { ...await handler(args, node), ...await this.#activity() };
        return this.#haltByRejection() ?? { ok };
      } catch (error) {
        if (error instanceof ContractError) throw error;
        return { halted: { reasons: [messageOf(error)], ...traceOf(error) } };
      }
    } catch (error) {
      return { fault: { message: messageOf(error), ...traceOf((error as Error).cause) } };
    }
  };

  #haltByRejection(): Outcome | null {
    if (this.#rejections.length === 0) return null;
    const [reason] = this.#rejections.splice(0);
    const message = `unhandled rejection (is an await missing?): ${messageOf(reason)}`;
    return { halted: { reasons: [message], ...traceOf(reason) } };
  }

  /** Opens a node once, to see which optional methods it has. Null: its start has thrown. @throws ContractError */
  async #probe(directory: string, kek: string): Promise<AnyNode | null> {
    try {
      await this.#handlers.open({ directory, kek }, 'n1');
      const { store } = this.#node('n1');
      checkMethods(this.#network.adapter, store);
      return store;
    } catch (cause) {
      if (cause instanceof ContractError) throw cause;
      this.#probeFailure = new Error(`its first start, in an empty directory, threw: ${messageOf(cause)}`, { cause });
      return null;
    } finally {
      await this.#reset();
    }
  }

  async #hello({ dataRoot, kek }: { readonly dataRoot: string; readonly kek: string }): Promise<SafetyHello> {
    const { adapter } = this.#network;
    const store = await this.#probe(mkdtempSync(join(dataRoot, 'hello-')), kek);
    // After a failed probe no case may be skipped for a missing method: each one reports that failure.
    const has = (method: keyof AnyNode): boolean => store === null || store[method] !== undefined;
    const { name, proposalsOutliveTerm, encryptsState = false, earlierGenerations } = adapter;
    const { encryption, encryptsBelowRaft, lateLeadership, dropsProposals, forwardsWrites, readIndex } = adapter;
    return {
      protocol: PROTOCOL.max,
      implementation: { name, language: 'TypeScript' },
      safety: {
        proposalsOutliveTerm, encryptsState, encryption, encryptsBelowRaft, lateLeadership, dropsProposals,
        forwardsWrites, readIndex,
        syncs: adapter.syncs,
        ownSnapshot: adapter.ownSnapshot,
        earlierGenerations: earlierGenerations?.map((one) => ({ name: one.name, encrypts: one.encrypts })),
        snapshots: has('restore'),
        rotation: has('rotateKey'),
        timers: has('tick'),
        ownLog: has('onAppend'),
        batches: has('applyBatch'),
        lateSnapshots: has('beginSnapshot'),
        digests: has('digest') ? true : undefined,
        partitions: true,
        loadsLog: true,
      },
    };
  }

  async #reset(): Promise<void> {
    // A node that has halted may throw again.
    await Promise.allSettled([...this.#nodes.keys()].map((id) => this.#close(id)));
    this.#logs.clear();
    this.#network.isolated.clear();
    this.#answers.length = 0;
  }

  readonly #handlers: Handlers = {
    'open': async ({ directory, kek, generation = Infinity }, id) => {
      const { adapter } = this.#network;
      const log = this.#logs.get(id) ?? new RaftLog();
      const node = new RaftNode(id, this.#network, log);
      this.#logs.set(id, log);
      this.#nodes.set(id, node);
      const context = { directory, masterKey: Buffer.from(kek, 'hex') };
      await node.open(adapter.earlierGenerations?.[generation] ?? adapter, context);
      if (this.#probeFailure !== null) throw this.#probeFailure;
      return { applied: `${node.applied}` };
    },
    'close': (_, id) => this.#close(id),
    'role': ({ is, term, leader = '' }, id) => is === 'leader' ? this.#node(id).lead(Number(term))
      : this.#node(id).follow(Number(term), this.#nodes.get(leader)),
    'propose': (args, id) => this.#begin(args.call, id, (store, signal) => {
      if (args.source === 'client-write') return store.write(args.key, args.value, signal);
      return store.rotateKey === undefined ? lacks('rotateKey') : store.rotateKey(signal);
    }),
    'cutover.begin': ({ call }, id) => this.#begin(call, id, (store, signal) =>
      store.enableEncryption === undefined ? lacks('enableEncryption') : store.enableEncryption(signal)),
    'cancel': ({ call }) => this.#calls.get(call)?.abort.abort(),
    'admit': async ({ ticket }, id) => {
      const entry = await this.#node(id).admit(ticket);
      return entry === null ? {} : { data: hex(entry.data) };
    },
    'append': ({ entries }, id) => this.#node(id).append(entries.map(entryOf)),
    'apply': ({ to }, id) => this.#node(id).apply(Number(to)),
    'read': async ({ keys }, id) => ({ values: await readAll(this.#node(id).store, keys) }),
    'digest': (_, id) => digestReply(this.#node(id).store),
    'tick': async ({ ms }, id) => { await this.#node(id).store.tick?.(ms); },
    'compact': async (_, id) => snapshotReply(await this.#node(id).compact()),
    'snapshot.install': async (snapshot, id) => ({ installed: await this.#node(id).install(entryOf(snapshot)) }),
    'partition': ({ isolated }, id) => {
      if (isolated) this.#network.isolated.add(id);
      else this.#network.isolated.delete(id);
    },
    'delay': (_, id) => this.#node(id).delay(),
    'deliver': async (_, id) => snapshotReply(await this.#node(id).deliver()),
    'drop': ({ ticket }, id) => this.#node(id).drop(ticket),
    'commit': ({ index }, id) => { this.#node(id).commit = Number(index); },
    'log.load': ({ snapshot, entries }, id) => {
      const log = new RaftLog();
      if (snapshot !== undefined) log.install(entryOf(snapshot));
      for (const entry of entries) log.put(entryOf(entry));
      this.#logs.set(id, log);
    },
    'log.read': async (_, id) => {
      const entries = await this.#node(id).store.readLog?.();
      return entries === undefined ? {} : { entries: entries.map(wireEntryOf) };
    },
  };

  #node(id: string): RaftNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`the node ${id} is not open`);
    return node;
  }

  /** The clients of a node that crashes get no answer. */
  async #close(id: string): Promise<void> {
    const node = this.#node(id);
    this.#nodes.delete(id);
    for (const [name, call] of this.#calls) if (call.node === node && this.#calls.delete(name)) call.abort.abort();
    await node.close();
    await nextTurn();
    await (node.store as AnyNode | undefined)?.idle?.();
  }

  #begin(call: string, id: string, run: (store: AnyNode, signal: AbortSignal) => unknown): void {
    const begun = { node: this.#node(id), abort: new AbortController() };
    this.#calls.set(call, begun);
    const end = (answer: { readonly error?: string }): void => {
      if (this.#calls.get(call) === begun && this.#calls.delete(call)) this.#answers.push({ call, ...answer });
    };
    new Promise((resolve) => { resolve(run(begun.node.store, begun.abort.signal)); })
      .then(() => end({}), (error: unknown) => end({ error: messageOf(error), ...traceOf(error) }));
  }

  /** Waits until all nodes are idle. One that becomes idle may have woken another, so it asks until nothing changes. */
  async #activity(): Promise<Activity> {
    const pending = (): Activity['pending'] =>
      [...this.#nodes].flatMap(([node, { pending: own }]) => [...own.keys()].map((ticket) => ({ node, ticket })));
    const busy = [...this.#nodes.values()].filter(({ store }) => store.idle !== undefined);
    await nextTurn();
    for (let before = '', now = '-'; busy.length > 0 && now !== before;) {
      for (const { store } of busy) await store.idle?.();
      await nextTurn();
      [before, now] = [now, JSON.stringify([pending(), this.#answers.length])];
    }
    const hints = [...this.#network.hints];
    this.#network.hints.clear();
    return { pending: pending(), answers: this.#answers.splice(0), ...hints.length > 0 && { hints } };
  }
}

const lacks = (method: string): Promise<never> => Promise.reject(new Error(`this generation has no ${method}`));

/** @throws ContractError */
function checkMethods({ encryption = 'by-call' }: AdapterOfAnyKind, store: AnyNode): void {
  const missing = (['apply', 'onLeadership', 'write', 'read'] as const)
    .find((name) => typeof store[name] !== 'function');
  if (missing !== undefined) throw new ContractError(`open: expected a node with the method ${missing}, got none`);
  if (encryption === 'by-call' && typeof store.enableEncryption !== 'function') {
    throw new ContractError('open: expected a node with the method enableEncryption, got none; '
      + 'if no call enables it, set adapter.encryption to "always" or "by-configuration"');
  }
  if (((store.snapshot ?? store.beginSnapshot) === undefined) !== (store.restore === undefined)) {
    throw new ContractError('open: expected a node with both snapshot and restore, or with neither');
  }
}

/** @throws ContractError */
async function readAll(store: AnyNode, keys: readonly string[]): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  for (const key of keys) {
    // Every apply is followed by a read of all keys, so a needless await would dominate long scenarios.
    const result = store.read(key);
    const value: unknown = (typeof result === 'object' ? await result : result) ?? null;
    if (value !== null && typeof value !== 'string') {
      throw new ContractError(`read: expected a string, null or undefined, got ${typeOf(value)}`);
    }
    values.push(value);
  }
  return values;
}

/** @throws ContractError */
async function digestReply(store: AnyNode): Promise<SafetyOk<'digest'>> {
  const digest: unknown = await store.digest?.() ?? null;
  if (digest === null) return {};
  if (typeof digest !== 'string') {
    throw new ContractError(`digest: expected a string, null or undefined, got ${typeOf(digest)}`);
  }
  if (digest.length > MAX_DIGEST) {
    throw new ContractError(`digest: expected at most ${MAX_DIGEST} characters, got ${digest.length}; return a hash`);
  }
  return { digest };
}

/**
 * Serves a store on stdin and stdout, so that `cutcheck run`, `explore` and `replay` can drive it. From then on,
 * `console.log` prints to stderr.
 */
export async function serveAdapter(adapter: AdapterOfAnyKind): Promise<void> {
  globalThis.console = new console.Console(process.stderr);
  const kit = new Kit(adapter);
  // A store with a listener of its own survives them.
  if (process.listenerCount('unhandledRejection') === 0) process.on('unhandledRejection', kit.onUnhandledRejection);
  await serveLines(kit.respond, stdio(), MAX_SAFETY_LINE);
}
