/**
 * Departures: decisions of the compositions `proposal` and `upstream` that no page of the spec demands, because a clause
 * forbids them or because they are the absence of a rule.
 *
 * No function here implements a clause. `src/` does what the pages of the spec say. This file has what these designs do instead.
 */
import type { BusyGate } from '../../../../src/6E-1/enable-raft-envelope.js';
import { CALLER_CLASSES, type CallerClass, type SourceTag } from '../../../../src/6E-2/caller-classes.js';
import type { CallEnd, HoldEvent } from '../../../../src/6E-2/cutover-call.js';
import type { RaftIndex } from '../../../../src/base/ids.js';
import type { SidecarState } from '../../../../src/base/sidecar.js';
import type { GroupCutover } from '../../../../src/node/rules.js';
import { cutoverRecorded, type Brought } from '../../../../src/repair/snapshot-adoption.js';

/** For a decision that could forbid something: it forbids nothing. */
export const always = (): boolean => true;

/** For a decision that could demand or allow something: it never does. */
export const never = (): boolean => false;

/**
 * In the Go implementation, an encryption entry does not move the applied index. Only the next ordinary entry does: against
 * base/applied-index.
 */
export const ordinaryEntriesMoveApplied = (encryptionEntry: boolean): boolean => !encryptionEntry;

/** As proposed, a log has no identity: against repair/log-identity. */
export const noIdentity = (): 'none' => 'none';

/** As proposed, a start accepts any sidecar for any store, until the guards of 6E-3 run: against repair/sidecar-in-place. */
export const anyPlace = (): void => {};

/** As proposed, only changes of keys move the applied index of the sidecar. Cutting the log off does not (hole H13a): against repair/watermark. */
export const sidecarStays = (state: SidecarState): SidecarState => state;

/**
 * As proposed, a call opens the gate when it returns, for any reason, also if its entry is in the log and not applied: against
 * repair/gate.
 */
export const returnReleases = (event: HoldEvent): boolean => event !== 'appended';

/**
 * In the Go implementation, if a call returns without knowing the outcome of its entry, the gate stays closed until a restart: against
 * repair/gate.
 */
export const returnReleasesUnlessUnknown = (event: HoldEvent): boolean => event === 'expired' || event === 'no-effect' || event === 'finished';

/**
 * As proposed, if the leader loses its term, the call answers that this node does not lead, also after the append: against
 * repair/honest-outcomes.
 */
export const fateAsProposed = (end: CallEnd, appended: boolean): 'not-appended' | 'unknown' => end !== 'term-lost' && appended ? 'unknown' : 'not-appended';

/** In the Go implementation, the calls of one node wait for each other. The next one begins when the caller before it has its answer, or has left. */
export const notWhileAnotherWaits = ({ waiting }: BusyGate): boolean => !waiting;

/**
 * In the Go implementation, the gate treats registrations like user proposals. If an earlier call has left the gate closed, only one of the
 * calls that change encryption passes it, that of the storage envelope: against 6E-2/caller-classes.
 */
export const upstreamTag = (caller: CallerClass): SourceTag => caller === 'storage-cutover' ? CALLER_CLASSES[caller] : 'user';

/** A leader that waits until it has applied the first entry of its term. */
export const ownTermApplied = (applied: boolean): boolean => applied;

/**
 * In the Go implementation, a proposal after a ReadIndex round waits until the first entry of the term is applied. Leases and registrations
 * do not wait.
 */
export const takenAfterReadIndex = (caller: CallerClass, applied: boolean): boolean =>
  applied || caller === 'lease-renewal' || caller === 'registration' || caller === 'pre-registration';

/** As proposed, an install does not compare the cutover index of the snapshot with the recorded one: against repair/snapshot-adoption. */
export const anyCutover = (): void => {};

/** As proposed, an install does not check whether the replica has the keys for the entries after the snapshot: against repair/snapshot-adoption. */
export const anyKeys = (): void => {};

/** As proposed, an install sets the dispatch boundary, and leaves the wrap switch as it is (hole H3): against repair/snapshot-adoption. */
export const switchNotAdopted = (before: boolean): boolean => before;

/** As proposed, an install changes nothing in the sidecar but the cutover index: against repair/snapshot-adoption. */
export const cutoverInSidecar = (before: SidecarState | null, { cutover }: Brought): SidecarState | null => cutoverRecorded(before, cutover);

/** In the Go implementation, an install takes only the lease from the header of a snapshot (hole H3): against repair/snapshot-adoption. */
export const headerIgnored = (recorded: RaftIndex): RaftIndex => recorded;

/** As proposed, a leader does not check whether the replicas will be able to apply an entry: against repair/refuse-before-append. */
export const noFault = (): null => null;

/**
 * As proposed, a cutover does not check the registry rows of the members, and a registration does not check whether its key exists: against
 * repair/derived-identity.
 */
export const anyVoter = (): void => {};
export const anyWriter = (): void => {};

/**
 * As proposed, a process has one sidecar with one cutover index, and one wrap switch. All its groups follow them (hole H4): against
 * repair/groups.
 */
export const cutoverOfProcess = (own: GroupCutover, others: readonly GroupCutover[]): GroupCutover => {
  const all = [own, ...others];
  return { index: all.find(({ index }) => index !== 0n)?.index ?? own.index, wraps: all.some(({ wraps }) => wraps) };
};

/** In the Go implementation, a follower refuses the call, and names the leader. */
export const refusesCall = (): 'refuse' => 'refuse';

/** As proposed, if the outcome is unknown, the code of the answer is that of the event that ended the call: against repair/honest-outcomes. */
export const unknownAsProposed = (callerGone: boolean): 'CANCELLED' | 'UNAVAILABLE' => callerGone ? 'CANCELLED' : 'UNAVAILABLE';
