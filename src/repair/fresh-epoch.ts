/**
 * A fresh epoch: no run wraps under an epoch that another run may have used. If two runs begin with copies of the same files, they have the
 * same epoch, and their nonces have different counts.
 *
 * Implements repair/fresh-epoch-at-start, repair/fresh-epoch and repair/copies-apart (spec/repair/fresh-epoch.md). A number in a comment is
 * that of the step in the clause below it.
 */
import type { SidecarAtPath } from '../base/applier.js';
import { view } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import type { EpochMoment, RowFault } from '../6E-3/local-epoch.js';
import { greater, type KeyId, type LocalEpoch, type WriteCount } from '../base/ids.js';
import { epochAbove } from '../base/sidecar-epochs.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import type { RandomBytes } from '../ports/random.js';

/**
 * The purposes whose epochs a start raises: every one that has an active key. A node that starts before the cutover may apply it in the
 * same run, and then wraps. If one of the keys has no epoch left, the start is refused before it raises the other.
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
 * 3. Must the start be refused because the registry row does not fit the epoch of the storage key? Before the start has raised the epochs,
 * the answer is no: it takes an epoch above the row. A missing row refuses no start either: the node registers before it encrypts a value.
 *
 * @clause repair/fresh-epoch-at-start
 */
export const rowRefusesStart = (fault: RowFault, moment: EpochMoment): boolean => moment !== 'before-raise' && fault !== 'missing';

/**
 * 2. The epoch that a bootstrap writes for a key. If the key has an epoch, it stays.
 *
 * @clause repair/fresh-epoch-at-start
 */
export const bootstrapEpoch = (before: LocalEpoch | null): LocalEpoch => before ?? (0 as LocalEpoch);

/**
 * 1. A leader wraps nothing, and names its epoch in no entry, before it has applied the first entry of its own term.
 *
 * @clause repair/fresh-epoch
 */
export const mayWrapInTerm = (ownTermApplied: boolean): boolean => ownTermApplied;

/** The epoch of a run, and a registry row of its node. */
export interface EpochMeeting {
  readonly row: LocalEpoch;
  readonly epoch: LocalEpoch;
  /** Did this run write the row? */
  readonly own: boolean;
}

/**
 * 2. When a leader has applied the first entry of its own term, it compares its epoch with the registry rows of its node. It raises the
 * epoch if another run wrote the row, and the row is not below the epoch.
 *
 * @clause repair/fresh-epoch
 */
export const raisesEpoch = ({ row, epoch, own }: EpochMeeting): boolean => row >= epoch && !own;

/**
 * 3. A registry row with exactly the epoch of this run registers it only after the comparison of step 2. An earlier row may come from
 * another run. After the comparison only this run can write one.
 *
 * @clause repair/fresh-epoch
 */
export const countsAsRegistered = (compared: boolean): boolean => compared;

/**
 * Raises the epoch of a key above a registry row. The sidecar with the new epoch is durable when this returns.
 *
 * @clause repair/fresh-epoch
 * @throws Refusal `local-epoch-exhausted`, `key-not-in-sidecar`; as reading and writing the sidecar refuse
 */
export function raiseEpochAbove(sidecar: SidecarAtPath, id: KeyId, row: LocalEpoch): LocalEpoch {
  const clause = 'repair/fresh-epoch';
  const state = sidecar.read();
  const name = `${id}`;
  const entry = state?.keys?.get(name);
  if (!state || entry === undefined) return refuse('key-not-in-sidecar', { clause, field: 'key id', expected: 'the id of an entry', got: name });
  const raised = epochAbove(greater(row, entry.localEpoch), name, clause);
  sidecar.write({ ...state, keys: new Map(state.keys).set(name, { ...entry, localEpoch: raised }) });
  return raised;
}

/**
 * 1. The count after which a nonce factory begins. It is a random number below 2^63, so at least 2^63 counts are left.
 *
 * @clause repair/copies-apart repair/nonce-once
 */
export const usedAtFirst = (random: RandomBytes): WriteCount => (view(random(8)).getBigUint64(0) >> 1n) as WriteCount;
