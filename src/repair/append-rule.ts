/**
 * The append rule: what a leader may append to its log. It is the main repair, and the design document lacks it.
 *
 * A leader appends the cutover entry, and loses its leadership. The next leader has that entry in its log, but has not
 * applied it, so it still proposes plaintext. Both entries commit. Every replica tries to unwrap the second one, and
 * halts for good (finding H2). The barrier cannot prevent this, because it is in the memory of the old leader. This
 * rule reads the log, and the new leader has the log.
 *
 * Implements spec/repair/append-rule.md, and quotes its steps. The rule stores nothing and waits for nothing.
 *
 * Sources: Not in the design document. Repairs §2.2.
 */
import { refuse } from '../base/errors.js';
import type { KeyId, RaftIndex } from '../base/ids.js';

/**
 * Refuses a proposal that the leader must not append now. The leader calls this atomically with the append, at the only
 * place where it appends proposals (node/append-point.ts).
 *
 * Raft's no-op does not come this way: a new leader must append it, or the cutover entry could never commit. Nor does a
 * membership entry. No replica unwraps either of them.
 *
 * @main repair/append-rule repair/seal-matches-index repair/no-halt repair/one-cutover-entry repair/append-behind-none
 * @throws Refusal `cutover-in-progress`, `cutover-already-active`, `form-not-due`: it is certain that nothing was appended
 */
export function checkAppend(facts: AppendFacts, { cutoverEntry, key }: AppendedForm): void {
  const { pending, recorded, raftKey } = facts;

  // 1. "The leader's log has an unapplied cutover entry: refuse with `cutover-in-progress`."
  // Only applying that entry shows whether it takes effect, and so which form the next one needs (H2, H7).
  if (pending !== null) refuseBehind(pending);

  // 2. "The proposal is a cutover entry, and a cutover is recorded: refuse (`cutover-already-active`, informative)."
  // A cutover entry is plaintext, so a second one would halt every replica (H5).
  if (cutoverEntry) {
    if (recorded !== 0n) refuseSecondCutover(recorded);
    // No replica takes a wrapped payload for a cutover entry before the cutover, so step 3 applies to it.
    if (key === null) return;
  }

  // 3. "The proposal has the wrong encoding: refuse (`form-not-due`, informative)."
  // A proposal gets its form when it is accepted, and a cutover or a rotation may have overtaken it since (H8).
  const isDue = recorded === 0n ? key === null : key === raftKey;
  if (!isDue) refuseForm(key, facts);

  // 4. "Otherwise the leader appends the entry, atomically with these checks." The caller does that.
}

const clause = 'repair/append-rule';

/** @clause repair/append-rule */
export const refuseBehind = (pending: RaftIndex | null): never => refuse('cutover-in-progress', {
  clause, field: 'log', expected: 'no unapplied cutover entry', got: `one at ${pending ?? 0n}`,
});

/** @clause repair/append-rule */
export const refuseSecondCutover = (recorded: RaftIndex): never => refuse('cutover-already-active', {
  clause, field: 'recorded cutover', expected: 'none', got: `${recorded}`,
});

/** @clause repair/append-rule */
export const refuseForm = (key: KeyId | null, { recorded, raftKey }: DueForm): never => refuse('form-not-due', {
  clause, field: 'payload',
  expected: recorded === 0n ? 'a plaintext payload' : `one that is wrapped under key ${raftKey}`,
  got: key === null ? 'a plaintext one' : `one under key ${key}`,
});

/** What decides the form of an entry. The wrap switch does not count. */
export interface DueForm {
  /** The cutover index that the sidecar durably records; 0 if there is none. */
  readonly recorded: RaftIndex;
  /** The active raft key. */
  readonly raftKey: KeyId;
}

/** What the leader knows when it appends. */
export interface AppendFacts extends DueForm {
  /** The index of the unapplied cutover entry in this leader's log, whoever wrote it; null if there is none. */
  readonly pending: RaftIndex | null;
}

/** The form of a normal entry that is not empty. */
export interface AppendedForm {
  readonly cutoverEntry: boolean;
  /** The key under which it is wrapped; null if it is plaintext. */
  readonly key: KeyId | null;
  /** The plain payload of an entry that changes keys; null for all others. */
  readonly keyEntry: Uint8Array | null;
}
