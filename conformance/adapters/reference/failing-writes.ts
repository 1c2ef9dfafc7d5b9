/**
 * A disk that stops taking writes while its node lives, as a full one does: what `disk.fail` of the protocol asks for. A write that fails changes
 * nothing; everything is read as before.
 */
import { basename } from 'node:path';
import { REPLICA_LAYOUT } from '../../../src/node/replica-paths.js';
import type { OperationArgs } from '../../protocol/operations.js';
import type { Disk } from './machine.js';

type Written = OperationArgs<'disk.fail'>['what'];
type Stored = Exclude<Written, 'sidecar'>;

/** What of one node cannot be written, across its starts. */
export class FailingWrites {
  /** By what is written, how many more writes are done. */
  readonly #left = new Map<Written, number>();
  #failed = 0;
  /** What each write of a store waits for. A race sets it: a virtual disk would answer at once. */
  latency: ((store: Stored) => Promise<void>) | null = null;

  fail(what: Written, from: number): void {
    this.#left.set(what, from - 1);
  }

  /** @returns the answer to `disk.heal`, which has no count if this process never got `disk.fail` */
  heal(): Record<never, never> {
    const answer = this.#left.size === 0 ? {} : { failed: this.#failed };
    this.#left.clear();
    this.#failed = 0;
    return answer;
  }

  /** @throws Error with the code of a full disk */
  write(what: Written): void {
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
const STORES: Readonly<Record<string, Stored>> = { [REPLICA_LAYOUT.log]: 'log', [REPLICA_LAYOUT.fsm]: 'fsm' };

/** The disk of a node, some writes to which fail. A sidecar is written under a temporary name first. */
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
