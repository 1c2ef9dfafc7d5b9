/**
 * The answers of the repaired barrier, which the profile `proposal` accepts beside those of the published design.
 *
 * They are stated one by one, because a store may have any subset of the repairs. Playing the history on the repaired
 * reference would not show them: that refuses some earlier step, and never gets into the same state.
 */
import type { StateMessage } from '../../protocol/operations.js';
import type { Value } from './normalize.js';
import type { CutoverEntry } from './node-history.js';

/** A field in which a store differs from the published design, and the situation of its node. */
export interface BarrierDifference {
  readonly op: string;
  readonly field: string;
  readonly got: Value;
  /** Why the store has refused the operation, if it has. */
  readonly refusal: readonly string[];
  readonly cutoverEntry: CutoverEntry;
  /** The published design lets a cutover call begin in this step. */
  readonly beginsCutover: boolean;
  /** The store's state after the step. */
  readonly state: StateMessage | undefined;
}

export function isRepairedAnswer(difference: BarrierDifference): boolean {
  const { op, field, got, refusal, cutoverEntry, beginsCutover, state } = difference;
  const hasCutOver = (state?.cutover ?? '0') !== '0';
  // repair/applied-means-sealing: the wrap switch is on as soon as the cutover entry is applied.
  if (field === 'wrap') return got === true && hasCutOver;
  // repair/gate: once the entry is in the log, a cancellation does not open the gate. The call's remaining steps do.
  if (field === 'gate.users' && got === 'closed' && op.endsWith('.expire') && hasCutOver) return true;
  if (field === 'gate.users' && got === 'closed' && hasCutOver && state?.wrap === false) return true;
  // repair/gate: an unapplied cutover entry keeps the gate closed, whatever has become of its call.
  if (field === 'gate.users' && got === 'closed') return cutoverEntry === 'pending';
  // repair/gate: applying that entry opens the gate, which is safe only if the switch already agrees with the log.
  if (field === 'gate.users') return cutoverEntry === 'just-applied' && state?.wrap === hasCutOver;
  // repair/gate: a second call cannot begin while the gate is closed.
  return beginsCutover && refusal.includes('cutover-in-progress') && state?.gate?.users === 'closed';
}
