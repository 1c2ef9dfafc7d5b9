/**
 * Implements level L1 on top of five functions of your store. The kit does what is the same for every store: it
 * validates appends, tracks the commit index and halts, computes the chain, and maps your errors to reasons.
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
  /** `conf-change` is a membership change, in etcd's encoding. You may store its bytes and skip it when you apply. */
  readonly type: 'normal' | 'conf-change';
  /** Empty for the no-op of a new leader. */
  readonly data: Uint8Array;
}

/** The parameters of `Adapter.open`. */
export interface Place {
  /** The node's own data directory, which exists. */
  readonly directory: string;
  /** The Raft id of the node. */
  readonly node: string;
  /** The key-encryption key, which wraps the data keys in the log. */
  readonly kek: Uint8Array;
  /** If false, the store may skip its fsyncs. */
  readonly sync: boolean;
  /** Start options that differ from the defaults. They are sent only if you declare `start.options`. */
  readonly as: Members;
  /** If you declare `crash.points`, call it after each durable effect. The process may exit there. */
  readonly passed: (point: string) => void;
  /**
   * Call it before each write, if you declare `disk.failures`. It throws `ENOSPC` if that write is to fail.
   * The kit always sets it.
   */
  readonly writing?: (role: WrittenRole) => void;
}

/** Reports to the kit the payload that your state machine is about to get. */
export type Give = (payload: Uint8Array) => void;

export interface Store {
  /** Stops cleanly. */
  close(): void | Promise<void>;
  /** Truncates the log from the index of the first entry, and appends the entries durably. */
  append(entries: readonly Entry[]): void | Promise<void>;
  /**
   * Reads the entry at this index from the store's log, and applies it. Call `give` with the decrypted payload just
   * before the state machine gets it; do not call it for an entry that you skip. If the state machine refuses the
   * payload and the log continues, return the error. If the replica has to halt, throw it.
   */
  apply(index: bigint, give: Give): Error | void | Promise<Error | void>;
  state(): State | Promise<State>;
  /**
   * For a store that keeps part of its state only in memory. After a start, the kit calls it in order for each entry
   * that was applied before, so that you can rebuild that state. Throw if the entry can no longer be decrypted.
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
  /** Starts a store. It must not apply any entry yet. */
  readonly open: (place: Place) => Of | Promise<Of>;
  readonly reasons: Reasons;
  /** The state machine is only in memory, so each start replays the log. */
  readonly inMemory?: boolean;
  readonly decides?: Decisions;
  /** Further fields of the reply to `hello`, such as `caps` and `files`: see docs/protocol.md. */
  readonly declare?: Members;
  /** Needed only if your log entries have a different layout than cutcheck's. */
  readonly format?: OwnFormat;
  /** Handlers for further operations, such as `compact`. A handler that throws `Halted` halts the node. */
  readonly operations?: Readonly<Record<string, (store: Of, args: Members) => object | Promise<object>>>;
}

interface Kit { readonly name: string; readonly reasons: readonly string[]; readonly clauses: readonly string[] }

/** Lists the reasons and clauses that the kit decides in place of the store, so that the report can mark them. */
export function kitOf({ log = false, halts = false }: Decisions): Kit {
  return {
    name: 'TypeScript kit',
    reasons: [...log ? [] : ['log-gap', 'log-committed', 'commit-beyond-log'], ...halts ? [] : ['replica-halted']],
    clauses: [...log ? [] : ['base/log-append'], ...halts ? [] : ['base/halted-replica']],
  };
}

/** The `operations` that a halted replica refuses. */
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

/** The outcome of applying one entry. */
interface Result { readonly index: bigint; readonly outcome: 'apply' | 'skip' | 'reapply'; readonly refused?: readonly string[] }

/** One open node. */
export class Replica<Of extends Store> {
  readonly store: Of;
  readonly #past: Past;
  readonly #reasons: Reasons;
  readonly #translator: Translator | undefined;
  readonly #decides: Decisions;
  /** The applied index when the node was opened. */
  readonly #appliedAtOpen: bigint;
  #next: bigint;
  #commit = 0n;
  #halted: readonly string[] | null = null;
  /** A halt during the replay at start-up, which the next `apply` reports. */
  #pendingHalt: Halted | null = null;

  constructor(
    store: Of, { applied, first = 1n }: State, past: Past, reasons: Reasons, translator: Translator | undefined,
    decides: Decisions,
  ) {
    this.#decides = decides;
    [this.store, this.#past, this.#reasons, this.#translator, this.#appliedAtOpen] = [store, past, reasons, translator, applied];
    this.#next = store.again === undefined ? applied + 1n : first;
  }

  async append(entries: readonly Entry[]): Promise<object> {
    this.refuseIfHalted();
    const { fresh, refusal } = await this.#unstoredEntries(entries);
    const byStore = this.#decides.log === true;
    if (refusal !== undefined && !byStore) throw new Refused([refusal]);
    await this.#write(fresh, (byStore ? entries : fresh).map((entry) => this.#translated(entry)));
    const { last } = await this.store.state();
    return { last };
  }

  /** Appends an entry that this node has proposed as leader. Returns it in cutcheck's layout. */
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
      // The write may or may not have reached the log, so the replica halts.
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

  /** Returns the entries above the commit index, which must be written, or the refusal of base/log-append. */
  async #unstoredEntries(entries: readonly Entry[]): Promise<{ readonly fresh: readonly Entry[]; readonly refusal?: string }> {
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
      // Everything that a snapshot covers is committed.
      const { applied } = await this.store.state();
      if (applied > this.#commit) this.#commit = applied;
    }
    return reply;
  }

  /** Applies committed entries: all of them, those up to `to`, or with `step` until there is one result. */
  async apply(to: bigint | null, step: boolean): Promise<{ applied: bigint; results: readonly Result[] }> {
    this.refuseIfHalted();
    if (this.#halted !== null && this.#next > this.#commit) throw new Refused(['replica-halted']);
    const until = to === null || to > this.#commit ? this.#commit : to;
    const results: Result[] = [];
    try {
      if (this.#halted === null && this.#pendingHalt !== null) throw this.#pendingHalt;
      await this.#skipCovered();
      while (this.#next <= until && !(step && results.length > 0)) {
        const result = await this.#applyNext(results);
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

  /** Skips the entries that an installed snapshot covers, or that a compaction has removed. */
  async #skipCovered(): Promise<void> {
    const { applied, first = 1n } = await this.store.state();
    if (applied > this.#appliedAtOpen && applied >= this.#next) this.#next = applied + 1n;
    if (this.#next < first) this.#next = first;
  }

  /** Replays the entries that were applied before this start. */
  async replay(): Promise<readonly Result[]> {
    const { last } = await this.store.state();
    const { highest } = this.#past;
    const results: Result[] = [];
    try {
      while (this.#next <= highest && this.#next <= last) {
        const result = await this.#applyNext();
        if (result?.outcome === 'apply') results.push({ ...result, outcome: 'reapply' });
      }
    } catch (error) {
      if (!(error instanceof Halted)) throw error;
      this.#pendingHalt = error;
    }
    return results;
  }

  /**
   * Applies or replays the next entry. Returns null if a replay gave the state machine nothing.
   * @throws Halted, carrying `results`
   */
  async #applyNext(results: readonly Result[] = []): Promise<Result | null> {
    const index = this.#next;
    const again = index <= this.#appliedAtOpen;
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
    return refused === undefined ? { index, outcome } : { index, outcome, refused: this.#reasonsOfRefusal(refused) };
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

  #reasonsOfRefusal(refused: Error): readonly string[] {
    const found = reasonsOf(refused, this.#reasons);
    if (found.length === 0) throw new Error(`the state machine refused a payload with ${refused.name}, for which "reasons" has nothing`, { cause: refused });
    return found;
  }
}

const positionOf = ({ index, term }: { readonly index?: unknown; readonly term?: unknown }): [bigint, bigint] =>
  [BigInt(String(index)), BigInt(String(term))];

const asText = ({ term, type, data }: Entry): string => `${term}:${type}:${Buffer.from(data).toString('hex')}`;
