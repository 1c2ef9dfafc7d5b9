/**
 * The gate of a leader. Two things close it: the block of a call that runs the cutover, and an unapplied cutover entry in the
 * leader's own log. The block (`Hold`) belongs to one call in one term. The entry belongs to no call, and closes the gate for everybody.
 *
 * Implements repair/gate (spec/repair/gate.md).
 */
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { BusyGate } from '../6E-1/enable-raft-envelope.js';
import type { SourceTag } from '../6E-2/caller-classes.js';
import type { HoldEvent } from '../6E-2/quiescence-barrier.js';

/**
 * Is the gate closed for proposals with this source tag?
 *
 * @clause repair/gate 6E-2/barrier-1-block 6E-2/admin-exempt
 */
export function gateStops(design: Pick<GateRules, 'holdStops' | 'pendingStops'>, { hold, pending }: GateFacts, tag: SourceTag): boolean {
  const held = hold !== null && design.holdStops(tag);
  return held || (pending !== null && design.pendingStops(tag));
}

/**
 * Refuses a proposal at a closed gate.
 *
 * @clause 6E-2/barrier-1-block repair/gate
 * @throws Refusal `cutover-in-progress`: the proposal does not count as in flight, and a retry makes sense
 */
export function passGate(design: Pick<GateRules, 'holdStops' | 'pendingStops'>, facts: GateFacts, tag: SourceTag): void {
  if (gateStops(design, facts, tag)) {
    const got = facts.pending === null ? 'one that a call has closed' : `one that the unapplied cutover entry at ${facts.pending} closes`;
    refuse('cutover-in-progress', { clause: '6E-2/barrier-1-block', field: 'gate', expected: `one that is open to ${tag}`, got });
  }
}

/**
 * The block after an event of a call; null if it is released.
 *
 * @clause repair/gate
 */
export function holdAfter(design: Pick<GateRules, 'holdReleased' | 'mayRelease'>, hold: Hold | null, call: string, event: HoldEvent): Hold | null {
  const released = hold === null || (design.holdReleased(event) && design.mayRelease(hold.call === call));
  return released ? null : hold;
}

/** The block of a call, and its age. */
export interface Hold {
  readonly call: string;
  readonly ageMs: bigint;
}

/** What closes the gate; null if it does not. */
export interface GateFacts {
  readonly hold: Hold | null;
  /** The index of the unapplied cutover entry. */
  readonly pending: RaftIndex | null;
}

/** The decisions of the gate. */
export interface GateRules {
  readonly holdStops: (tag: SourceTag) => boolean;
  readonly pendingStops: (tag: SourceTag) => boolean;
  readonly holdReleased: (event: HoldEvent) => boolean;
  readonly mayRelease: (own: boolean) => boolean;
}

/**
 * A call begins only if no other call blocks the gate and no cutover entry is unapplied.
 *
 * @clause repair/gate
 */
export const mayBegin = ({ held, pending }: BusyGate): boolean => !held && pending === null;

/**
 * Every event of a call releases its block. After the append the unapplied entry keeps the gate closed.
 *
 * @clause repair/gate 6E-2/barrier-6-open
 */
export const holdReleased = (_event: HoldEvent): boolean => true;

/**
 * A call releases only its own block.
 *
 * @clause repair/gate
 */
export const mayRelease = (own: boolean): boolean => own;

/**
 * While its log has an unapplied cutover entry, a leader accepts no proposal, with any source tag.
 *
 * @clause repair/gate repair/append-rule
 */
export const pendingStops = (_tag: SourceTag): boolean => true;
