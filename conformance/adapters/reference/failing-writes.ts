/**
 * Implements `disk.fail` of the protocol: a disk that rejects writes while its node runs, as a full disk does. A failed
 * write changes nothing, and reads keep working.
 */
import { basename } from 'node:path';
import { REPLICA_LAYOUT } from '../../../src/node/replica-paths.js';
import type { OperationArgs } from '../../protocol/operations.js';
import type { Disk } from './machine.js';

type WriteTarget = OperationArgs<'disk.fail'>['what'];
type StoreName = Exclude<WriteTarget, 'sidecar'>;

/** The write failures that are injected into one node. They outlast its restarts. */
export class FailingWrites {
  /** For each target of `disk.fail`, the number of writes that still succeed. */
  readonly #left = new Map<WriteTarget, number>();
  #failed = 0;
  /** Delays each write of a store. Races set it, since a virtual disk would otherwise answer at once. */
  latency: ((store: StoreName) => Promise<void>) | null = null;

  fail(what: WriteTarget, from: number): void {
    this.#left.set(what, from - 1);
  }

  /** @returns the answer to `disk.heal`, which has no count if this process never got `disk.fail` */
  heal(): Record<never, never> {
    const answer = this.#left.size === 0 ? {} : { failed: this.#failed };
    this.#left.clear();
    this.#failed = 0;
    return answer;
  }

  /** Call this before each write. @throws Error with the code ENOSPC if the write has to fail */
  write(what: WriteTarget): void {
    const left = this.#left.get(what);
    if (left === undefined) return;
    if (left === 0) {
      this.#failed += 1;
      throw Object.assign(new Error('ENOSPC: the disk was told to be full'), { code: 'ENOSPC' });
    }
    this.#left.set(what, left - 1);
  }
}

const SIDECAR = `${basename(REPLICA_LAYOUT.sidecar)}.`;
const STORES: Readonly<Record<string, StoreName>> = { [REPLICA_LAYOUT.log]: 'log', [REPLICA_LAYOUT.fsm]: 'fsm' };

/** Wraps a disk so that `writes` can fail its writes. A sidecar write fails when its temporary file is created. */
export function failingDisk(disk: Disk, writes: FailingWrites): Disk {
  const { files } = disk;
  return {
    files: {
      openToRead: (path) => files.openToRead(path),
      create(path, permissions) {
        if (basename(path).startsWith(SIDECAR)) writes.write('sidecar');
        return files.create(path, permissions);
      },
      rename: (from, to) => files.rename(from, to),
      remove: (path) => files.remove(path),
      makeDirectory: (path) => files.makeDirectory(path),
      list: (path) => files.list(path),
      openDirectory: (path) => files.openDirectory(path),
    },
    async openStore(path) {
      const store = await disk.openStore(path);
      const what = STORES[basename(path)];
      if (what === undefined) return store;
      return {
        get: (key) => store.get(key),
        rows: (from, to) => store.rows(from, to),
        async batch(changes, options) {
          writes.write(what);
          if (writes.latency !== null) await writes.latency(what);
          await store.batch(changes, options);
        },
        close: () => store.close(),
      };
    },
    die: (power) => disk.die(power),
  };
}
