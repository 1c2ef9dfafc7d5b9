/** The machine of a simulated member: disks in memory that take time to sync, and what is left on them when the process or the power fails. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { ReplicaLog } from '../../../src/base/replica-log.js';
import { commitRow } from '../../../src/group/core-start.js';
import { FaultyDisk, type PowerLoss } from '../../../src/ports/files-faulty.js';
import { MemoryStores } from '../../../src/ports/store-memory.js';
import type { OpenStore, Store } from '../../../src/ports/store.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import type { ReplicaPorts } from '../../../src/node/replica.js';
import { failingFiles, type Attempt, type IoStep } from './io-errors.js';
import type { Life, World } from './world.js';

/** A sync takes so many milliseconds. */
const SYNC_MS = [1, 4] as const;
/** So many batches that were not synced may be left after a loss of power. */
const MOST_KEPT = 4;
const LOSSES: readonly PowerLoss[] = ['lose', 'reorder', 'torn'];
/** So many of 100 calls fail. A low rate lets a start or an install get far. */
const ERROR_RATES = [4, 25, 100];
const BEGINNING = Date.UTC(2026, 0, 1);

/** Where a node has its files. */
export const DIRECTORY = '/node';

/** All that is on the disks of a machine. */
export interface DiskImage {
  readonly stores: readonly (readonly [path: string, bytes: Uint8Array])[];
  readonly files: readonly (readonly [path: string, bytes: Uint8Array])[];
}

export class SimulatedMachine {
  readonly #world: World;
  readonly #draws: Draws;
  readonly #stores = new MemoryStores();
  readonly #files = new FaultyDisk();
  /** Until this time, every write fails: of all stores, or of the one at a path. */
  full: { readonly until: number; readonly only?: string } = { until: 0 };
  /** Until this time, some calls of one kind fail. */
  errors: { readonly kind: IoStep; readonly until: number; readonly percent: number } | null = null;

  constructor(world: World, seed: number, name: string) {
    this.#world = world;
    this.#draws = new Draws(seed, `machine ${name}`);
  }

  /**
   * What a process has of it, as long as that lives.
   *
   * @param failed told of each write of a store that fails
   * @param mayFail asked before any other call fails
   */
  ports(life: Life, failed: () => void = () => {}, mayFail: (kind: IoStep) => boolean = () => false): ReplicaPorts {
    const attempt: Attempt = (kind, call) => {
      const { errors } = this;
      const fails = errors?.kind === kind && errors.until > this.#world.now && this.#draws.percent(errors.percent);
      if (!fails || !mayFail(kind)) return call();
      // A write may take effect although it fails.
      if (kind === 'fail file writes' && this.#draws.percent(50)) call();
      throw Object.assign(new Error('input/output error'), { code: 'EIO' });
    };
    return {
      files: failingFiles(this.#files, attempt), openStore: this.#opening(life, failed, attempt),
      clock: { now: () => new Date(BEGINNING + this.#world.now) },
      random: (length) => this.#draws.bytes(length), sync: true,
    };
  }

  failCalls(kind: IoStep, ms: number): void {
    this.errors = { kind, until: this.#world.now + ms, percent: this.#draws.pick(ERROR_RATES) };
  }

  /** The process has died; what it has written is there. */
  crash(): void {
    this.#stores.crash();
  }

  /** The power has failed; of what was not synced some is lost. */
  losePower(): void {
    this.#stores.losePower(this.#draws.below(MOST_KEPT + 1));
    this.#files.losePower(this.#draws.pick(LOSSES), this.#draws.below(2 ** 31));
  }

  /** Copies the disks. The machine is off. */
  image(): DiskImage {
    return {
      stores: this.#stores.paths().map((path) => [path, this.#stores.image(path) ?? new Uint8Array()]),
      files: this.#files.paths().map((path) => [path, this.#files.contents(path) ?? new Uint8Array()]),
    };
  }

  /** Puts an image in the place of all that is there. The machine is off. */
  restore({ stores, files }: DiskImage): void {
    for (const path of this.#stores.paths()) this.#stores.remove(path);
    for (const path of this.#files.paths()) this.#files.drop(path);
    for (const [path, bytes] of stores) this.#stores.restore(path, bytes);
    for (const [path, bytes] of files) this.#files.put(path, bytes);
  }

  /**
   * Removes the state store, as a start does with a damaged one. The machine is off.
   *
   * @param keepsCommit false: the log has no commit index either, like one of an earlier version
   * @returns false if the log was compacted: such a member refuses to start, so nothing is removed
   */
  async loseState(keepsCommit: boolean): Promise<boolean> {
    const paths = replicaPaths(DIRECTORY);
    const store = await this.#stores.open(paths.log);
    const isWhole = (await ReplicaLog.open(store)).first === 1n;
    if (isWhole) this.#stores.remove(paths.fsm);
    if (isWhole && !keepsCommit) await store.batch([{ key: commitRow(0n).key, value: null }], { sync: true });
    await store.close();
    return isWhole;
  }

  /** Writes into the sidecar that it has all keys up to an index, as an operator does by hand where a node does not start without (spec/findings/h13a-healthy-nodes-refused.md). */
  raiseSidecar(index: bigint): void {
    const { sidecar } = replicaPaths(DIRECTORY);
    const text = Buffer.from(this.#files.contents(sidecar) ?? []).toString();
    this.#files.put(sidecar, Buffer.from(text.replace(/("raft_applied_index": )\d+/, `$1${index}`)));
  }

  #opening(life: Life, failed: () => void, attempt: Attempt): OpenStore {
    return async (path) => {
      const store = await attempt('fail store reads', () => this.#stores.open(path));
      // Like LevelDB, a store takes no batch after one has failed.
      let broken = false;
      const checkRoom = (): void => {
        broken ||= this.full.until > this.#world.now && path === (this.full.only ?? path);
        if (!broken) return;
        failed();
        throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
      };
      const slow: Store = {
        compact: async () => checkRoom(),
        get: (key) => attempt('fail store reads', () => store.get(key)),
        rows: async (from, to) => await attempt('fail store reads', () => store.rows(from, to)),
        close: () => store.close(),
        batch: async (changes, { sync }) => {
          checkRoom();
          await store.batch(changes, { sync: false });
          if (!sync) return;
          await this.#world.sleep(this.#draws.between(...SYNC_MS), life);
          // The batch may be there although its fsync fails.
          checkRoom();
          await store.batch([], { sync: true });
        },
      };
      return slow;
    };
  }
}
