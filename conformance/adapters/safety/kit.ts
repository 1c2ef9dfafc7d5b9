/** The kit for TypeScript: answers the protocol of the profile `safety` with the nodes of a `NodeAdapter`. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { helloArgs, PROTOCOL, type Request } from '../../protocol/messages.js';
import { safetyOperations, type Activity, type SafetyHello } from '../../protocol/safety.js';
import type { SafetyArgs, SafetyOk, SafetyOperation } from '../../protocol/safety.js';
import { checked, outcomeOf, serveLines, stdio, type Outcome } from '../serve.js';
import type { Entry, NodeAdapter } from './node-adapter.js';
import { RaftLog, RaftNode } from './raft-node.js';

type Handlers = {
  readonly [Op in SafetyOperation]: (args: SafetyArgs<Op>, id: string) => Promise<SafetyOk<Op> | void> | void;
};

const REQUIRED = ['apply', 'onLeadership', 'write', 'read', 'enableEncryption'] as const;

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error)) || 'error';
const entryOf = ({ index, term, data }: SafetyArgs<'snapshot.install'>): Entry =>
  ({ index: Number(index), term: Number(term), data: Buffer.from(data, 'hex') });

export class Kit {
  readonly #adapter: NodeAdapter;
  readonly #logs = new Map<string, RaftLog>();
  readonly #nodes = new Map<string, RaftNode>();
  readonly #calls = new Map<string, { readonly node: RaftNode; readonly abort: AbortController }>();
  readonly #answers: Activity['answers'] = [];

  constructor(adapter: NodeAdapter) {
    this.#adapter = adapter;
  }

  readonly respond = async (asked: Request): Promise<Outcome> => {
    const { op, node = '' } = asked;
    try {
      if (op === 'hello') return { ok: await this.#hello(checked(helloArgs, asked)) };
      if (op === 'reset' || op === 'bye') return { ok: await this.#reset() };
      if (!Object.hasOwn(safetyOperations, op)) return { unsupported: { what: op } };
      const args = checked(safetyOperations[op as SafetyOperation].args, asked);
      const handler = this.#handlers[op as SafetyOperation] as (args: unknown, id: string) => Promise<object | void>;
      try {
        return { ok: { ...await handler(args, node), ...await this.#activity() } };
      } catch (error) {
        return { halted: { reasons: [messageOf(error)] } };
      }
    } catch (error) {
      return outcomeOf(error);
    }
  };

  /** Opens a node once, to see which optional methods it has. */
  async #hello({ dataRoot, kek }: { readonly dataRoot: string; readonly kek: string }): Promise<SafetyHello> {
    await this.#handlers.open({ directory: mkdtempSync(join(dataRoot, 'hello-')), kek }, 'n1');
    const { store } = this.#node('n1');
    const missing = REQUIRED.find((name) => typeof (store as Partial<typeof store> | undefined)?.[name] !== 'function');
    if (missing !== undefined) throw new Error(`open: expected a node with the method ${missing}, got none`);
    await this.#reset();
    if ((store.snapshot === undefined) !== (store.restore === undefined)) {
      throw new Error('open: expected a node with both snapshot and restore, or with neither');
    }
    const { name, proposalsOutliveTerm, encryptsState = false } = this.#adapter;
    return {
      protocol: PROTOCOL.max,
      implementation: { name, language: 'TypeScript' },
      safety: {
        proposalsOutliveTerm, encryptsState,
        snapshots: store.snapshot !== undefined,
        rotation: store.rotateKey !== undefined,
        timers: store.tick !== undefined,
      },
    };
  }

  async #reset(): Promise<Record<string, never>> {
    // A node that has halted may throw again.
    await Promise.allSettled([...this.#nodes.keys()].map((id) => this.#close(id)));
    this.#logs.clear();
    this.#answers.length = 0;
    return {};
  }

  readonly #handlers: Handlers = {
    'open': async ({ directory, kek }, id) => {
      const log = this.#logs.get(id) ?? new RaftLog();
      const node = new RaftNode(this.#adapter, log);
      this.#logs.set(id, log);
      this.#nodes.set(id, node);
      await node.open({ id, directory, masterKey: Buffer.from(kek, 'hex') });
      return { applied: `${node.applied}` };
    },
    'close': (_, id) => this.#close(id),
    'role': ({ is, term, leader = '' }, id) => is === 'leader' ? this.#node(id).lead(Number(term))
      : this.#node(id).follow(Number(term), this.#nodes.get(leader)),
    'propose': (args, id) => this.#begin(args.call, id, ({ store }, signal) =>
      args.source === 'rotation' ? store.rotateKey?.(signal) : store.write(args.key, args.value, signal)),
    'cutover.begin': ({ call }, id) => this.#begin(call, id, ({ store }, signal) => store.enableEncryption(signal)),
    'cancel': ({ call }) => this.#calls.get(call)?.abort.abort(),
    'admit': async ({ ticket }, id) => {
      const entry = await this.#node(id).admit(ticket);
      return entry === null ? {} : { data: hex(entry.data) };
    },
    'append': ({ entries }, id) => this.#node(id).append(entries.map(entryOf)),
    'apply': ({ to }, id) => this.#node(id).apply(Number(to)),
    'read': async ({ keys }, id) => {
      const values: (string | null)[] = [];
      for (const key of keys) values.push(await this.#node(id).store.read(key) ?? null);
      return { values };
    },
    'tick': async ({ ms }, id) => { await this.#node(id).store.tick?.(ms); },
    'compact': async (_, id) => {
      const snapshot = await this.#node(id).compact();
      return snapshot === null ? {} : { snapshot: { index: `${snapshot.index}`, data: hex(snapshot.data) } };
    },
    'snapshot.install': async (snapshot, id) => ({ installed: await this.#node(id).install(entryOf(snapshot)) }),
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
    await node.store.idle?.();
  }

  #begin(call: string, id: string, run: (node: RaftNode, signal: AbortSignal) => unknown): void {
    const begun = { node: this.#node(id), abort: new AbortController() };
    this.#calls.set(call, begun);
    const end = (answer: { readonly error?: string }): void => {
      if (this.#calls.get(call) === begun && this.#calls.delete(call)) this.#answers.push({ call, ...answer });
    };
    new Promise((resolve) => { resolve(run(begun.node, begun.abort.signal)); })
      .then(() => end({}), (error: unknown) => end({ error: messageOf(error) }));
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
    return { pending: pending(), answers: this.#answers.splice(0) };
  }
}

/**
 * Serves a store on stdin and stdout, so that `cutcheck run`, `explore` and `replay` can drive it. From then on,
 * `console.log` prints to stderr.
 */
export async function serveAdapter(adapter: NodeAdapter): Promise<void> {
  globalThis.console = new console.Console(process.stderr);
  await serveLines(new Kit(adapter).respond, stdio());
}
