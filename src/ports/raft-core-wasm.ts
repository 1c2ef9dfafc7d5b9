/**
 * Implements the port `RaftCore` with tikv/raft-rs, compiled to WebAssembly. Each core is one instance of the module in
 * `raft-core/`.
 *
 * Implements no clause; `raft-core/src/lib.rs` defines the layout of all data that cross the boundary.
 */
import type {
  CoreEntry, CoreEntryKind, CoreHost, CoreProgress, CoreRole, CoreSnapshot, CoreStart, CoreStatus, CoreWork, MemberChange, RaftCore, StartCore,
} from './raft-core.js';

const KINDS: readonly CoreEntryKind[] = ['normal', 'change', 'joint-change'];
const ROLES: readonly CoreRole[] = ['follower', 'candidate', 'leader', 'pre-candidate'];
const CHANGES: readonly MemberChange['becomes'][] = ['voter', 'gone', 'learner'];
const [SNAPSHOT_MESSAGE, HEARTBEAT_ANSWER] = [7, 9];
const PROGRESS_LENGTH = 20; // id, index, flags
/**
 * The settings that differ from the defaults of raft-rs 0.7.0. The ticks are in group-node.ts, and `applied` is no
 * choice: without it, a restart would hand out applied entries again.
 *
 * - `pre_vote` (1): a member that returns from a partition does not end the term of the leader.
 * - `check_quorum` (2): a partitioned leader steps down, so its clients move on. Reads do not rely on it: they keep the
 *   default `ReadOnlyOption::Safe`, which asks a quorum each time.
 * - `batch_append` (8) must stay off. `try_batching` adds entries to a queued message without entries, whatever its
 *   previous index. The follower then acknowledges entries that it does not have. It also ignores `max_size_per_msg`.
 *   The module batches by itself: `propose` only appends, and `ready` sends all new entries together.
 */
const FLAGS = 0b0011;
/** `max_size_per_msg`. The default, 0, sends one entry in each message, also to a member that is far behind. */
const MESSAGE_BYTES = 512 * 1024;
/** `max_inflight_msgs`, as by default; and how much of the end of the log the module keeps in memory. */
const [MAX_INFLIGHT, CACHE_BYTES] = [256, 4 * 1024 * 1024];
/** The module's log level for errors. Only errors and panics are passed on. */
const ERROR_LEVEL = 2;

/** A `WebAssembly.Module`. Node's types declare neither it nor the global below. */
export type CompiledModule = object;

declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => CompiledModule;
  readonly Instance: new (module: CompiledModule, imports: object) => { readonly exports: unknown };
};

/** What the module exports. */
interface Calls {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly input_at: (length: number) => number;
  readonly output_at: () => number;
  readonly create: (length: number) => bigint;
  readonly tick: () => number;
  readonly campaign: () => bigint;
  readonly step: (length: number) => bigint;
  readonly propose: (length: number) => bigint;
  readonly propose_change: (length: number) => bigint;
  readonly apply_change: (kind: number, length: number) => bigint;
  readonly read_index: (length: number) => void;
  readonly transfer: (to: bigint) => void;
  readonly unreachable: (id: bigint) => void;
  readonly snapshot_sent: (id: bigint, arrived: number) => void;
  readonly status: () => number;
  readonly progress: () => number;
  readonly ready: () => number;
  readonly persisted: (number: bigint) => void;
  readonly applied: (index: bigint) => void;
  readonly fetched: (length: number) => void;
  readonly compact: (length: number) => void;
  readonly offer: (length: number) => void;
}

/** @clause base/leader-role */
export const compiled = (bytes: Uint8Array): CompiledModule => new WebAssembly.Module(bytes);

/** Returns a function that starts cores from one compiled module. @clause base/leader-role */
export const wasmCores = (module: CompiledModule): StartCore => (start, host) => new WasmCore(module, start, host);

class WasmCore implements RaftCore {
  readonly #calls: Calls;

  constructor(module: CompiledModule, start: CoreStart, { random, tell }: CoreHost) {
    const bytes = (at: number, length: number): Uint8Array => new Uint8Array(this.#calls.memory.buffer, at, length);
    const { exports } = new WebAssembly.Instance(module, { host: {
      random: (at: number, length: number) => { bytes(at, length).set(random(length)); },
      log: (level: number, at: number, length: number) => { if (level <= ERROR_LEVEL) tell(new TextDecoder().decode(bytes(at, length))); },
    } });
    this.#calls = exports as Calls;
    const { hard } = start;
    const code = this.#callWith('create', new Writer()
      .u64(start.id).u32(start.electionTicks).u32(start.heartbeatTicks).u32(FLAGS).u32(MESSAGE_BYTES).u32(MAX_INFLIGHT).u32(CACHE_BYTES)
      .u64(start.applied).u64(hard.term).u64(hard.vote).u64(hard.commit).snapshot(start.snapshot).u64(start.last)
      .many(start.terms, (to, { index, term }) => to.u64(index).u64(term))
      .many(start.changes, (to, { index, kind }) => to.u64(index).u32(KINDS.indexOf(kind))));
    if (code !== 0n) throw new Error(`the raft core does not start: ${code}`);
  }

  get status(): CoreStatus {
    const read = this.#output(this.#calls.status());
    const [term, leader, commit] = [read.u64(), read.u64(), read.u64()];
    read.u64(); // the applied index
    const [last, role] = [read.u64(), ROLES[read.u32()] ?? 'follower'];
    read.u32(); // the election timeout
    return { term, leader, commit, last, role, handsTo: read.u64() };
  }

  tick(): void {
    this.#calls.tick();
  }

  campaign(): void {
    this.#calls.campaign();
  }

  step(message: Uint8Array): boolean {
    this.#input(message);
    return this.#calls.step(message.length) === 0n;
  }

  propose(data: Uint8Array): bigint | null {
    this.#input(data);
    return indexOf(this.#calls.propose(data.length));
  }

  proposeChange(changes: readonly MemberChange[]): bigint | null {
    const asked = new Writer().u8(0);
    for (const { id, becomes } of changes) asked.u8(CHANGES.indexOf(becomes)).u64(id);
    return indexOf(this.#callWith('propose_change', asked));
  }

  applyChange({ kind, data }: CoreEntry): Uint8Array {
    this.#input(data);
    const length = this.#calls.apply_change(KINDS.indexOf(kind), data.length);
    if (length < 0n) throw new Error(`the raft core does not take a membership entry: ${length}`);
    return this.#output(Number(length)).rest();
  }

  readIndex(context: Uint8Array): void {
    this.#input(context);
    this.#calls.read_index(context.length);
  }

  transfer(to: bigint): void {
    this.#calls.transfer(to);
  }

  unreachable(id: bigint): void {
    this.#calls.unreachable(id);
  }

  snapshotSent(id: bigint, arrived: boolean): void {
    this.#calls.snapshot_sent(id, arrived ? 1 : 0);
  }

  work(): CoreWork | null {
    const length = this.#calls.ready();
    if (length === 0) return null;
    const read = this.#output(length);
    const [number, flags] = [read.u64(), read.u32()];
    const has = (bit: number): boolean => (flags & 1 << bit) !== 0;
    const hard = has(1) ? { term: read.u64(), vote: read.u64(), commit: read.u64() } : null;
    if (has(2)) read.skip(12); // leader and role, which `status` tells
    const snapshot = has(3) ? { index: read.u64(), term: read.u64(), members: read.bytes(), data: read.bytes() } : null;
    const [from, to] = [read.u64(), read.u64()];
    return {
      number, sendFirst: !has(4), hard, snapshot, committed: to === 0n ? null : { from, to }, wantsSnapshot: has(5),
      entries: read.many(() => ({ index: read.u64(), term: read.u64(), kind: KINDS[read.u32()] ?? 'normal', data: read.bytes() })),
      messages: read.many(() => {
        const [to, type] = [read.u64(), read.u32()];
        return { to, isSnapshot: type === SNAPSHOT_MESSAGE, isSign: type === HEARTBEAT_ANSWER, snapshot: read.u64(), data: read.bytes() };
      }),
      reads: read.many(() => ({ index: read.u64(), context: read.bytes() })),
      fetches: read.many(() => ({ from: read.u64(), before: read.u64() })),
    };
  }

  persisted(number: bigint): void {
    this.#calls.persisted(number);
  }

  applied(index: bigint): void {
    this.#calls.applied(index);
  }

  fetched(entries: readonly CoreEntry[]): void {
    this.#callWith('fetched', new Writer().many(entries, (to, { index, term, kind, data }) => to.u64(index).u64(term).u32(KINDS.indexOf(kind)).bytes(data)));
  }

  compacted(snapshot: CoreSnapshot): void {
    this.#callWith('compact', new Writer().snapshot(snapshot));
  }

  offer(snapshot: CoreSnapshot): void {
    this.#callWith('offer', new Writer().snapshot(snapshot));
  }

  progress(): readonly CoreProgress[] {
    const length = this.#calls.progress();
    const read = this.#output(length);
    return Array.from({ length: length / PROGRESS_LENGTH }, () => {
      const [id, has, flags] = [read.u64(), read.u64(), read.u32()];
      return { id, has, active: (flags & 1) !== 0, installs: (flags & 2) !== 0 };
    });
  }

  #input(bytes: Uint8Array): void {
    const at = this.#calls.input_at(bytes.length);
    new Uint8Array(this.#calls.memory.buffer, at, bytes.length).set(bytes);
  }

  #output(length: number): Reader {
    return new Reader(this.#calls.memory.buffer, this.#calls.output_at(), length);
  }

  #callWith<Name extends 'create' | 'propose_change' | 'fetched' | 'compact' | 'offer'>(call: Name, written: Writer): ReturnType<Calls[Name]> {
    const bytes = written.written();
    this.#input(bytes);
    return this.#calls[call](bytes.length) as ReturnType<Calls[Name]>;
  }
}

const indexOf = (answer: bigint): bigint | null => answer < 0n ? null : answer;

/** Writes little-endian integers. Byte strings and lists get a length prefix. */
class Writer {
  #bytes = new Uint8Array(256);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;

  u8(value: number): this {
    const at = this.#reserve(1);
    this.#view.setUint8(at, value);
    return this;
  }

  u32(value: number): this {
    const at = this.#reserve(4);
    this.#view.setUint32(at, value, true);
    return this;
  }

  u64(value: bigint): this {
    const at = this.#reserve(8);
    this.#view.setBigUint64(at, value, true);
    return this;
  }

  raw(bytes: Uint8Array): this {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
    return this;
  }

  bytes(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes);
  }

  many<Item>(items: readonly Item[], write: (to: this, item: Item) => unknown): this {
    this.u32(items.length);
    for (const item of items) write(this, item);
    return this;
  }

  snapshot({ index, term, members, data }: CoreSnapshot): this {
    return this.u64(index).u64(term).bytes(members).bytes(data);
  }

  written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  /**
   * Reserves space, and returns its offset. It may replace the buffer, so call it before reading `#view` or `#bytes`.
   */
  #reserve(length: number): number {
    const at = this.#at;
    this.#at += length;
    if (this.#at > this.#bytes.length) {
      const longer = new Uint8Array(Math.max(this.#bytes.length * 2, this.#at));
      longer.set(this.#bytes);
      this.#bytes = longer;
      this.#view = new DataView(longer.buffer);
    }
    return at;
  }
}

/** Reads the module's output. Byte strings are copied, since the module reuses its memory. */
class Reader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(buffer: ArrayBuffer, at: number, length: number) {
    this.#bytes = new Uint8Array(buffer, at, length);
    this.#view = new DataView(buffer, at, length);
  }

  u32(): number {
    return this.#view.getUint32(this.skip(4), true);
  }

  u64(): bigint {
    return this.#view.getBigUint64(this.skip(8), true);
  }

  bytes(): Uint8Array {
    const length = this.u32();
    const at = this.skip(length);
    return this.#bytes.slice(at, at + length);
  }

  many<Item>(read: () => Item): readonly Item[] {
    return Array.from({ length: this.u32() }, read);
  }

  rest(): Uint8Array {
    return this.#bytes.slice(this.#at);
  }

  /** Advances, and returns the previous offset. */
  skip(length: number): number {
    this.#at += length;
    return this.#at - length;
  }
}
