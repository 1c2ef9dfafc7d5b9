/**
 * The payloads of a history. Keys, writers and epochs come from small sets, so they often collide with earlier ones.
 */
import { createHash } from 'node:crypto';
import { nodeIdOf } from '../../../suite/scenarios/expand.js';
import type { NodeName, Payload } from '../../../suite/scenarios/schema.js';
import { COLLIDING_WRITER, KNOWN_WRITER, type Writer } from '../../../suite/tables/entries.js';
import { rowOf, type Purpose } from '../../invariants/log-state.js';
import { KEYS } from '../history.js';
import type { Simulation } from './simulation.js';

/** The fields of one kind of payload. */
export type Fields<Kind extends string> = Extract<Payload, Record<Kind, unknown>>[Kind];

/** The longest line of the protocol that a history with large writes needs. */
const LINE_OF_LARGE_WRITES = 1 << 20;

export class Payloads {
  readonly #sim: Simulation;
  readonly #members: () => readonly NodeName[];
  /** The percentage of arguments that may conflict with the log. The published design halts at a conflict. */
  readonly #conflicts: number;
  /** The keys that some request has named. */
  readonly #used: Record<Purpose, string[]> = { raft: ['raft-1'], storage: ['storage-1'] };
  /** Repetitions of a text that take it past 256, 4,096, 16,384 and 65,536 bytes. Each is used once. */
  readonly #largeSizes: number[];

  constructor(sim: Simulation, members: () => readonly NodeName[]) {
    this.#sim = sim;
    this.#members = members;
    this.#conflicts = sim.swarm.pick(sim.isRepaired ? [0, 10, 25, 50] : sim.avoidsFlaws ? [0] : [0, 0, 10]);
    this.#largeSizes = sim.capabilities.maxLine < LINE_OF_LARGE_WRITES ? [] : sim.swarm.shuffled([11, 171, 683, 2731]);
  }

  /** No file has this text by chance, so the disks can be searched for it. */
  text(): Payload {
    const text = createHash('sha256').update(this.#sim.name('w')).digest('hex').slice(0, 24);
    const repeat = this.#sim.swarm.sometimes('large writes', 15) ? this.#largeSizes.pop() : undefined;
    return { text, ...repeat !== undefined && { repeat } };
  }

  /**
   * Usually a text. Else a request of any row of `base/first-byte-dispatch`, about as long as a header or an envelope.
   *
   * @param mayLookWrapped a repaired replica halts at plaintext that looks like an envelope, so its leader refuses that
   */
  write(mayLookWrapped: boolean, isOdd = this.#sim.swarm.sometimes('odd payloads', 50)): Payload {
    const { swarm, capabilities } = this.#sim;
    if (!isOdd || capabilities.has('text.encode')) return this.text();
    const bytes = swarm.percent(50) ? swarm.bytes(64) : new Uint8Array(64);
    bytes[0] = swarm.pick([0, 2, 8, 0xff, ...mayLookWrapped ? [1, 1, 1] : []]);
    const length = swarm.pick([0, 1, 8, 10, 33, 34, 35, 64]);
    return { hex: Buffer.from(bytes).toString('hex', 0, length) };
  }

  lease(): Payload {
    const { swarm } = this.#sim;
    const base = swarm.sometimes('large leases', 30) ? 2 ** swarm.pick([31, 32, 41]) : 0;
    return { lease: `${base + (swarm.between(-2, 20) + this.#sim.term) * 1000}` };
  }

  /** Undefined before the bootstrap. */
  activeKey(on: NodeName, purpose: Purpose): string | undefined {
    const state = this.#sim.logState(on);
    if (state !== null) return state.active?.[purpose].name;
    const id = this.#sim.state(on)?.keys?.find((key) => key.active && key.purpose === purpose)?.id;
    return Object.keys(KEYS).find((name) => KEYS[name] === id);
  }

  bootstrap(on: NodeName): Fields<'bootstrap'> {
    const { swarm } = this.#sim;
    const usesOtherKeys = this.activeKey(on, 'raft') !== undefined && swarm.percent(this.#conflicts);
    const [storage, raft] = usesOtherKeys ? ['other-storage', 'other-raft'] : ['storage-1', 'raft-1'];
    const leavesOut = !this.#sim.avoidsFlaws && swarm.has('unlisted members', 20);
    const members = this.#members().filter((node) => node === on || !leavesOut);
    const others = swarm.has('known writer') ? [KNOWN_WRITER] : [];
    const writers = [...members.map((node) => ({ node, epoch: 0 })), ...others];
    return { storage, raft, writers: writers.flatMap((writer) => [storage, raft].map((key) => ({ ...writer, key }))) };
  }

  /** After the storage cutover, the published design starts no node that lacks a row under the active storage key. */
  get encryptsStorage(): boolean {
    return !this.#sim.avoidsFlaws || this.#sim.swarm.has('storage cutover');
  }

  /** Null once the keys have run out. */
  rotation(on: NodeName, proposer: NodeName): Fields<'rotation'> | null {
    const { swarm, avoidsFlaws } = this.#sim;
    const purpose = swarm.percent(68) || (avoidsFlaws && this.encryptsStorage) ? 'raft' : 'storage';
    const isReused = !avoidsFlaws && swarm.sometimes('used keys', 45);
    const key = swarm.percent(this.#conflicts) ? this.#conflictingKey(purpose)
      : isReused ? swarm.pick(this.#used[purpose].slice(-3)) : this.freshKey(purpose);
    return key === undefined ? null : { key, purpose, proposer: this.#proposer(on, key, proposer, purpose) };
  }

  freshKey(purpose: Purpose): string | undefined {
    const key = `${purpose}-${this.#used[purpose].length + 1}`;
    if (!(key in KEYS)) return undefined;
    this.#used[purpose].push(key);
    return key;
  }

  /** A cutover of either kind. It is stale if it names a key that is not active. */
  cutover(on: NodeName, purpose: Purpose, proposer: NodeName): Fields<'cutover'> {
    const { swarm } = this.#sim;
    const active = this.activeKey(on, purpose) ?? `${purpose}-1`;
    const key = swarm.percent(this.#conflicts) ? swarm.pick(this.#used[purpose]) : active;
    return { key, proposer: this.#proposer(on, key, proposer, purpose) };
  }

  /** Registers a member, the known writer or a stranger, mostly under an active key. */
  registration(on: NodeName): Fields<'registration'> {
    const { swarm } = this.#sim;
    const purpose = swarm.pick(['raft', 'storage'] as const);
    const key = (swarm.percent(75) ? this.activeKey(on, purpose) : undefined) ?? swarm.pick(this.#used[purpose]);
    const isMember = this.#sim.isRepaired && swarm.sometimes('registered members', 50);
    const stranger = `${swarm.heavyTail(0.3, 2 ** 40)}`;
    const node = isMember ? swarm.pick(this.#members()) : swarm.pick([KNOWN_WRITER.node, stranger]);
    return { key, ...this.#writer(on, key, node) };
  }

  #conflictingKey(purpose: Purpose): string {
    const { swarm } = this.#sim;
    const used = swarm.pick(this.#used[purpose]);
    const impostor = `impostor-${used}`;
    return swarm.percent(70) && impostor in KEYS
      ? impostor : swarm.pick(this.#used[purpose === 'raft' ? 'storage' : 'raft']);
  }

  #proposer(on: NodeName, key: string, node: NodeName, purpose: Purpose): Writer {
    if (this.#sim.swarm.percent(this.#conflicts)) return this.#writer(on, key, KNOWN_WRITER.node);
    return { node, epoch: Math.max(this.#sim.state(node)?.epochs?.[purpose] ?? 0, this.#lastEpoch(on, key, node)) };
  }

  /** A writer with an epoch around that of its row. */
  #writer(on: NodeName, key: string, node: string): Writer {
    const { swarm } = this.#sim;
    const last = this.#lastEpoch(on, key, node);
    if (!swarm.percent(this.#conflicts)) {
      return { node, epoch: Math.min(60_000, last + swarm.pick([0, 1, 1, 2, 256, 32_768])) };
    }
    return swarm.percent(50) ? COLLIDING_WRITER : { node, epoch: Math.max(0, last - 1) };
  }

  #lastEpoch(on: NodeName, key: string, node: string): number {
    const state = this.#sim.logState(on);
    return (state && rowOf(state, KEYS[key] ?? 0, nodeIdOf(node))?.epoch) ?? 0;
  }
}
