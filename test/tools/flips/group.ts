/** A Raft group in memory with one member that gets damaged, and one that stands for the healthy quorum. */
import { randomBytes } from 'node:crypto';
import type { CallerClass } from '../../../src/6E-2/caller-classes.js';
import { refusalIn } from '../../../src/base/errors.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import type { Design } from '../../../src/node/design.js';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Leader } from '../../../src/node/leader.js';
import { Replica } from '../../../src/node/replica.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { MemoryStores } from '../../../src/ports/store-memory.js';
import { clock, kek } from '../../support/replica-logs.js';

export const SIDECAR = 'node/encryption/keys.json';

/** What a stopped member leaves on its disk, by path. */
export interface DiskImage {
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly stores: ReadonlyMap<string, Uint8Array>;
}
export const EMPTY_DISK: DiskImage = { files: new Map(), stores: new Map() };

export interface Member {
  readonly name: string;
  readonly replica: Replica<KeyValues>;
  readonly leader: Leader;
  stop(): Promise<DiskImage>;
}

/** Starts a member on a copy of an image. @throws Refusal if it refuses to start */
export async function startMember(design: Design, name: string, image: DiskImage): Promise<Member> {
  const files = new FaultyDisk();
  const stores = new MemoryStores();
  for (const [path, bytes] of image.files) files.put(path, bytes);
  for (const [path, bytes] of image.stores) stores.restore(path, bytes);
  const ports = { files, openStore: stores.open, clock, random: randomBytes, sync: true };
  const replica = await Replica.open(design, ports, {
    directory: '/node', raftId: name, kek, requests: (parts) => new KeyValues(design, parts),
  });
  const stop = async (): Promise<DiskImage> => {
    await replica.close();
    return {
      files: new Map(files.paths().map((path) => [path, files.contents(path)!])),
      stores: new Map(stores.paths().map((path) => [path, stores.image(path)!])),
    };
  };
  return { name, replica, leader: await Leader.open(design, replica), stop };
}

/** A write that a leader has acknowledged, and where its value must not be readable. */
export interface Write {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly entry: LogEntry;
  readonly afterRaftCutover: boolean;
  readonly afterStorageCutover: boolean;
}

export class Group {
  readonly victim: Member;
  readonly healthy: Member;
  readonly writes: Write[];
  leading: Member;
  /** While true, the victim appends entries and applies none. */
  victimLags = false;
  /** What the victim's log gets in place of an entry of the leader. */
  damage = (entry: LogEntry): LogEntry => entry;

  constructor(victim: Member, healthy: Member, writes: readonly Write[]) {
    this.victim = victim;
    this.healthy = healthy;
    this.writes = [...writes];
    this.leading = healthy;
  }

  get #running(): Member[] {
    return [this.victim, this.healthy].filter(({ replica }) => replica.halted === null);
  }

  /** This and the calls below throw the Refusal of a leader that refuses or has halted. */
  async elect(member: Member): Promise<void> {
    const term = this.healthy.replica.lastTerm + 1n;
    this.leading = member;
    for (const other of this.#running) {
      if (other !== member) await other.leader.follow(term);
    }
    await this.#commit(await member.leader.lead(term));
    await this.#register();
  }

  async propose(caller: CallerClass, payload: Uint8Array | null): Promise<LogEntry> {
    const { leader, replica } = this.leading;
    const { ticket } = await leader.propose(caller, payload);
    const entry = await leader.admit(ticket);
    await this.#commit(entry);
    const refusal = replica.halted?.refusal ?? leader.ticket(ticket).refused;
    if (refusal !== null) throw refusal;
    return entry;
  }

  async write(): Promise<void> {
    const key = Buffer.from(`key ${this.writes.length}`);
    const value = Buffer.from(`<secret ${this.writes.length}>`);
    const { cutover, sidecar } = this.healthy.replica.state();
    const entry = await this.propose('client-write', encodePut({ key, value }));
    const afterStorageCutover = sidecar?.storage === true;
    this.writes.push({ key, value, entry, afterRaftCutover: cutover > 0n, afterStorageCutover });
  }

  async cutOver(): Promise<void> {
    const { leader } = this.leading;
    const { call } = await leader.begin();
    while (leader.report(call).answer === null) {
      const { entry, waits } = await leader.step(call);
      if (entry !== null) await this.#commit(entry);
      else if (waits !== null) throw new Error('the cutover call waits, although every entry is committed');
    }
    await this.#register();
  }

  async #register(): Promise<void> {
    if (this.leading.replica.sealing.on) await this.propose('registration', null);
  }

  /** Replicates an entry that the leader has appended, commits it, and lets the members apply it. */
  async #commit(entry: LogEntry): Promise<void> {
    for (const member of this.#running) {
      const isVictim = member === this.victim;
      if (member !== this.leading) await member.replica.append([isVictim ? this.damage(entry) : entry]);
      if (isVictim && this.victimLags) continue;
      member.replica.commit(entry.index);
      await member.replica.apply();
    }
  }
}

/** The result of a call, or null if it was refused. Any other error is a bug, and is thrown. */
export async function orRefused<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    refusalIn(error);
    return null;
  }
}
