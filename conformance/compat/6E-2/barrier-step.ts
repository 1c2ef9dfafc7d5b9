/**
 * The barrier as a pure function, as `cutcheck/reference` has released it. No node runs it: nodes run `runBarrier` in
 * src/6E-2/quiescence-barrier.ts, which takes the same decisions.
 */
import type { CutoverTerms, Proposer } from '../../../src/6E-1/admin-node.js';
import type { KeyId, RaftIndex } from '../../../src/base/ids.js';
import { CUTOVER_ENTRY_TAG } from '../../../src/6E-2/caller-classes.js';
import { appliedAt, type BarrierRules } from '../../../src/6E-2/quiescence-barrier.js';
import type { Answer, Phase, Waits } from '../../../src/6E-2/cutover-call.js';

/** A call after step 1. */
export const beginCall = (name: string, keyAtBegin: KeyId, terms: CutoverTerms): BarrierCall =>
  ({ name, phase: 'gated', keyAtBegin, entry: null, answer: null, terms, registers: null });

/** Returns what a leader must do next for this call, or what the call waits for. */
export function barrierStep(design: BarrierRules, call: BarrierCall, facts: BarrierFacts): BarrierStep {
  switch (call.phase) {
    case 'gated':
      if (!design.drained(facts.inFlight)) return { does: 'waits', for: 'drain' };
      return { does: 'moves', call: { ...call, phase: 'drained' } };
    case 'drained':
      if (design.holdStops(CUTOVER_ENTRY_TAG)) return { does: 'waits', for: 'gate' };
      if (!facts.knowsEpoch) return { does: 'waits', for: 'own-term-entry' };
      return { does: 'appends', key: design.cutoverKey(call.keyAtBegin, facts.raftKey) };
    case 'proposed': {
      const entry = call.entry ?? 0n as RaftIndex;
      if (!design.awaited(entry, facts.applied)) {
        return { does: 'waits', for: facts.commit < entry ? 'commit' : 'apply' };
      }
      if (facts.applied >= entry && facts.recorded === 0n) return { does: 'ends', without: 'effect' };
      return { does: 'moves', call: { ...call, phase: 'applied' } };
    }
    case 'applied':
      return { does: 'switches', call: { ...call, phase: 'switched' } };
    case 'switched': {
      const answer = call.answer ?? appliedAt(call.entry ?? facts.recorded, facts.recorded);
      return { does: 'opens', call: { ...call, phase: 'idle', answer } };
    }
    case 'idle':
      return { does: 'nothing' };
  }
}

/** A call after step 3. */
export const proposed = (call: BarrierCall, entry: RaftIndex, registers: Proposer): BarrierCall =>
  ({ ...call, phase: 'proposed', entry, registers });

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

/** What the leader must do next, or what the call waits for. */
export type BarrierStep =
  | { readonly does: 'nothing' }
  | { readonly does: 'waits'; readonly for: Waits }
  | { readonly does: 'moves'; readonly call: BarrierCall }
  | { readonly does: 'appends'; readonly key: KeyId }
  | { readonly does: 'switches'; readonly call: BarrierCall }
  | { readonly does: 'opens'; readonly call: BarrierCall }
  | { readonly does: 'ends'; readonly without: 'effect' };
