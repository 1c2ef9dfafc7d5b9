/**
 * The quiescence barrier: the six steps of one call, as one state machine.
 *
 *     idle ─ 1 block ─▶ gated ─ 2 drain ─▶ drained ─ 3 propose ─▶ proposed ─ 4 wait ─▶ applied ─ 5 switch ─▶ switched ─ 6 open ─▶ idle
 *
 * Implements 6E-2/barrier-1-block to 6E-2/barrier-6-open and 6E-2/admin-exempt (spec/6E-2/quiescence-barrier.md). A number in
 * a comment is that of the step, and the quoted sentence after it is the spec's. These functions only decide: the leader waits,
 * appends and switches (`CutoverCalls`).
 */
import type { CutoverTerms, Proposer } from '../6E-1/admin-node.js';
import type { Refusal } from '../base/errors.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import { CUTOVER_ENTRY_TAG, type SourceTag } from './caller-classes.js';

/**
 * 1. "Until step 6, a user proposal MUST be refused with reason `cutover-in-progress`." The leader creates the call when its checks
 * have passed, and blocks the gate for it.
 *
 * @clause 6E-2/barrier-1-block
 */
export const beginCall = (name: string, keyAtBegin: KeyId, terms: CutoverTerms): BarrierCall =>
  ({ name, phase: 'gated', keyAtBegin, entry: null, answer: null, terms, registers: null });

/**
 * Steps 2 to 6: returns what the leader must do next for this call, or what the call waits for.
 *
 * @clause 6E-2/barrier-2-drain 6E-2/barrier-3-propose 6E-2/barrier-4-wait 6E-2/barrier-5-switch 6E-2/barrier-6-open
 */
export function barrierStep(design: BarrierRules, call: BarrierCall, facts: BarrierFacts): BarrierStep {
  switch (call.phase) {
    // 2. "The cutover entry MUST NOT be proposed until every user proposal that was accepted before step 1 has finished."
    case 'gated':
      return design.drained(facts.inFlight) ? { does: 'moves', call: { ...call, phase: 'drained' } } : { does: 'waits', for: 'drain' };
    // 3. "The cutover entry MUST be proposed as plaintext."
    case 'drained':
      // The block must let the cutover entry pass, and the entry names the epoch of this leader.
      if (design.holdStops(CUTOVER_ENTRY_TAG)) return { does: 'waits', for: 'gate' };
      if (!facts.knowsEpoch) return { does: 'waits', for: 'own-term-entry' };
      return { does: 'appends', key: design.cutoverKey(call.keyAtBegin, facts.raftKey) };
    // 4. "The call MUST wait until the cutover entry has committed and this leader has applied it, so that its sidecar records N."
    case 'proposed': {
      const entry = call.entry ?? 0n as RaftIndex;
      if (!design.awaited(entry, facts.applied)) return { does: 'waits', for: facts.commit < entry ? 'commit' : 'apply' };
      // If applying the entry recorded no cutover, its key was stale: the entry had no effect.
      if (facts.applied >= entry && facts.recorded === 0n) return { does: 'ends', without: 'effect' };
      return { does: 'moves', call: { ...call, phase: 'applied' } };
    }
    // 5. "The wrap switch of this leader MUST be on before user proposals are accepted again."
    case 'applied':
      return { does: 'switches', call: { ...call, phase: 'switched' } };
    // 6. "User proposals MUST be accepted again, and MUST be wrapped from the first one on."
    case 'switched':
      return { does: 'opens', call: over(call, appliedAt(call, facts.recorded)) };
    // The call is over.
    case 'idle':
      return { does: 'nothing' };
  }
}

/** The phase of a call: which steps it has taken. */
export type Phase = 'idle' | 'gated' | 'drained' | 'proposed' | 'applied' | 'switched';

/** The answer to the caller: one of the three of repair/honest-outcomes. `already`: another entry than that of this call recorded the cutover. */
export type Answer =
  | { readonly is: 'applied'; readonly index: RaftIndex; readonly already: boolean }
  | { readonly is: 'not-appended'; readonly refusal: Refusal }
  | { readonly is: 'unknown' };

/** An event of a call that may release its block on the gate. */
export type HoldEvent =
  /** Step 3: the cutover entry is in the log. */
  | 'appended'
  /** Step 3: the append was refused. */
  | 'refused'
  /** Before the append, the caller left or the block expired. */
  | 'expired'
  /** The caller left after the append. */
  | 'abandoned'
  /** The leader lost the term, or its replica halted. */
  | 'term-lost'
  /** Step 4: the entry was applied, and had no effect. */
  | 'no-effect'
  /** Step 6. */
  | 'finished';

/** What ends a call before step 6. `expired`: the caller left, or the block expired. */
export type CallEnd = 'expired' | 'term-lost' | 'halted';

/** One call. */
export interface BarrierCall {
  readonly name: string;
  readonly phase: Phase;
  /** The raft key that was active when the call began. */
  readonly keyAtBegin: KeyId;
  /** The index of its cutover entry; null before the append. */
  readonly entry: RaftIndex | null;
  /** The answer to the caller; null before there is one. It never changes afterwards. */
  readonly answer: Answer | null;
  /** What the caller asked for beyond the steps. */
  readonly terms: CutoverTerms;
  /** The proposer that its cutover entry registers; null before the append. */
  readonly registers: Proposer | null;
}

/** What the leader knows at a step. */
export interface BarrierFacts {
  /** How many user proposals are in flight. */
  readonly inFlight: number;
  readonly commit: RaftIndex;
  readonly applied: RaftIndex;
  readonly recorded: RaftIndex;
  readonly raftKey: KeyId;
  /** True if the leader knows the epoch that it registers, or the reason why it has none. */
  readonly knowsEpoch: boolean;
}

/** What a step waits for: step 2 for the drain; step 3 for the gate, or for the first entry of the leader's term; step 4 for commit, then apply. */
export type Waits = 'drain' | 'gate' | 'own-term-entry' | 'commit' | 'apply';

/** What the leader must do next, or what the call waits for. */
export type BarrierStep =
  | { readonly does: 'nothing' }
  | { readonly does: 'waits'; readonly for: Waits }
  | { readonly does: 'moves'; readonly call: BarrierCall }
  | { readonly does: 'appends'; readonly key: KeyId }
  | { readonly does: 'switches'; readonly call: BarrierCall }
  | { readonly does: 'opens'; readonly call: BarrierCall }
  | { readonly does: 'ends'; readonly without: 'effect' };

/** What designs decide differently in these steps. */
export interface BarrierRules {
  readonly holdStops: (tag: SourceTag) => boolean;
  readonly drained: (inFlight: number) => boolean;
  readonly cutoverKey: (atBegin: KeyId, now: KeyId) => KeyId;
  readonly awaited: (entry: RaftIndex, applied: RaftIndex) => boolean;
}

/**
 * The call after step 3: the leader has appended its cutover entry.
 *
 * @clause 6E-2/barrier-3-propose
 */
export const proposed = (call: BarrierCall, entry: RaftIndex, registers: Proposer): BarrierCall => ({ ...call, phase: 'proposed', entry, registers });

/**
 * The call when it is over. If its caller already has an answer, that answer stays.
 *
 * @clause repair/honest-outcomes
 */
export const over = (call: BarrierCall, answer: Answer): BarrierCall => ({ ...call, phase: 'idle', answer: call.answer ?? answer });

/** The answer "applied at N". If another entry recorded N, the cutover was active already. */
const appliedAt = ({ entry }: BarrierCall, recorded: RaftIndex): Answer => {
  const own = entry ?? recorded;
  return recorded === 0n || recorded === own ? { is: 'applied', index: own, already: false } : { is: 'applied', index: recorded, already: true };
};

/**
 * The call after its caller left, its block expired, the term ended or the replica halted. If the caller leaves after the append,
 * it gets its answer and the steps go on. In every other case the call is over.
 *
 * @clause repair/honest-outcomes repair/gate 6E-2/barrier-6-open
 * @param refusal the reason, if the entry was not appended
 */
export function endCall(
  design: { readonly fateOfCall: (end: CallEnd, appended: boolean) => 'not-appended' | 'unknown' }, call: BarrierCall, end: CallEnd, refusal: Refusal,
): { readonly call: BarrierCall; readonly event: HoldEvent } {
  // Before the append the answer is "not appended", after it "unknown".
  const appended = call.entry !== null;
  const answer: Answer = design.fateOfCall(end, appended) === 'unknown' ? { is: 'unknown' } : { is: 'not-appended', refusal };
  const goesOn = end === 'expired' && appended;
  return {
    call: goesOn ? { ...call, answer: call.answer ?? answer } : over(call, answer),
    event: end !== 'expired' ? 'term-lost' : appended ? 'abandoned' : 'expired',
  };
}

/**
 * Step 1: the block stops only users. In the reference it ends at the append, and the unapplied cutover entry keeps the gate closed. In the original design it lasts
 * until step 6.
 *
 * @clause 6E-2/barrier-1-block 6E-2/admin-exempt
 */
export const holdStops = (tag: SourceTag): boolean => tag === 'user';

/**
 * Step 2: the drain ends when no user proposal is in flight.
 *
 * @clause 6E-2/barrier-2-drain
 */
export const drained = (inFlight: number): boolean => inFlight === 0;

/**
 * Step 3: the cutover entry names the key that is active when the leader appends it.
 *
 * @clause 6E-2/barrier-3-propose repair/append-rule
 */
export const cutoverKey = (_atBegin: KeyId, now: KeyId): KeyId => now;

/**
 * Step 3: the cutover entry is plaintext.
 *
 * @clause 6E-2/barrier-3-propose
 */
export const cutoverForm = (): 'plain' => 'plain';

/**
 * Step 4: the wait ends when this leader has applied the entry.
 *
 * @clause 6E-2/barrier-4-wait
 */
export const awaited = (entry: RaftIndex, applied: RaftIndex): boolean => applied >= entry;

/**
 * Step 5: applying the entry has turned the switch on, so this step leaves it as it is.
 *
 * @clause 6E-2/barrier-5-switch repair/switch-by-apply
 */
export const switchAtStep5 = (before: boolean): boolean => before;
