/**
 * The gate, at which a leader accepts or refuses a proposal. Steps 1 and 6 of the barrier close and open it.
 *
 * The design does not say what becomes of the gate if a call ends early. If it opens, a plaintext write may follow the
 * cutover entry, and every replica halts (finding H6). If it stays closed, the leader refuses all writes (H12).
 *
 * So the log decides. Until the append, the call's *block* closes the gate to users. From then on the unapplied cutover
 * entry closes it to everybody, whatever becomes of the call.
 *
 * Implements repair/gate (spec/repair/gate.md). In names, a block is a `Hold`. Its rule for a second call, `mayBegin`,
 * is check 4 of 6E-1/enable-raft-envelope.ts.
 *
 * Sources: Design document §2.2. Repairs §2.2.
 */
import type { SourceTag } from '../6E-2/caller-classes.js';
import type { HoldEvent } from '../6E-2/cutover-call.js';
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';

/**
 * Refuses a proposal at a closed gate.
 *
 * @clause 6E-2/barrier-1-block repair/gate
 * @throws Refusal `cutover-in-progress`: the proposal does not count as in flight, and a retry makes sense
 */
export function passGate(design: StopRules, facts: GateFacts, tag: SourceTag): void {
  if (!gateStops(design, facts, tag)) return;
  const got = facts.pending === null
    ? 'one that a call has closed'
    : `one that the unapplied cutover entry at ${facts.pending} closes`;
  refuse('cutover-in-progress', {
    clause: '6E-2/barrier-1-block', field: 'gate', expected: `one that is open to ${tag}`, got,
  });
}

/**
 * Is the gate closed for proposals with this source tag?
 * `holdStops` says which tags a block stops, `holdAfter` when it is released, and `mayBegin` when a cutover may begin.
 *
 * @main 6E-2/admin-exempt repair/gate
 * @clause 6E-2/barrier-1-block
 */
export function gateStops(design: StopRules, { hold: block, pending }: GateFacts, tag: SourceTag): boolean {
  // A block stops users, as published too.
  if (block !== null && design.holdStops(tag)) return true;
  // An unapplied cutover entry stops every proposal (repair of H2, H6 and H7). As published, it stops none.
  return pending !== null && design.pendingStops(tag);
}

/**
 * The block after an event of a call; null if it is released.
 *
 * @clause repair/gate 6E-2/barrier-6-open
 */
export function holdAfter(design: ReleaseRules, block: Hold | null, call: string, event: HoldEvent): Hold | null {
  if (block === null) return null;
  // Every event releases the block, even the append, after which the entry keeps the gate closed (repair of H6 and
  // H12). As published, the block outlasts the append, and ends when the call returns.
  // A call releases only its own block. As published, an earlier call that returns also releases that of a later one.
  const isReleased = design.holdReleased(event) && design.mayRelease(block.call === call);
  return isReleased ? null : block;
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

type StopRules = Pick<GateRules, 'holdStops' | 'pendingStops'>;
type ReleaseRules = Pick<GateRules, 'holdReleased' | 'mayRelease'>;
