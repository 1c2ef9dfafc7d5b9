/**
 * The format of store and snapshot before stage 2, and its migration. The reference itself writes stage 2's fields at
 * every stage. The numbers are the steps of spec/repair/rolling-upgrade.md.
 */
import { raftIndex, type RaftIndex } from '../../../src/base/ids.js';
import { withDefaults } from '../../../src/base/optional-rules.js';
import { NO_KEYS } from '../../../src/base/replicated-keys.js';
import type { SidecarState } from '../../../src/base/sidecar.js';
import type { SnapshotBody } from '../../../src/base/snapshot-body.js';
import { decodeRegistryKey } from '../../../src/base/writer-registry.js';
import type { Design } from '../../../src/node/design.js';
import { changesBetween, readKeptState } from '../../../src/node/kept-state.js';
import type { ReplicaPorts, StartOptions } from '../../../src/node/replica-options.js';
import { closeAll, openStores } from '../../../src/node/start-stores.js';
import type { OpenStore, Store } from '../../../src/ports/store.js';
import type { ReadSnapshot } from '../../../src/repair/snapshot-adoption.js';

export type MigrationMistake =
  | 'no migration at a start' | 'no conversion of snapshots' | 'accept every old snapshot'
  | "the sidecar's index as row index" | "the store's index as key index" | 'keep an index beyond the log';

type Fields = Pick<SnapshotBody, 'keys' | 'rowsMark' | 'sidecarMark'>;

export class Migration {
  readonly #makes: (mistake: MigrationMistake) => boolean;

  constructor(makes: (mistake: MigrationMistake) => boolean) {
    this.#makes = makes;
  }

  /** Steps 2 and 3, before the start-up guards. */
  async atStart(design: Design, ports: ReplicaPorts, options: StartOptions): Promise<void> {
    if (this.#makes('no migration at a start')) return;
    const stores: Store[] = [];
    const { log, machine, stateStore, sidecarFile } = await openStores(withDefaults(design), ports, options, stores);
    const sidecar = sidecarFile.read();
    if (sidecar !== null && isOldFormat(machine.body)) {
      if (sidecar.raftAppliedIndex > log.last && !this.#makes('keep an index beyond the log')) {
        sidecarFile.write({ ...sidecar, raftAppliedIndex: machine.applied });
      }
      const before = readKeptState(stateStore);
      const after = { ...before, ...this.#fields(sidecar, before.applied), cutover: sidecar.raftEnvelopeCutover };
      await stateStore.batch(changesBetween(before, after), { sync: true });
    }
    await closeAll(stores);
  }

  /**
   * Step 5, and then steps 2 and 3. The reference's install refuses the old format, so this runs before it.
   *
   * @returns null if the snapshot is refused
   */
  beforeInstall(snapshot: ReadSnapshot, sidecar: SidecarState | null): ReadSnapshot | null {
    const { header, body } = snapshot;
    if (!isOldFormat(body) || this.#makes('no conversion of snapshots')) return snapshot;
    if (sidecar === null) return null;
    const hasCutover = header.cutover === 0n || header.cutover === sidecar.raftEnvelopeCutover;
    const hasKeys = body.rows.every(({ key }) => sidecar.keys?.has(`${decodeRegistryKey(key).dekId}`));
    const isAccepted = (hasCutover && hasKeys) || this.#makes('accept every old snapshot');
    return isAccepted ? { ...snapshot, body: { ...body, ...this.#fields(sidecar, body.applied) } } : null;
  }

  #fields({ active, storageEnvelopeCutover, raftAppliedIndex }: SidecarState, applied: RaftIndex): Fields {
    const lower = raftAppliedIndex < applied ? raftAppliedIndex : applied;
    return {
      keys: { active, storageCutover: storageEnvelopeCutover },
      rowsMark: this.#makes("the sidecar's index as row index") ? raftAppliedIndex : applied,
      sidecarMark: this.#makes("the store's index as key index") ? applied : lower,
    };
  }
}

const isOldFormat = ({ rows, keys }: Pick<SnapshotBody, 'rows' | 'keys'>): boolean =>
  rows.length > 0 && keys.active.raft === 0;

const NO_FIELDS: Fields = { keys: NO_KEYS, rowsMark: raftIndex(0n), sidecarMark: raftIndex(0n) };

export const oldSnapshot = (snapshot: ReadSnapshot): ReadSnapshot =>
  ({ ...snapshot, body: { ...snapshot.body, ...NO_FIELDS } });

const isOfStage2 = (key: Uint8Array): boolean =>
  ['keys', 'cutover', 'rows-mark', 'sidecar-mark'].includes(Buffer.from(key).toString());

/** An old release neither reads nor writes stage 2's fields. So they survive a rollback, and can become stale. */
export const oldStores = (ports: ReplicaPorts): OpenStore => async (path) => {
  const store = await ports.openStore(path);
  return {
    get: (key) => isOfStage2(key) ? null : store.get(key),
    batch: (changes, options) => store.batch(changes.filter(({ key }) => !isOfStage2(key)), options),
    rows: (from, to) => store.rows(from, to),
    close: () => store.close(),
  };
};
