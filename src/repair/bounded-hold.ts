/**
 * Bounded hold: the block of a call on the gate expires well within the lease window. The proposals that the call must drain expire sooner.
 *
 * Implements repair/bounded-hold and repair/bounded-wait (spec/repair/gate.md). In 6E-2/caller-classes.ts, a lease counts as user traffic.
 *
 * Sources: Not in the design document.
 */

/**
 * The lease window: how long a lease lasts.
 *
 * @clause repair/bounded-hold
 */
export const LEASE_WINDOW_MS = 10_000n;

/**
 * How long the block of a call may last.
 *
 * @clause repair/bounded-hold
 */
export const LONGEST_HOLD_MS = 5_000n;

/**
 * Has the block of a call expired?
 *
 * @clause repair/bounded-hold
 */
export const holdRunsOut = (ageMs: bigint): boolean => ageMs >= LONGEST_HOLD_MS;

/**
 * How long a proposal may wait for its append. This is less than a block lasts, so a waiting proposal cannot use up a whole block.
 *
 * @clause repair/bounded-wait
 */
export const LONGEST_WAIT_MS = 2_000n;

/**
 * Has a proposal waited for its append for too long?
 *
 * @clause repair/bounded-wait
 */
export const waitRunsOut = (waitedMs: bigint): boolean => waitedMs >= LONGEST_WAIT_MS;
