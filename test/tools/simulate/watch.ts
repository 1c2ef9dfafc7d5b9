/**
 * Watches a simulated group: what its members append, commit and hold, against the invariants of spec/repair/invariants.md. It looks only at what is new, and
 * only from outside: at the ports, and at what the parts of a node say of themselves.
 */
import { hex } from '../../../src/base/bytes.js';
import { Refusal } from '../../../src/base/errors.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import { decodeProposal } from '../../../src/base/proposal-envelope.js';
import type { Design } from '../../../src/node/design.js';
import { KeyValues } from '../../../src/node/key-values.js';
import type { Leader } from '../../../src/node/leader.js';
import type { Replica } from '../../../src/node/replica.js';
import { acknowledgedIndex } from '../../../src/ports/raft-core-message.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import type { CoreEntry, RaftCore, StartCore } from '../../../src/ports/raft-core.js';
import { KEYS } from './keys.js';
import { holeOf, type Written } from './holes.js';
import { showing } from '../../support/shown-parts.js';

/** What the watch can find broken: invariants by their numbers, what clients see, and a program that fails. */
export type Broken = 'I1' | 'I2' | 'I5' | 'I6' | 'I8' | 'I11' | 'I12' | 'I13' | 'I14' | 'H6' | 'log' | 'history' | 'error'
  | 'match index' | 'membership' | 'halt' | 'two leaders' | 'values' | 'keys';

export interface Finding {
  readonly broken: Broken;
  readonly what: string;
  /** The hole that it exposes; null: none that is known. */
  readonly hole: string | null;
}

interface Watched {
  readonly name: string;
  readonly id: bigint;
  replica: Replica | null;
  leader: Leader | null;
  core: RaftCore | null;
  /** An operation of the replica is under way: what it says of itself is between two states. */
  busy: number;
  /** It came over the cutover by a snapshot. */
  crossed: boolean;
}

const [ENCRYPTED, ROTATION, CUTOVER] = [1, 5, 5];
/** The chains of the members are compared at every so many entries, and in the end. */
const COMPARED = 16n;

export class Watch {
  /** The first that was found. */
  finding: Finding | null = null;
  /** The cutover index, once a member has recorded one; 0: none. */
  cutover = 0n;
  /** The watch is reading a member's state, so no read may fail. */
  isLooking = false;
  readonly #strict: boolean;
  readonly #members = new Map<string, Watched>();
  /** By index and term. */
  readonly #written = new Map<string, Written>();
  /** The log of each member, also while it is down. */
  readonly #logs = new Map<string, Map<bigint, string>>();
  readonly #committed = new Map<bigint, string>();
  readonly #chains = new Map<bigint, { readonly chain: string; readonly name: string }>();
  /** The values of the clients' keys at each applied index, as the first member there had them. */
  readonly #values = new Map<bigint, { readonly values: string; readonly name: string }>();
  /** The leader of each term. */
  readonly #leaders = new Map<bigint, string>();
  readonly #looked = new Map<string, bigint>();
  /** Why the first member did not start that lacked nothing. It is helped up, and the run goes on: what else there is says more. */
  #down: Finding | null = null;
  /** Who waits for a cutover entry. */
  readonly #waiting: (() => void)[] = [];
  /** Members that stopped for good since the last look. */
  readonly #stops: (() => void)[] = [];

  /** @param strict also the invariants that restate rules, and that a design without the rule breaks before anything has happened */
  constructor(strict: boolean) {
    this.#strict = strict;
  }

  found(broken: Broken, what: string, hole: string | null = null): void {
    this.finding ??= { broken, what, hole };
  }

  /** The end of a run: if nothing else is wrong with it, there may be a member that did not start. */
  end(): Finding | null {
    return this.finding ??= this.#down;
  }

  // What the parts of a node are watched through

  /** The same design, and the replica and the leader side that a node of it opens are watched. */
  watched(design: Design, name: string): Design {
    return showing(design, { leader: (leader, replica) => {
      const member = this.#member(name);
      Object.assign(member, { replica, leader, busy: 0 });
      const install = replica.installSnapshot.bind(replica);
      replica.installSnapshot = async (snapshot) => {
        const before = replica.applied;
        const index = await this.#during(member, () => install(snapshot));
        if (this.cutover > before && this.cutover <= index) member.crossed = true;
        return index;
      };
      const apply = replica.apply.bind(replica);
      replica.apply = (options) => this.#during(member, () => apply(options));
    } });
  }

  /** Starts cores that show what they ask for. */
  cores(name: string): StartCore {
    return (start, host) => {
      const core = bundledCore(start, host);
      this.#member(name).core = core;
      const [work, step] = [core.work.bind(core), core.step.bind(core)];
      core.step = (message) => {
        const taken = step(message);
        if (acknowledgedIndex(message) > 0n) this.#checkMatchIndexes(name, core);
        return taken;
      };
      core.work = () => {
        const found = work();
        if (found === null) return found;
        if (found.entries.length > 0) this.#appended(name, core, found.entries);
        if (found.committed !== null) for (let index = found.committed.from; index <= found.committed.to; index += 1n) this.#commits(name, index);
        return found;
      };
      return core;
    };
  }

  /** Its process is gone. */
  gone(name: string): void {
    Object.assign(this.#member(name), { replica: null, leader: null, core: null });
  }

  halted(name: string, refusal: Refusal): void {
    this.#stops.push(() => this.found('I2', `${name} halts: ${refusal.message}`));
  }

  /** @returns up to where the sidecar of the member has all keys, if it does not start because it does not say so; null: it is broken */
  refusedStart(name: string, error: unknown): bigint | null {
    const what = `${name} does not start: ${error instanceof Error ? error.message : String(error)}`;
    const applied = this.#looked.get(name) ?? null;
    // A guard looks for entries that were cut off, though nothing is missing.
    if (error instanceof Refusal && error.reason === 'log-range' && applied !== null) {
      this.#down ??= { broken: 'I2', what, hole: 'H13a' };
      return applied;
    }
    this.#stops.push(() => this.found(error instanceof Refusal ? 'I2' : 'error', what));
    return null;
  }

  /** Has this leader applied the first entry of its term? */
  settled(name: string): boolean {
    return this.#member(name).leader?.standing.ownTermApplied === true;
  }

  /** The call that holds the gate of this member, and whether it is over. Then no step of it will open the gate. Null: no call holds it. */
  hold(name: string): { readonly call: string; readonly over: boolean } | null {
    const { leader } = this.#member(name);
    const call = leader?.state().hold ?? null;
    return leader === null || call === null ? null : { call, over: leader.report(call).phase === 'idle' };
  }

  /** Calls back when there is a first cutover entry in a log. */
  whenAppended(tell: () => void): void {
    this.#waiting.push(tell);
  }

  /** The cutover entries that were appended so far. */
  get cutoverEntries(): readonly Written[] {
    return [...this.#written.values()].filter(({ cutover }) => cutover);
  }

  isCommitted({ entry: { index, term } }: Written): boolean {
    return this.#committed.get(index) === `${index}.${term}`;
  }

  // What is looked at after each event

  look(): void {
    this.isLooking = true;
    for (const member of this.#members.values()) if (member.replica !== null && member.busy === 0) this.#lookAt(member, member.replica);
    this.isLooking = false;
    // An entry of the wrong form says more than the halt that follows from it.
    for (const tell of this.#stops.splice(0)) tell();
  }

  /** All members that run have the same state, as far as they have applied the same. */
  compare(): void {
    for (const { name, replica } of this.#members.values()) if (replica !== null) this.#compareChain(name, replica);
  }

  /** A rejected key entry leaves the same chain as an applied one. Call it when all members have caught up. */
  compareKeys(): void {
    const views = [...this.#members.values()].flatMap(({ name, replica }) => {
      if (replica === null) return [];
      const { keys, sidecar } = replica.state();
      const ids = keys.map(({ id, active }) => active ? `${id} (active)` : id).join(', ');
      return { name, has: `the keys ${ids}, and cutovers at ${sidecar?.cutover} and ${sidecar?.storageCutover}` };
    });
    if (new Set(views.map(({ has }) => has)).size <= 1) return;
    this.found('keys', views.map(({ name, has }) => `${name} has ${has}`).join('; '));
  }

  #lookAt(member: Watched, replica: Replica): void {
    const { name, leader } = member;
    const { applied, recorded, sealing } = replica;
    if (recorded !== 0n && this.cutover === 0n) this.#cutOver(recorded);
    const due = this.cutover !== 0n && applied >= this.cutover ? this.cutover : 0n;
    // The sidecar has it before the applied index has moved.
    if (recorded !== due && (due !== 0n || recorded !== this.cutover)) {
      this.found('I6', `${name} records ${recorded} at ${applied}, and the cutover index is ${this.cutover}`, member.crossed ? 'H3' : null);
    }
    if (applied !== this.#looked.get(name)) {
      this.#looked.set(name, applied);
      if (applied % COMPARED === 0n) this.#compareChain(name, replica);
      if (this.#strict) this.#compareValues(name, replica);
    }
    if (!this.#strict) return;
    if (due !== 0n && !sealing.on) this.found('I8', `${name} has applied the cutover entry and does not wrap`);
    if (sealing.on && due === 0n && replica.last < this.cutover) this.found('I8', `${name} wraps, and its log does not reach the cutover index`);
    // The gate of a deposed leader learns the new term after the next fsync. Until then the core refuses proposals.
    const leads = leader?.standing.leads === true && member.core?.status.role === 'leader';
    const pending = leads ? this.#pending(name, replica) : null;
    if (pending !== null && leader?.state().gate.users === true) this.found('H6', `the gate of ${name} is open, and the cutover entry at ${pending} is not applied`);
  }

  #compareChain(name: string, replica: Replica): void {
    const { applied, chain: bytes } = replica.state();
    const [known, chain] = [this.#chains.get(applied), hex(bytes)];
    if (known === undefined) this.#chains.set(applied, { chain, name });
    else if (known.chain !== chain) this.found('I13', `${name} and ${known.name} have applied the same up to ${applied}, and have different states`, this.#member(name).crossed || this.#member(known.name).crossed ? 'H3' : null);
  }

  /** A snapshot brings its digest along, so equal digests do not show that it brought its values. */
  #compareValues(name: string, { applied, requests, halted }: Replica): void {
    if (!(requests instanceof KeyValues) || halted !== null) return;
    const valueOf = (key: string): string => Buffer.from(requests.get(Buffer.from(key)) ?? []).toString();
    const values = KEYS.map((key) => `${key}=${valueOf(key)}`).join(' ');
    const known = this.#values.get(applied) ?? { values, name };
    this.#values.set(applied, known);
    if (known.values === values) return;
    this.found('values', `at the applied index ${applied}, ${name} has ${values}, and ${known.name} ${known.values}`);
  }

  // The log

  /** Every leader appends a no-op, so none escapes this check. */
  #checkLeader(name: string, term: bigint): void {
    const known = this.#leaders.get(term) ?? name;
    this.#leaders.set(term, known);
    if (known !== name) this.found('two leaders', `${known} and ${name} both lead term ${term}`);
  }

  /** A leader never counts a follower of its term for more entries than it has. A replaced disk ends the term here. */
  #checkMatchIndexes(leader: string, core: RaftCore): void {
    const [progress, { term }] = [core.progress?.() ?? [], core.status];
    for (const { name, id, core: follower } of this.#members.values()) {
      const [counted, own] = [progress.find((one) => one.id === id), follower?.status];
      if (counted === undefined || counted.installs || own?.term !== term || counted.has <= own.last) continue;
      this.found('match index', `${leader} counts ${name} for ${counted.has} entries, and its log ends at ${own.last}`);
    }
  }

  #appended(name: string, core: RaftCore, entries: readonly CoreEntry[]): void {
    const { role, term } = core.status;
    if (role === 'leader') this.#checkLeader(name, term);
    const log = this.#logs.get(name) ?? new Map<bigint, string>();
    this.#logs.set(name, log);
    for (const entry of entries) {
      const at = `${entry.index}.${entry.term}`;
      log.set(entry.index, at);
      if (entry.kind !== 'normal' || entry.data.length === 0 || this.#written.has(at)) continue;
      const { payload } = decodeProposal(entry.data);
      const own = role === 'leader' && entry.term === term;
      const cutover = payload[0] === ROTATION && payload[2] === CUTOVER;
      const { replica, crossed } = this.#member(name);
      const author = own && replica !== null ? { name, applied: replica.applied, wraps: replica.sealing.on, crossed } : null;
      const written = { entry, sealed: payload[0] === ENCRYPTED, tag: payload[0] ?? 0, cutover, author };
      if (this.#strict && own && replica !== null) {
        const pending = this.#pending(name, replica, entry.index);
        if (pending !== null) this.found('I5', `${name} appends ${entry.index} after the cutover entry at ${pending}, which it has not applied`);
      }
      this.#written.set(at, written);
      if (cutover) for (const tell of this.#waiting.splice(0)) tell();
    }
  }

  /** The cutover entry that a member has in its log and has not applied. After its last entry there is only what it has lost. */
  #pending(name: string, { applied, last }: Replica, before = last + 1n): bigint | null {
    const log = this.#logs.get(name);
    return this.cutoverEntries.find(({ entry: { index, term } }) => index > applied && index < before && log?.get(index) === `${index}.${term}`)?.entry.index ?? null;
  }

  #commits(name: string, index: bigint): void {
    const at = this.#logs.get(name)?.get(index);
    if (at === undefined) return;
    const known = this.#committed.get(index);
    if (known === undefined) {
      this.#committed.set(index, at);
      this.#judge(index);
    } else if (known !== at) {
      this.found('log', `${name} commits the entry ${at} at ${index}, where ${known} is committed`);
    }
  }

  #cutOver(index: bigint): void {
    this.cutover = index;
    for (const at of this.#committed.keys()) this.#judge(at);
  }

  /** Plain below the cutover index, wrapped above. */
  #judge(index: bigint): void {
    const written = this.#written.get(this.#committed.get(index) ?? '');
    if (written === undefined || index === this.cutover || this.finding !== null) return;
    const above = this.cutover !== 0n && index > this.cutover;
    if (written.sealed === above) return;
    const cut = this.#written.get(this.#committed.get(this.cutover) ?? '');
    this.found('I1', `the entry at ${index} is ${written.sealed ? 'wrapped' : 'plaintext'}, and the cutover index is ${this.cutover || 'not set'}`, above && cut ? holeOf(written, cut) : null);
  }

  async #during<T>(member: Watched, operation: () => Promise<T>): Promise<T> {
    member.busy += 1;
    try {
      return await operation();
    } finally {
      member.busy -= 1;
    }
  }

  #member(name: string): Watched {
    const member = this.#members.get(name) ?? { name, id: deriveNodeId(name), replica: null, leader: null, core: null, busy: 0, crossed: false };
    this.#members.set(name, member);
    return member;
  }
}
