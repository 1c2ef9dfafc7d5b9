/**
 * Recovery from a corrupt state store. The state is derived from the Raft log, so a start can rebuild it by replay, as
 * long as the log still has the entries. A corrupt log cannot be rebuilt, so the start refuses it.
 *
 * Invariant: recovery keeps the corrupt files for the operator, under names with `.damaged`.
 *
 * Implements the handling of damage in step 0 of base/start (spec/base/replica.md).
 */
import { basename, dirname, join } from 'node:path';
import { Refusal } from '../base/errors.js';
import type { ReplicaLog } from '../base/replica-log.js';
import type { Files } from '../ports/files.js';
import { DamagedStore, type Store, type StoreDamage } from '../ports/store.js';
import type { ReplicaPorts } from './replica-options.js';

/** The open state store, and the damage that was found in it. */
export interface OpenedState {
  readonly store: Store;
  /** Null if the store was intact. */
  readonly damage: StoreDamage | null;
}

/**
 * Opens the state store. A corrupt one is rolled back or replaced with an empty one. The caller holds the lock of the
 * log's store, so no other process is using these files.
 *
 * @clause base/start
 * @throws DamagedStore if a rebuild would need compacted entries; I/O errors
 */
export async function openState(
  ports: ReplicaPorts, path: string, log: Pick<ReplicaLog, 'first'>,
): Promise<OpenedState> {
  const { files, openStore, tell: report = () => {} } = ports;
  try {
    return { store: await openStore(path), damage: null };
  } catch (error) {
    if (!(error instanceof DamagedStore)) throw error;
    const { damage } = error;
    const [directory, name] = [dirname(path), basename(path)];
    if (damage.goBack !== undefined) {
      // Only the latest batches are corrupt, so roll them back. Step 3c checks that the log can replay them.
      await damage.goBack();
      report(`${path}/${error.message}. What came after it is applied again from the log; `
        + `the damaged file is kept as ${path}/${damage.file}.damaged`);
    } else if (log.first === 1n) {
      // The log was never compacted, so replay can rebuild the whole state.
      const copy = join(directory, unusedName(files.list(directory), `${name}.damaged`));
      files.rename(path, copy);
      report(`${path}/${error.message}. All of ${name} is made again from the log; the damaged one is kept as ${copy}`);
    } else throw error;
    return { store: await openStore(path), damage };
  }
}

/**
 * The paths of the copies that `openState` has kept for the operator. They hold old values, and nothing deletes them.
 *
 * @clause base/start
 * @throws I/O errors
 */
export const damagedCopies = (files: Files, store: string): string[] => [dirname(store), store].flatMap((directory) =>
  files.list(directory).filter((name) => /\.damaged(-\d+)?$/.test(name)).sort().map((name) => join(directory, name)));

/**
 * The refusal that names a corrupt file and its damage.
 *
 * @clause base/start
 */
export const refusalOfDamage = (store: string, { file, got }: StoreDamage): Refusal => new Refusal('log-unreadable', {
  clause: 'base/start', field: join(store, file), expected: DamagedStore.expected, got,
});

function unusedName(names: readonly string[], wanted: string): string {
  let name = wanted;
  for (let count = 2; names.includes(name); count += 1) name = `${wanted}-${count}`;
  return name;
}
