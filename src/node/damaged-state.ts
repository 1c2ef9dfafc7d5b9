/**
 * A state store that is damaged. All of it was made from the log, so that a start makes it again, as far as the log still has the entries. What the log
 * has stands nowhere else: a start refuses one that is damaged.
 *
 * Implements the part of base/start, step 0, that is about damage (spec/base/replica.md).
 */
import { basename, dirname, join } from 'node:path';
import { Refusal } from '../base/errors.js';
import type { ReplicaLog } from '../base/replica-log.js';
import type { Files } from '../ports/files.js';
import { DamagedStore, type Store, type StoreDamage } from '../ports/store.js';
import type { ReplicaPorts } from './replica-options.js';

/** The store of the state, and what was damaged in it. */
export interface OpenedState {
  readonly store: Store;
  /** Null: it is as it was left. */
  readonly damage: StoreDamage | null;
}

/**
 * Opens the store of the state. No other process has it open: it would need the log too, and that is open here.
 *
 * @clause base/start
 * @throws DamagedStore where the log does not have what is damaged; what the system throws
 */
export async function openState(ports: ReplicaPorts, path: string, log: Pick<ReplicaLog, 'first'>): Promise<OpenedState> {
  const { files, openStore, tell = () => {} } = ports;
  try {
    return { store: await openStore(path), damage: null };
  } catch (error) {
    if (!(error instanceof DamagedStore)) throw error;
    const { damage } = error;
    const [directory, name] = [dirname(path), basename(path)];
    if (damage.goBack !== undefined) {
      // Only its latest batches. Whether the log begins early enough for them is step 3c.
      await damage.goBack();
      tell(`${path}/${error.message}. What came after it is applied again from the log; the damaged file is kept as ${path}/${damage.file}.damaged`);
    } else if (log.first === 1n) {
      const aside = unusedName(files.list(directory), `${name}.damaged`);
      files.rename(path, join(directory, aside));
      tell(`${path}/${error.message}. All of ${name} is made again from the log; the damaged one is kept as ${join(directory, aside)}`);
    } else throw error;
    return { store: await openStore(path), damage };
  }
}

/**
 * The paths of the copies that `openState` has kept for the operator. They hold old values, and nothing deletes them.
 *
 * @clause base/start
 * @throws what the system throws
 */
export const damagedCopies = (files: Files, store: string): string[] => [dirname(store), store].flatMap((directory) =>
  files.list(directory).filter((name) => /\.damaged(-\d+)?$/.test(name)).sort().map((name) => join(directory, name)));

/**
 * Says which file of a replica is damaged, and how.
 *
 * @clause base/start
 */
export const refusalOfDamage = (store: string, { file, got }: StoreDamage): Refusal =>
  new Refusal('log-unreadable', { clause: 'base/start', field: join(store, file), expected: DamagedStore.expected, got });

function unusedName(names: readonly string[], wanted: string): string {
  let name = wanted;
  for (let count = 2; names.includes(name); count += 1) name = `${wanted}-${count}`;
  return name;
}
