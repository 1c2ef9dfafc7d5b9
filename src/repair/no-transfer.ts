/**
 * No transfer: a leader keeps its leadership while its log has an unapplied cutover entry.
 *
 * Implements repair/no-transfer (spec/repair/gate.md).
 *
 * Sources: Not in the design document.
 */
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';

/**
 * A leader may transfer its leadership only if no cutover entry is unapplied.
 *
 * @clause repair/no-transfer
 */
export const mayTransfer = (pending: RaftIndex | null): boolean => pending === null;

/**
 * Refuses a transfer.
 *
 * @main repair/no-transfer
 * @throws Refusal `cutover-in-progress`
 */
export function checkTransfer(design: { readonly mayTransfer: (pending: RaftIndex | null) => boolean }, pending: RaftIndex | null): void {
  if (!design.mayTransfer(pending)) {
    refuse('cutover-in-progress', { clause: 'repair/no-transfer', field: 'log', expected: 'no unapplied cutover entry', got: `one at ${pending ?? 0n}` });
  }
}
