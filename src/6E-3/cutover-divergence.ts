/**
 * Cutover divergence: if the newest snapshot and the sidecar have different cutover indices, the node does not start.
 *
 * Implements 6E-3/cutover-divergence (spec/6E-3/start-up-guards.md): steps 1 and 13 of the order of the guards.
 *
 * Sources: Design document §3.3.
 */
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import { PeekableSource } from '../base/peekable-source.js';
import { readSnapshotHeader } from '../base/snapshot-header.js';
import { cutoverOf, type StartUp } from './guard-facts.js';

/**
 * 1. "The newest snapshot's cutover index is 0, or equals the sidecar's."
 *
 * @clause 6E-3/cutover-divergence
 */
export function snapshotAgreesOnCutover(design: CutoverChecks, facts: StartUp): void {
  design.checkNewestSnapshot(facts.newestSnapshot(), () => cutoverOf(facts.sidecar()));
}

/**
 * 13. "Step 1 also holds for the snapshot from which the store was opened."
 *
 * @clause 6E-3/cutover-divergence
 */
export function stateAgreesOnCutover(design: CutoverChecks, facts: StartUp): void {
  const sidecar = facts.sidecar();
  if (sidecar === null || facts.group === null) return;
  design.checkRestoredCutover(facts.group.restored(), sidecar.raftEnvelopeCutover);
}

interface CutoverChecks {
  readonly checkNewestSnapshot: typeof checkNewestSnapshot;
  readonly checkRestoredCutover: typeof checkRestoredCutover;
}

const CLAUSE = '6E-3/cutover-divergence';

/**
 * The cutover that a snapshot names.
 *
 * @clause 6E-3/cutover-divergence
 * @param stream its first bytes; null: there is no snapshot
 * @returns 0: it names none
 * @throws Refusal as the header is refused
 */
export function cutoverOfSnapshot(stream: Uint8Array | null): RaftIndex {
  if (stream === null) return 0n as RaftIndex;
  let at = 0;
  return readSnapshotHeader(new PeekableSource({ read: (max) => stream.subarray(at, at += Math.min(max, stream.length - at)) })).cutover;
}

/**
 * Step 1: compares the header of the newest snapshot with the sidecar.
 *
 * @main 6E-3/cutover-divergence
 * @param stream its first bytes; null: there is no snapshot
 * @param recorded the cutover index of the sidecar; 0 if there is none. Called only if the header has a cutover index
 * @throws Refusal `cutover-divergence`; as the header is refused
 */
export function checkNewestSnapshot(stream: Uint8Array | null, recorded: () => RaftIndex): void {
  const cutover = cutoverOfSnapshot(stream);
  // A header without a cutover passes, also if the sidecar records one.
  if (cutover !== 0n) refuseOther('header of the newest snapshot', cutover, recorded());
}

/**
 * Step 13: what the state machine restored against the sidecar, once more.
 *
 * @clause 6E-3/cutover-divergence
 * @param restored 0: a snapshot without a cutover, or none; null: it cannot say
 * @throws Refusal `cutover-divergence`, `state-machine-cannot-report`
 */
export function checkRestoredCutover(restored: RaftIndex | null, recorded: RaftIndex): void {
  if (restored === null && recorded !== 0n) {
    refuse('state-machine-cannot-report', { clause: CLAUSE, field: 'state machine', expected: `one that says which cutover it restored, beside ${recorded}`, got: 'none that does' });
  }
  if (restored !== null && restored !== 0n) refuseOther('restored cutover', restored, recorded);
}

function refuseOther(field: string, named: RaftIndex, recorded: RaftIndex): void {
  if (named === recorded) return;
  refuse('cutover-divergence', { clause: CLAUSE, field, expected: recorded === 0n ? 'none, as in the sidecar' : `${recorded}, as in the sidecar`, got: `${named}` });
}
