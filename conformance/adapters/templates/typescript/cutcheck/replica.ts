/**
 * Level L1 from five functions of your store. What is the same for every store is here: how far to apply, the results, which
 * appends a log refuses, the halted node, the chain, and the reasons of your errors.
 */
import { CrashPoints } from './crash-points.ts';
import { DiskErrors, type WrittenRole } from './disk-errors.ts';
import { Translator, type OwnFormat } from './entries.ts';
import { Past } from './past.ts';
import { Halted, reasonsOf, Refused, refusing, type Handler, type Members, type Reasons } from './serve.ts';
import type { State } from './state.ts';

export type { State };

/** An entry of the log. */
export interface Entry {
  readonly index: bigint;
  readonly term: bigint;
  /** `conf-change`: a change of members, in the form of etcd. You may keep its bytes and pass over it. */
  readonly type: 'normal' | 'conf-change';
  /** Empty for the first entry of a new leader. */
  readonly data: Uint8Array;
}

/** Where a node starts, and with what. */
export interface Place {
  /** It exists, and is for this node alone. */
  readonly directory: string;
  /** The Raft id of the node. */
  readonly node: string;
  /** The key under which the keys in the log are wrapped. */
  readonly kek: Uint8Array;
  /** False: the store may leave out its syncs. */
  readonly sync: boolean;
  /** Other start options than the usual ones. They only come if you declare `start.options`. */
  readonly as: Members;
  /** Call it behind each durable effect, if you declare `crash.points`. The process may end there. */
  readonly passed: (point: string) => void;
  /**
   * Call it before each write, if you declare `disk.failures`. It throws `ENOSPC` if that write is to fail.
   * The kit always sets it.
   */
  readonly writing?: (role: WrittenRole) => void;
}

/** Takes the payload that your state machine is about to get. */
export type Give = (payload: Uint8Array) => void;

export interface Store {
  /** Stops cleanly. */
  close(): void | Promise<void>;
  /** Puts entries into the log, durably, in the place of all from the first given index on. */
  append(entries: readonly Entry[]): void | Promise<void>;
  /**
   * Applies the entry at this index, which comes from the log of the store. Call `give` with the payload, decrypted, just before
   * the state machine gets it; do not call it for an entry that you pass over. If the state machine refuses the payload and the log goes
   * on, return the error. If the replica has to halt, throw it.
   */
  apply(index: bigint, give: Give): Error | void | Promise<Error | void>;
  state(): State | Promise<State>;
  /**
   * You may leave this out. After a start it gets the entries that were applied before it, in their order: give the state machine again what
   * it holds in memory only. Throw if such an entry can no longer be decrypted.
   */
  again?(index: bigint, give: Give): Error | void | Promise<Error | void>;
  /** Only with `decides`. Takes the commit index: refuses one beyond the log, and ignores a lower one. */
  commit?(index: bigint): void | Promise<void>;
}

/** What the store decides itself. The kit decides the rest, and the report marks those checks. Both need `commit`. */
export interface Decisions {
  /** `append` gets every append. It refuses a gap and a change of a committed entry, and skips what it has. */
  readonly log?: boolean;
  /** A halted store still gets the requests, and refuses them. */
  readonly halts?: boolean;
}

export interface Adapter<Of extends Store = Store> {
  /** What your store is called in reports. */
  readonly name: string;
  /** Starts a store, which applies nothing yet. */
  readonly open: (place: Place) => Of | Promise<Of>;
  readonly reasons: Reasons;
  /** The state machine is only in memory, so that each start applies the log again. */
  readonly inMemory?: boolean;
  readonly decides?: Decisions;
  /** More for the answer to `hello`, such as `caps` and `files`: docs/protocol.md. */
  readonly declare?: Members;
  /** Only if the entries of your log have another layout than those of cutcheck. */
  readonly format?: OwnFormat;
  /** Operations of your capabilities, such as `compact`, and of a leader. One that throws `Halted` halts the node. */
  readonly operations?: Readonly<Record<string, (store: Of, args: Members) => object | Promise<object>>>;
}

interface Kit { readonly name: string; readonly reasons: readonly string[]; readonly clauses: readonly string[] }

/** What the kit answers in place of the store. */
export function kitOf({ log = false, halts = false }: Decisions): Kit {
  return {
    name: 'TypeScript kit',
    reasons: [...log ? [] : ['log-gap', 'log-committed', 'commit-beyond-log'], ...halts ? [] : ['replica-halted']],
    clauses: [...log ? [] : ['base/log-append'], ...halts ? [] : ['base/halted-replica']],
  };
}

/** Those of `operations` that a halted replica refuses. */
const REFUSED_WHEN_HALTED = ['compact', 'snapshot.header', 'snapshot.take', 'snapshot.install'];

/** Answers all operations of level L1. */
export const replicas = <Of extends Store>(adapter: Adapter<Of>): Record<string, Handler> => host(adapter).handlers;

/** The operations of level L1, and the open replicas, on which level L2 builds. */
export interface Host<Of extends Store> {
  readonly handlers: Readonly<Record<string, Handler>>;
  readonly replica: (node: string) => Replica<Of>;
}

export function host<Of extends Store>(adapter: Adapter<Of>): Host<Of> {
  const { name, open, reasons, inMemory = false, decides = {}, declare = {}, format, operations = {} } = adapter;
  const nodes = new Map<string, Replica<Of>>();
  const crashes = new CrashPoints();
  const diskErrors = new DiskErrors();
  let kek: Uint8Array = new Uint8Array();
  let translator: Translator | undefined;
  const replica = (node: string): Replica<Of> => {
    const found = nodes.get(node);
    if (found === undefined) throw new Error(`the node ${node} is not open`);
    return found;
  };
  const close = async (node: string): Promise<object> => {
    const found = nodes.get(node);
    nodes.delete(node);
    await found?.store.close();
    return {};
  };
  const handlers: Record<string, Handler> = {
    'hello': (args) => {
      kek = Buffer.from(String(args['kek']), 'hex');
      if (format !== undefined) translator = new Translator(format, kek, String(args['dataRoot']));
      return {
        protocol: 1, implementation: { name, language: 'TypeScript' }, level: 'L1', profile: args['profile'],
        formats: {}, kit: kitOf(decides), ...format !== undefined && { wire: 'own' }, ...declare,
      };
    },
    'open': async (args, node) => {
      const directory = String(args['directory']);
      const place: Place = {
        directory, node, kek, sync: args['sync'] === true, as: (args['as'] ?? {}) as Members,
        passed: (point) => crashes.passed(node, point), writing: (role) => diskErrors.writing(node, role),
      };
      const store = await refusing(reasons, () => open(place));
      if ((decides.log === true || decides.halts === true) && store.commit === undefined) {
        throw new Error('"decides" needs the method commit(index) of the store');
      }
      const past = new Past(`${directory}.past`);
      const state = await store.state();
      past.started(state.applied, BigInt(String(declare['firstIndex'] ?? 1)));
      const opened = new Replica(store, state, past, reasons, translator, decides);
      nodes.set(node, opened);
      return inMemory ? { results: await opened.replay() } : {};
    },
    'close': (_, node) => close(node),
    'append': (args, node) => replica(node).append((args['entries'] as readonly Members[]).map(({ index, term, type, data }) =>
      ({ index: BigInt(String(index)), term: BigInt(String(term)), type: type === 'normal' ? type : 'conf-change', data: Buffer.from(String(data), 'hex') }))),
    'commit': ({ to }, node) => replica(node).commit(BigInt(String(to))),
    'apply': ({ to, step }, node) => replica(node).apply(to === undefined ? null : BigInt(String(to)), step === true),
    'state': (_, node) => replica(node).state(),
    'reset': async () => {
      diskErrors.healAll();
      for (const node of nodes.keys()) await close(node);
      return {};
    },
    ...crashes.handlers,
    ...diskErrors.handlers,
    ...Object.fromEntries(Object.entries(operations).map(([name, operation]): [string, Handler] =>
      [name, (args, node) => replica(node).delegate(name, args, (store) => operation(store, args))])),
  };
  return { handlers, replica };
}

/** What became of an entry. */
interface Result { readonly index: bigint; readonly outcome: 'apply' | 'skip' | 'reapply'; readonly refused?: readonly string[] }

/** One open node. */
export class Replica<Of extends Store> {
  readonly store: Of;
  readonly #past: Past;
  readonly #reasons: Reasons;
  readonly #translator: Translator | undefined;
  readonly #decides: Decisions;
  /** Up to here everything was applied before this start. */
  readonly #before: bigint;
  #next: bigint;
  #commit = 0n;
  #halted: readonly string[] | null = null;
  /** The start applied the log again, and had to halt: the next request to apply says so. */
  #waits: Halted | null = null;

  constructor(
    store: Of, { applied, first = 1n }: State, past: Past, reasons: Reasons, translator: Translator | undefined,
    decides: Decisions,
  ) {
    this.#decides = decides;
    [this.store, this.#past, this.#reasons, this.#translator, this.#before] = [store, past, reasons, translator, applied];
    this.#next = store.again === undefined ? applied + 1n : first;
  }

  async append(entries: readonly Entry[]): Promise<object> {
    this.refuseIfHalted();
    const { fresh, refusal } = await this.#fresh(entries);
    const byStore = this.#decides.log === true;
    if (refusal !== undefined && !byStore) throw new Refused([refusal]);
    await this.#write(fresh, (byStore ? entries : fresh).map((entry) => this.#translated(entry)));
    const { last } = await this.store.state();
    return { last };
  }

  /** Appends an entry that this node has made as leader. Returns it in the layout of cutcheck. */
  async appendOwn(own: Entry): Promise<Entry> {
    const entry = { ...own, data: this.#translator?.toSuite(own.index, own.data) ?? own.data };
    await this.#write([entry], [own]);
    return entry;
  }

  async #write(fresh: readonly Entry[], inTheLog: readonly Entry[]): Promise<void> {
    for (const entry of fresh) this.#past.appended(entry.index, asText(entry));
    try {
      if (inTheLog.length > 0) await refusing(this.#reasons, () => this.store.append(inTheLog));
    } catch (error) {
      // Nobody knows what the log has now.
      if (error instanceof Refused && error.reasons.includes('store-failure')) this.#halted = error.reasons;
      throw error;
    }
  }

  /** The term of the last entry, or 0 if the kit has not seen that entry. */
  async lastTerm(): Promise<bigint> {
    const { last } = await this.store.state();
    return BigInt(this.#past.entry(last)?.split(':')[0] ?? 0);
  }

  get commitIndex(): bigint {
    return this.#commit;
  }

  get isHalted(): boolean {
    return this.#halted !== null;
  }

  /** Follows base/log-append: the entries that the log does not have yet, or the reason to refuse them all. */
  async #fresh(entries: readonly Entry[]): Promise<{ readonly fresh: readonly Entry[]; readonly refusal?: string }> {
    const { applied, first = 1n, last } = await this.store.state();
    const kept = applied > this.#commit ? applied : this.#commit;
    const fresh: Entry[] = [];
    let end = last;
    for (const [at, entry] of entries.entries()) {
      const { index } = entry;
      if (index > end + 1n || (at > 0 && index !== end + 1n)) return { fresh: [], refusal: 'log-gap' };
      end = index;
      const differs = (this.#past.entry(index) ?? asText(entry)) !== asText(entry);
      if (index > kept) fresh.push(entry);
      else if (index >= first && differs) return { fresh: [], refusal: 'log-committed' };
    }
    return { fresh };
  }

  #translated(entry: Entry): Entry {
    if (this.#translator === undefined || entry.type !== 'normal') return entry;
    return { ...entry, data: this.#translator.toStore(entry.index, entry.data) };
  }

  async commit(to: bigint): Promise<object> {
    this.refuseIfHalted();
    const { log = false, halts = false } = this.#decides;
    const { last } = await this.store.state();
    if (!log && to > last) throw new Refused(['commit-beyond-log']);
    if (log || halts) await refusing(this.#reasons, () => this.store.commit?.(to));
    if (to > this.#commit) this.#commit = to;
    return {};
  }

  /** Runs one of the adapter's `operations`. */
  async delegate(name: string, args: Members, operation: (store: Of) => object | Promise<object>): Promise<object> {
    if (REFUSED_WHEN_HALTED.includes(name)) this.refuseIfHalted();
    if (name === 'snapshot.install') {
      // This comes first, since the process may crash inside the install. An old snapshot changes nothing.
      const [index, term] = positionOf(args);
      const { applied } = await this.store.state();
      if (index > applied) this.#past.installing(index, term);
    }
    let reply: object;
    try {
      reply = await refusing(this.#reasons, () => operation(this.store));
    } catch (error) {
      if (error instanceof Refused && error.cause instanceof Halted) this.#halted ??= error.reasons;
      throw error;
    }
    if (name === 'snapshot.take') this.#past.taken(...positionOf(reply));
    if (name === 'snapshot.install') {
      // What a snapshot stands for is committed.
      const { applied } = await this.store.state();
      if (applied > this.#commit) this.#commit = applied;
    }
    return reply;
  }

  /** Up to an index, or to the commit index; with `step` until there is a result. */
  async apply(to: bigint | null, step: boolean): Promise<{ applied: bigint; results: readonly Result[] }> {
    this.refuseIfHalted();
    if (this.#halted !== null && this.#next > this.#commit) throw new Refused(['replica-halted']);
    const until = to === null || to > this.#commit ? this.#commit : to;
    const results: Result[] = [];
    try {
      if (this.#halted === null && this.#waits !== null) throw this.#waits;
      await this.#passSnapshot();
      while (this.#next <= until && !(step && results.length > 0)) {
        const result = await this.#one(results);
        if (result !== null) results.push(result);
      }
    } catch (error) {
      if (!(error instanceof Halted)) throw error;
      if (this.#halted !== null && error.reasons.includes('replica-halted')) throw new Refused(error.reasons);
      this.#halted ??= error.reasons;
      throw error;
    }
    return { applied: (await this.store.state()).applied, results };
  }

  /** What a snapshot stands for is not applied. */
  async #passSnapshot(): Promise<void> {
    const { applied, first = 1n } = await this.store.state();
    if (applied > this.#before && applied >= this.#next) this.#next = applied + 1n;
    if (this.#next < first) this.#next = first;
  }

  /** Applies again what was applied before this start. */
  async replay(): Promise<readonly Result[]> {
    const { last } = await this.store.state();
    const { highest } = this.#past;
    const results: Result[] = [];
    try {
      while (this.#next <= highest && this.#next <= last) {
        const result = await this.#one();
        if (result?.outcome === 'apply') results.push({ ...result, outcome: 'reapply' });
      }
    } catch (error) {
      if (!(error instanceof Halted)) throw error;
      this.#waits = error;
    }
    return results;
  }

  /** The next entry. Null if it was applied before and has nothing to give again. @throws Halted with the results before it */
  async #one(results: readonly Result[] = []): Promise<Result | null> {
    const index = this.#next;
    const again = index <= this.#before;
    let given = false;
    const give = (payload: Uint8Array): void => {
      given = true;
      if (!again) this.#past.applying(index, payload);
    };
    if (!again) this.#past.applying(index, null);
    let refused: Error | void;
    try {
      refused = await (again ? this.store.again?.(index, give) : this.store.apply(index, give));
    } catch (error) {
      const reasons = reasonsOf(error, this.#reasons);
      if (reasons.length === 0) throw error;
      throw new Halted(reasons, index, results, { cause: error });
    }
    this.#next += 1n;
    this.#past.applied(index);
    if (again && !given) return null;
    const outcome = again ? 'reapply' : given ? 'apply' : 'skip';
    return refused === undefined ? { index, outcome } : { index, outcome, refused: this.#named(refused) };
  }

  async state(): Promise<object> {
    const { applied, last, first = 1n, ...more } = await this.store.state();
    return {
      applied, halted: this.#halted, chain: this.#past.chain(applied), chain_by_kit: more.chain === undefined,
      log: { first: last === 0n ? 0n : first, last, commit: this.#commit }, ...more,
    };
  }

  refuseIfHalted(): void {
    if (this.#halted !== null && this.#decides.halts !== true) throw new Refused(['replica-halted']);
  }

  #named(refused: Error): readonly string[] {
    const found = reasonsOf(refused, this.#reasons);
    if (found.length === 0) throw new Error(`the state machine refused a payload with ${refused.name}, for which "reasons" has nothing`, { cause: refused });
    return found;
  }
}

const positionOf = ({ index, term }: { readonly index?: unknown; readonly term?: unknown }): [bigint, bigint] =>
  [BigInt(String(index)), BigInt(String(term))];

const asText = ({ term, type, data }: Entry): string => `${term}:${type}:${Buffer.from(data).toString('hex')}`;
