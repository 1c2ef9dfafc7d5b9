/**
 * The append rule: what a leader may append. `AppendPoint` checks it in one step with the append, at the only place where a leader
 * appends proposals.
 *
 * Implements repair/append-rule (spec/repair/append-rule.md). A number in a comment is that of the step, and the quoted sentence after
 * it is the spec's. Steps 1 to 3 are decisions of the design. In the proposal none of them refuses.
 */
import { refuse } from '../base/errors.js';
import type { KeyId, RaftIndex } from '../base/ids.js';

/**
 * Refuses an entry that the leader must not append now.
 *
 * @clause repair/append-rule repair/no-halt
 * @throws Refusal `cutover-in-progress`, `cutover-already-active`, `form-not-due`: it is certain that nothing was appended, and a retry makes sense
 */
export function checkAppend(design: AppendRules, facts: AppendFacts, { cutoverEntry, key }: AppendedForm): void {
  const clause = 'repair/append-rule';
  // 1. "A cutover entry is above the applied index of this leader's log: refused, `cutover-in-progress`."
  if (!design.mayAppendBehind(facts.pending)) {
    refuse('cutover-in-progress', { clause, field: 'log', expected: 'no unapplied cutover entry', got: `one at ${facts.pending ?? 0n}` });
  }
  // 2. "The entry is a cutover entry, and a cutover is recorded: refused, `cutover-already-active` (informative)."
  if (cutoverEntry) {
    if (!design.mayAppendCutover(facts.recorded)) refuse('cutover-already-active', { clause, field: 'recorded cutover', expected: 'none', got: `${facts.recorded}` });
    return;
  }
  // 3. "The entry is another one and has the wrong form: refused, `form-not-due` (informative)."
  if (!design.formIsDue(key, facts)) {
    const due = facts.recorded === 0n ? 'a plaintext payload' : `one that is wrapped under key ${facts.raftKey}`;
    refuse('form-not-due', { clause, field: 'payload', expected: due, got: key === null ? 'a plaintext one' : `one under key ${key}` });
  }
  // 4. "Otherwise the leader appends the entry, in the same step." The caller does that.
}

/** What decides the form of an entry: the cutover that the sidecar durably records, and the active key. The wrap switch does not count. */
export interface DueForm {
  readonly recorded: RaftIndex;
  readonly raftKey: KeyId;
}

/** What the leader knows when it appends. */
export interface AppendFacts extends DueForm {
  /** The index of the unapplied cutover entry in this leader's log, also if another leader wrote it; null if there is none. */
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

/** The decisions of steps 1 to 3. */
export interface AppendRules {
  readonly mayAppendBehind: (pending: RaftIndex | null) => boolean;
  readonly mayAppendCutover: (recorded: RaftIndex) => boolean;
  readonly formIsDue: (key: KeyId | null, due: DueForm) => boolean;
}

/**
 * Step 1: the leader appends no proposal after an unapplied cutover entry. Raft's no-op does not come this way: a new
 * leader must append it, or that entry could never commit.
 *
 * @clause repair/append-rule repair/append-behind-none
 */
export const mayAppendBehind = (pending: RaftIndex | null): boolean => pending === null;

/**
 * Step 2: the leader appends a cutover entry only while no cutover is recorded.
 *
 * @clause repair/append-rule repair/one-cutover-entry
 */
export const mayAppendCutover = (recorded: RaftIndex): boolean => recorded === 0n;

/**
 * Step 3: while no cutover is recorded, any other entry must be plaintext. Afterwards it must be wrapped under the active key.
 *
 * @clause repair/append-rule repair/seal-matches-index
 */
export const formIsDue = (key: KeyId | null, { recorded, raftKey }: DueForm): boolean => recorded === 0n ? key === null : key === raftKey;
