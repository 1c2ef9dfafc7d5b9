/**
 * Decisions of the proposal that a rule of the repair has replaced, for the clauses of the proposal's own chapters.
 *
 * The repaired reference does not use them. departures.ts has decisions that no page of the spec demands.
 */
import type { JudgedKey } from '../../../../src/6E-1/apply-cutover-entry.js';
import type { AdminMessage } from '../../../../src/6E-1/admin-messages.js';
import type { KeyId, LocalEpoch, RaftIndex, WriteCount } from '../../../../src/base/ids.js';
import type { Purpose, SidecarState } from '../../../../src/base/sidecar.js';

/**
 * As proposed, the guard reads the first byte of the payload in the log without unwrapping it. Above the cutover index, that is the first
 * byte of a raft envelope (hole H13b).
 *
 * @clause 6E-3/sidecar-behind-log
 */
export const classifiesAsItStands = (): boolean => false;

/**
 * As proposed, a user proposal is in flight until its call returns: when the entry is applied, or the call is cancelled.
 *
 * @clause 6E-2/barrier-2-drain
 */
export const countedUntilApplied = (): 'apply' => 'apply';

/**
 * As proposed, a snapshot carries the cutover that is recorded when it is taken.
 *
 * @clause base/snapshot-header-writer
 */
export const cutoverAsRecorded = (recorded: RaftIndex): RaftIndex => recorded;

/**
 * The epoch that a bootstrap writes for a key, as proposed: 0, also when the entry is applied again.
 *
 * @clause base/apply-bootstrap
 */
export const epochZero = (): LocalEpoch => 0 as LocalEpoch;

/**
 * The purposes whose epochs a start raises, as proposed: storage if it has a key, raft only after a recorded cutover.
 *
 * @clause base/sidecar-bump-epoch
 */
export function epochsAtCutover({ active, raftEnvelopeCutover }: Pick<SidecarState, 'active' | 'raftEnvelopeCutover'>): readonly Purpose[] {
  const raised: Purpose[] = [];
  if (active.storage !== 0) raised.push('storage');
  if (active.raft !== 0 && raftEnvelopeCutover !== 0n) raised.push('raft');
  return raised;
}

/**
 * As proposed, every registry row that does not fit the epoch refuses the start.
 *
 * @clause 6E-3/local-epoch-rollback
 */
export const everyFaultRefuses = (): boolean => true;

/**
 * As proposed, a cutover entry is compared with the active raft key of the sidecar.
 *
 * @clause 6E-1/stale-key-no-op
 */
export const keyOfSidecar = (inSidecar: KeyId): JudgedKey => ({ key: inSidecar, replicated: false });

/**
 * Step 3, as proposed: the key that the checks of the call found.
 *
 * @clause 6E-2/barrier-3-propose
 */
export const keyOfTheCall = (atBegin: KeyId): KeyId => atBegin;

/**
 * As proposed, an entry registers the pair that the request names.
 *
 * @clause 6E-1/admin-requests
 */
export const namedByRequest = (): 'request' => 'request';

/**
 * As proposed, a replica does not recognise an encryption entry that it has applied before. If the entry is above the applied index, it is
 * applied in full.
 *
 * @clause 6E-2/replay-from-applied
 */
export const neverDoneBefore = (): boolean => false;

/**
 * How many counts are used when a run begins. As proposed, none, so the first nonce has the count 1.
 *
 * @clause base/nonce-counter
 */
export const noneUsed = (): WriteCount => 0n as WriteCount;

/**
 * As proposed, a member is capable if it says so.
 *
 * @clause 6E-1/capability-check
 */
export const saysYes = ({ encryptionCapable }: AdminMessage<'CapabilityReport'>): boolean => encryptionCapable;

/**
 * Step 5, as proposed: it sets the switch.
 *
 * @clause 6E-2/barrier-5-switch
 */
export const setsSwitch = (): boolean => true;

/**
 * As proposed, applying a cutover entry does not change the wrap switch. Only a start and step 5 of the barrier set it.
 *
 * @clause 6E-2/wrap-switch
 */
export const switchStays = (before: boolean): boolean => before;
