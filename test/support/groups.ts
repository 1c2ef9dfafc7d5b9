/** A simulated group for tests: its members do what a test asks for, and nothing else happens to them. */
import type { AdminAnswer } from '../../src/6E-1/admin-answers.js';
import type { AdminRequest, AdminRpc } from '../../src/6E-1/admin-messages.js';
import type { GroupChange } from '../../src/group/group-members.js';
import type { GroupNode, GroupOptions } from '../../src/group/group-node.js';
import type { Design } from '../../src/node/design.js';
import { replicaPaths } from '../../src/node/replica-paths.js';
import { bundledCore } from '../../src/ports/raft-core-module.js';
import type { Store } from '../../src/ports/store.js';
import { SimulatedGroup } from '../tools/simulate/group.js';
import { DIRECTORY, type DiskImage } from '../tools/simulate/machine.js';
import { Life, World } from '../tools/simulate/world.js';
import { kek, sound, wrapped } from './replica-logs.js';
import { deriveNodeId } from '../../src/base/ids.js';

/** Nothing that a test waits for takes longer. */
const [LOOK_MS, LONGEST_MS] = [5, 300_000];
export const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const never = new AbortController().signal;

export class TestGroup {
  readonly #world = new World();
  readonly #group: SimulatedGroup;
  #refused: unknown = null;

  private constructor(
    names: readonly string[], options: Partial<GroupOptions>, ops: (name: string) => Design,
    open?: typeof GroupNode.open,
  ) {
    this.#group = new SimulatedGroup({
      world: this.#world, seed: 1, design: sound, kek, options: { longestLog: 2_000, ...options }, quiet: true, tell: () => {},
      ...open && { open },
      watch: {
        watched: (_ops, name) => ops(name), cores: () => bundledCore, gone: () => {}, halted: () => {}, settled: () => true,
        refusedStart: (_name, error) => {
          this.#refused = error;
          return null;
        },
      },
    }, names);
  }

  static async start(
    names: readonly string[] = ['n1', 'n2', 'n3'], options: Partial<GroupOptions> = {},
    ops: (name: string) => Design = () => sound, open?: typeof GroupNode.open,
  ): Promise<TestGroup> {
    const group = new TestGroup(names, options, ops, open);
    for (const name of names) await group.open(name);
    return group;
  }

  /** Three voters that began as the single node n1, which leads. */
  static async grown(): Promise<TestGroup> {
    const group = await TestGroup.start(['n1']);
    await group.leader();
    for (const name of ['n2', 'n3']) {
      await group.join(name, 'n1');
      for (const change of ['add', 'promote'] as const) {
        await group.change('n1', change, name);
        await group.wait(300);
      }
    }
    return group;
  }

  get names(): readonly string[] {
    return [...this.#group.members.keys()];
  }

  node(name: string): GroupNode {
    const node = this.#group.node(name);
    if (node === null) throw new Error(`${name} is down`);
    return node;
  }

  /** Those that run. */
  get up(): readonly GroupNode[] {
    return this.#group.nodes;
  }

  /** A node of an empty directory that is to join, as one of the members has told it of the group. */
  async join(name: string, at: string, more: Partial<GroupOptions> = {}): Promise<void> {
    await this.open(name, { joins: () => Promise.resolve(this.node(at).members.kept), ...more });
  }

  async change(at: string, change: GroupChange, name: string): Promise<void> {
    await this.during(this.node(at).changeMember(change, name, never));
  }

  async open(name: string, more: Partial<GroupOptions> = {}): Promise<GroupNode> {
    this.#refused = null;
    this.#group.start(name, more);
    await this.until(() => this.#group.node(name) !== null || this.#refused !== null);
    if (this.#refused !== null) throw this.#refused;
    return this.node(name);
  }

  /** Cuts the links of a member, so that no other member reaches it; or heals all links. */
  cut(name: string, is: boolean): void {
    if (is) this.#group.trouble(name, 'cut', Infinity);
    else this.#group.heal();
  }

  /** From now on, these messages of the raft core do not reach a member. */
  loses(name: string, lost: (message: Uint8Array) => boolean): void {
    const member = this.#group.members.get(name);
    if (member !== undefined) member.loses = lost;
  }

  /** The process dies, and what its stores have stays; or the power fails. */
  kill(name: string, how: 'process' | 'power' = 'process'): void {
    this.#group.kill(name, how);
  }

  /** It stops cleanly, and all that it has applied is on its disks. */
  async stop(name: string): Promise<void> {
    await this.during(this.node(name).close());
    this.kill(name);
  }

  /** The disks of a member that is down. */
  disks(name: string): DiskImage {
    const machine = this.#group.members.get(name)?.machine;
    if (machine === undefined) throw new Error(`there is no member ${name}`);
    return machine.image();
  }

  /** A member that is down loses its state store, and rebuilds it at its next start. */
  async loseState(name: string, keepsCommit: boolean): Promise<void> {
    const isLost = await this.#group.members.get(name)?.machine.loseState(keepsCommit);
    if (isLost !== true) throw new Error(`${name} has no whole log`);
  }

  /** The member freezes for a time inside the next call of a peer. */
  freezeInCall(name: string, ms: number): void {
    const member = this.#group.members.get(name);
    if (member !== undefined) member.freezesFor = ms;
  }

  /** Puts older disks in their place. */
  restore(name: string, disks: DiskImage): void {
    this.#group.members.get(name)?.machine.restore(disks);
  }

  /** Something that a member is asked for; it fails when the process dies, as a connection does. */
  async asked<T>(name: string, work: Promise<T>): Promise<T> {
    const life = this.#group.members.get(name)?.process?.life;
    return await Promise.race([work, new Promise<never>((_done, broken) => { life?.whenOver(() => broken(new Error(`${name} has died`))); })]);
  }

  /** The store of a member that is down. */
  async store(name: string): Promise<Store> {
    const machine = this.#group.members.get(name)?.machine;
    if (machine === undefined) throw new Error(`there is no member ${name}`);
    return await machine.ports(new Life()).openStore(replicaPaths(DIRECTORY).log);
  }

  /** Something happens when so much time has gone by. */
  after(ms: number, happens: () => void): void {
    this.#world.after(ms, happens);
  }

  /** Time goes by, until something holds. */
  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const end = this.#world.now + LONGEST_MS; !await holds();) {
      if (this.#world.now > end) throw new Error('waited in vain');
      const next = this.#world.now + LOOK_MS;
      this.#world.after(LOOK_MS, () => {});
      await this.#world.until(() => this.#world.now >= next, LOOK_MS, () => {});
    }
  }

  /** So much time goes by. */
  async wait(ms: number): Promise<void> {
    const end = this.#world.now + ms;
    await this.until(() => this.#world.now >= end);
  }

  /** From now on, every write to the state store of a member fails. Its log still has room. */
  fillDisk(name: string): void {
    const machine = this.#group.members.get(name)?.machine;
    if (machine !== undefined) machine.full = { until: Infinity, only: replicaPaths(DIRECTORY).fsm };
  }

  /** The same while something is under way, and its result. */
  async during<T>(work: Promise<T>): Promise<T> {
    let over = false;
    const end = (): void => { over = true; };
    work.then(end, end);
    await this.until(() => over);
    return await work;
  }

  /** The name of the leader that most of the members follow. */
  async leader(): Promise<string> {
    let name: string | null = null;
    await this.until(() => {
      const known = this.up.map(({ standing }) => standing.leader);
      name = known.find((one) => one !== null && this.#group.node(one)?.standing.role === 'leader' && known.filter((other) => other === one).length > this.names.length / 2) ?? null;
      return name !== null;
    });
    return name ?? '';
  }

  async put(at: string, key: string, value: string): Promise<bigint> {
    return await this.during(this.node(at).put({ key: text(key), value: text(value) }));
  }

  /** What a member answers for a key, as of now. */
  async read(at: string, key: string): Promise<string | null> {
    const found = await this.during(this.node(at).read(text(key)));
    return found && new TextDecoder().decode(found);
  }

  async ask<Rpc extends AdminRpc>(at: string, rpc: Rpc, request: AdminRequest<Rpc>): Promise<AdminAnswer<Rpc>> {
    return await this.during(this.node(at).admin(rpc, request, never));
  }

  /** All members get keys, and values are encrypted. */
  async bootstrap(at: string): Promise<void> {
    const writerBatch = this.names.map((name) => ({ fullNodeId: deriveNodeId(name), localEpoch: 0 }));
    const done = await this.ask(at, 'BootstrapEncryption', { storageDekId: 7, wrappedStorageDek: wrapped(7), raftDekId: 8, wrappedRaftDek: wrapped(8), writerBatch });
    if (done.is !== 'response') throw new Error(done.message);
  }

  async close(): Promise<void> {
    for (const name of this.names) {
      const node = this.#group.node(name);
      if (node === null) continue;
      await this.during(node.close());
      this.kill(name);
    }
  }
}

export const proposer = (name: string): AdminRequest<'EnableRaftEnvelope'> => ({ proposerNodeId: deriveNodeId(name), proposerLocalEpoch: 0 });
