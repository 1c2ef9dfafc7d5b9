/**
 * The epochs of a start: it raises them durably, before the node can encrypt anything. The guards on them are in
 * 6E-3/local-epoch.ts.
 *
 * A nonce is node id, epoch and counter. Two runs in one epoch may repeat a nonce, which leaks plaintext (finding H24).
 * As published, the guards against that also refuse healthy nodes for good (N1 and N2).
 *
 * Implements repair/fresh-epoch-at-start (spec/repair/fresh-epoch.md) and base/start-raises-epochs
 * (spec/base/replica.md). A start chooses in its step 10a, and raises in 10g. Steps here are those of the repair.
 *
 * Sources: Not in the design document. Behaviour as in elastickv main_encryption_write_wiring.go.
 */
import type { EpochMoment, RowFault } from '../6E-3/local-epoch.js';
import type { RegistryRows } from '../base/applier.js';
import { findRow } from '../base/apply-registration.js';
import type { FullNodeId, LocalEpoch } from '../base/ids.js';
import { bumpSidecarEpoch, epochAbove } from '../base/sidecar-epochs.js';
import { sidecarAtPath } from '../base/sidecar-file.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import type { Files } from '../ports/files.js';
import { raiseEpochAbove, type EpochMeeting } from './fresh-epoch.js';

/**
 * Raises the epochs of the chosen keys, one after the other, and notes each as soon as it is durable.
 *
 * @main repair/fresh-epoch-at-start
 * @clause base/start-raises-epochs
 * @param purposes the result of `epochsRaisedAtStart`
 * @param epochs those of this run
 * @throws Refusal as `bumpSidecarEpoch`: those that were raised before stay
 */
export function raiseEpochs(
  design: RaiseRule, { files, path, rows, nodeId }: EpochPlaces, { active }: Pick<SidecarState, 'active'>,
  purposes: readonly Purpose[], epochs: Record<Purpose, LocalEpoch>,
): void {
  for (const purpose of purposes) {
    // Step 1: raise it by one.
    const dekId = active[purpose];
    epochs[purpose] = bumpSidecarEpoch(files, path, dekId);

    // Step 3: if the registry has this epoch or a later one, the sidecar has missed a run. As published, a guard then
    // refuses the start. Repair of N2: raise it above the row.
    const { row } = findRow(rows, { dekId, fullNodeId: nodeId });
    const isOwnRow = row !== null && row.fullNodeId === nodeId;
    const isUsed = isOwnRow && design.raisesEpoch({ row: row.lastSeen, epoch: epochs[purpose], own: false });
    if (isUsed) epochs[purpose] = raiseEpochAbove(sidecarAtPath(files, path), dekId, row.lastSeen);
  }
}

/**
 * Step 1: chooses both active keys, because a run that starts before the cutover may apply it, and then wraps. As
 * published, it chooses the raft key only after the cutover (H24). If one key has no epoch left, neither is raised.
 *
 * @clause repair/fresh-epoch-at-start base/start-raises-epochs
 * @throws Refusal `local-epoch-exhausted`
 */
export function epochsRaisedAtStart({ active, keys }: Pick<SidecarState, 'active' | 'keys'>): readonly Purpose[] {
  const raised = (['storage', 'raft'] as const).filter((purpose) => active[purpose] !== 0);
  for (const purpose of raised) {
    const name = `${active[purpose]}`;
    const epoch = keys?.get(name)?.localEpoch;
    if (epoch !== undefined) epochAbove(epoch, name, 'base/start-raises-epochs');
  }
  return raised;
}

/**
 * Step 2: a bootstrap keeps the epoch that a key has. As published, a replayed bootstrap resets it to 0 (N1).
 *
 * @clause repair/fresh-epoch-at-start
 */
export const bootstrapEpoch = (before: LocalEpoch | null): LocalEpoch => before ?? (0 as LocalEpoch);

/**
 * Steps 3 and 4: does a registry row that does not fit the storage epoch refuse the start? As published, always. In the
 * repaired design, not before the raise, which will pass the row. Nor if the row is missing, which is normal after
 * another node has rotated the key. The raised epoch and the random counter then keep the nonces of stored values
 * apart: the node encrypts those without a registration.
 *
 * @clause repair/fresh-epoch-at-start
 */
export const rowRefusesStart = (fault: RowFault, moment: EpochMoment): boolean =>
  moment !== 'before-raise' && fault !== 'missing';

/** Whose epochs they are, and where they are kept. */
export interface EpochPlaces {
  readonly files: Files;
  /** That of the sidecar. */
  readonly path: string;
  readonly rows: Pick<RegistryRows, 'get'>;
  readonly nodeId: FullNodeId;
}

/** What designs decide differently. */
interface RaiseRule {
  readonly raisesEpoch: (comparison: EpochMeeting) => boolean;
}
