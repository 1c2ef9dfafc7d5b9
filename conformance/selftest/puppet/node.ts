/**
 * The nodes of the puppet: a small replica that answers rightly. It keeps its sidecar, its log and its state machine in a file each, and can die when it
 * has written one. puppet-leader.ts adds what a leader does.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { chained, EMPTY_CHAIN, snapshotHeader } from '../../suite/oracle/chain.js';
import { opened, proposalPayload } from '../../suite/oracle/envelope.js';
import { dataKey, fullNodeId } from '../../suite/oracle/keys.js';
import { keyChange } from '../../suite/oracle/read.js';
import type { AppliedMessage, LogEntryMessage, OperationAnswer, OperationArgs, OperationName } from '../../protocol/operations.js';

/** A reply without its id. */
export type Outcome = { readonly ok?: Readonly<Record<string, unknown>> } & Readonly<Record<string, unknown>>;

/** Ends an operation with another outcome than `ok`, or with the death of the node. */
export class Ended extends Error {
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super('an operation ended early');
    this.outcome = outcome;
  }
}
export const refused = (...reasons: readonly string[]): Ended => new Ended({ refused: { reasons } });

/** Methods with the names of operations. They return the members of `ok`, if there are any. */
type Operations = { readonly [Name in OperationName]?: (args: OperationArgs<Name>) => OperationAnswer<Name> | void };

export const FILES = { sidecar: 'encryption/keys.json', log: 'log/log.json', fsm: 'fsm/state.json' } as const;
type Role = keyof typeof FILES;
/** The one raft key that the nodes have. */
export const KEY = { id: 8, bytes: dataKey('raft-1') } as const;
/** The storage key of their bootstrap. They only report it. */
const STORAGE_KEY_ID = 7;

export class PuppetNode implements Operations {
  readonly id: string;
  /** Where its files are; null: in memory. */
  directory: string | null = null;
  readonly #files = new Map<string, string>();
  armed: { readonly point: string; nth: number } | null = null;
  #reached = false;
  deaths = 0;

  #open = false;
  sidecar = { epoch: 0, index: 0, cutover: 0 };
  log: readonly LogEntryMessage[] = [];
  fsm = { applied: 0, chain: '' };
  #commit = 0;
  #halted: string[] | null = null;

  constructor(id: string) {
    this.id = id;
  }

  /** Does the operation of that name. */
  answer(op: string, args: object): Outcome {
    try {
      if (!(op in this)) return { unsupported: { what: op } };
      if (!this.#open && !/^(open|close|disk\..*|crash\..*)$/.test(op)) throw new Error(`${this.id} is not open`);
      return { ok: { ...(this as unknown as Readonly<Record<string, (args: object) => object | undefined>>)[op]?.(args) } };
    } catch (error) {
      return error instanceof Ended ? error.outcome : { fault: { message: String(error) } };
    }
  }

  // ── Files and death ─────────────────────────────────────────────────────────────────────────────────────────

  #read<Content>(role: Role, none: Content): Content {
    const path = join(this.directory ?? '', FILES[role]);
    const text = this.directory === null ? this.#files.get(path) : existsSync(path) ? readFileSync(path, 'utf8') : undefined;
    try {
      return text === undefined ? none : JSON.parse(text) as Content;
    } catch {
      throw refused('json-syntax');
    }
  }

  /** Writes a file, and dies if it is armed for that. */
  write(role: Role, content: unknown): void {
    const path = join(this.directory ?? '', FILES[role]);
    if (this.directory === null) this.#files.set(path, JSON.stringify(content));
    else {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, JSON.stringify(content));
    }
    if (this.armed?.point !== role || (this.armed.nth -= 1) > 0) return;
    this.armed = null;
    this.#reached = true;
    throw new Ended({ ok: this.#die(role) });
  }

  'crash.arm'({ point, nth }: OperationArgs<'crash.arm'>) {
    this.armed = { point, nth };
    this.#reached = false;
  }

  'crash.disarm'() {
    this.armed = null;
    return { reached: this.#reached };
  }

  'crash.now'() {
    return this.#die('now');
  }

  #die(crashed: string) {
    this.#open = false;
    this.deaths += 1;
    return { crashed };
  }

  'disk.list'() {
    return { paths: [...this.#files.keys()] };
  }

  'disk.read'({ path }: OperationArgs<'disk.read'>) {
    const text = this.#files.get(path);
    return { data: text === undefined ? null : Buffer.from(text).toString('hex') };
  }

  'disk.write'({ path, data }: OperationArgs<'disk.write'>) {
    this.#files.set(path, Buffer.from(data, 'hex').toString());
  }

  'disk.remove'({ path }: OperationArgs<'disk.remove'>) {
    this.#files.delete(path);
  }

  // ── Log and state machine ───────────────────────────────────────────────────────────────────────────────────

  open({ disk, directory }: OperationArgs<'open'>) {
    this.directory = disk === 'dir' ? directory : null;
    [this.#commit, this.#halted] = [0, null];
    this.log = this.#read('log', []);
    this.fsm = this.#read('fsm', { applied: 0, chain: Buffer.from(EMPTY_CHAIN).toString('hex') });
    this.sidecar = this.#read('sidecar', { epoch: 0, index: 0, cutover: 0 });
    this.sidecar.epoch += 1;
    this.write('sidecar', this.sidecar);
    this.#open = true;
  }

  close() {
    this.#open = false;
  }

  append({ entries }: OperationArgs<'append'>) {
    const [from, first] = [Number(entries[0]?.index), this.first];
    this.log = [...this.log.filter(({ index }) => Number(index) < from), ...entries.filter(({ index }) => Number(index) >= first)];
    this.write('log', this.log);
    return { last: `${this.last}` };
  }

  commit({ to }: OperationArgs<'commit'>) {
    this.#commit = Math.max(this.#commit, Number(to));
  }

  apply({ to, step }: OperationArgs<'apply'>): OperationAnswer<'apply'> {
    const results: AppliedMessage[] = [];
    for (const entry of this.log.filter(({ index }) => Number(index) > this.fsm.applied && Number(index) <= Math.min(this.#commit, Number(to ?? Infinity)))) {
      this.applyOne(entry, results);
      if (step === true) break;
    }
    return { applied: `${this.fsm.applied}`, results };
  }

  state(): OperationAnswer<'state'> {
    const { epoch, index, cutover } = this.sidecar;
    return {
      ...this.fsm, applied: `${this.fsm.applied}`, cutover: `${cutover}`, wrap: this.wraps(), halted: this.#halted,
      sidecar: { index: `${index}`, cutover: `${cutover}`, storage: false, storage_cutover: '0' }, epochs: { storage: epoch, raft: epoch },
      keys: !this.#hasKeys && !this.wraps() ? [] : [
        { id: STORAGE_KEY_ID, purpose: 'storage', epoch: 0, loaded: true, active: true },
        { id: KEY.id, purpose: 'raft', epoch: 0, loaded: true, active: true },
      ],
      registry: !this.#hasKeys ? [] : [{ dek_id: KEY.id, full_node_id: `${fullNodeId('n1')}`, first_seen: 0, last_seen: 0 }],
      log: { first: this.last === 0 ? '0' : `${this.first}`, last: `${this.last}`, commit: `${this.#commit}` },
    };
  }

  'snapshot.take'(): OperationAnswer<'snapshot.take'> {
    const { applied } = this.fsm;
    const content = Buffer.from(JSON.stringify({ fsm: this.fsm, cutover: this.sidecar.cutover }));
    const term = this.log.find(({ index }) => index === `${applied}`)?.term ?? '1';
    return { index: `${applied}`, term, data: Buffer.concat([snapshotHeader(0n, BigInt(this.sidecar.cutover)), content]).toString('hex') };
  }

  'snapshot.install'({ data }: OperationArgs<'snapshot.install'>) {
    const text = Buffer.from(data, 'hex').toString('latin1');
    const { fsm, cutover } = JSON.parse(text.slice(text.indexOf('{'))) as { fsm: PuppetNode['fsm']; cutover: number };
    if (fsm.applied <= this.fsm.applied) throw refused('snapshot-old');
    this.sidecar = { ...this.sidecar, cutover, index: fsm.applied };
    this.write('sidecar', this.sidecar);
    [this.fsm, this.log, this.#commit] = [fsm, [], Math.max(this.#commit, fsm.applied)];
    this.write('fsm', fsm);
    return { applied: `${fsm.applied}` };
  }

  /** Its keys are fixed. It reports them once it has applied a bootstrap or a snapshot. */
  get #hasKeys(): boolean {
    const payloads = this.log.filter(({ index }) => Number(index) <= this.fsm.applied)
      .flatMap(({ data }) => proposalPayload(Buffer.from(data, 'hex')) ?? []);
    return this.first > 1 || payloads.some((payload) => keyChange(payload)?.does === 'bootstrap');
  }

  get first(): number {
    return Number(this.log[0]?.index ?? this.fsm.applied + 1);
  }

  get last(): number {
    return Number(this.log.at(-1)?.index ?? this.fsm.applied);
  }

  /** The cutover was applied, so payloads are sealed from here on. */
  wraps(): boolean {
    return this.sidecar.cutover !== 0;
  }

  /** The payload in an envelope; null when it does not open. */
  unsealed(envelope: Buffer): Buffer | null {
    return opened(envelope, (id) => id === KEY.id ? KEY.bytes : undefined);
  }

  protected applyOne({ index: at, data }: LogEntryMessage, results: AppliedMessage[]): void {
    const index = Number(at);
    const standing = proposalPayload(Buffer.from(data, 'hex'));
    const payload = standing !== null && this.wraps() && index > this.sidecar.cutover ? this.unsealed(standing) : standing;
    if (standing !== null && payload === null) {
      this.#halted = ['authentication-failed', 'raft-unwrap-failed'];
      throw new Ended({ halted: { reasons: this.#halted, index: at, results } });
    }
    if (payload !== null && keyChange(payload)?.does === 'cutover' && !this.wraps()) {
      this.sidecar = { ...this.sidecar, index, cutover: index };
      this.write('sidecar', this.sidecar);
    }
    const chain = payload === null ? this.fsm.chain : chained(Buffer.from(this.fsm.chain, 'hex'), BigInt(at), payload).toString('hex');
    this.fsm = { applied: index, chain };
    this.write('fsm', this.fsm);
    results.push({ index: at, outcome: payload === null ? 'skip' : 'apply' });
  }
}
