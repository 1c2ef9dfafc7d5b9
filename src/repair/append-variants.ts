/**
 * Flawed variants of the append rule. A reader of the design can skip this file.
 *
 * A design selects a variant by replacing one of the decisions below. The published design replaces all three, and
 * refuses nothing. If a design replaces none, `checkAppend` in append-rule.ts runs as it is written.
 */
import type { KeyId, RaftIndex } from '../base/ids.js';
import {
  checkAppend, refuseBehind, refuseForm, refuseSecondCutover, type AppendedForm, type AppendFacts, type DueForm,
} from './append-rule.js';

/**
 * The append rule, as a design decides its steps 1 to 3.
 *
 * @clause repair/append-rule
 * @throws Refusal as `checkAppend` does
 */
export function checkAppendAs(design: AppendRules, facts: AppendFacts, form: AppendedForm): void {
  const isUnchanged = design.mayAppendBehind === mayAppendBehind && design.mayAppendCutover === mayAppendCutover
    && design.formIsDue === formIsDue;
  if (isUnchanged) return checkAppend(facts, form);

  if (!design.mayAppendBehind(facts.pending)) refuseBehind(facts.pending);
  if (form.cutoverEntry && !design.mayAppendCutover(facts.recorded)) refuseSecondCutover(facts.recorded);
  if (!form.cutoverEntry && !design.formIsDue(form.key, facts)) refuseForm(form.key, facts);
}

/** The decisions of steps 1 to 3. */
export interface AppendRules {
  readonly mayAppendBehind: (pending: RaftIndex | null) => boolean;
  readonly mayAppendCutover: (recorded: RaftIndex) => boolean;
  readonly formIsDue: (key: KeyId | null, due: DueForm) => boolean;
}

// These restate what `checkAppend` does, for designs that replace only some of them. A test compares them.

/**
 * Step 1: the leader appends no proposal after an unapplied cutover entry.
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
 * Step 3: while no cutover is recorded, any other entry must be plaintext. Afterwards it must be wrapped under the
 * active key.
 *
 * @clause repair/append-rule repair/seal-matches-index
 */
export const formIsDue = (key: KeyId | null, { recorded, raftKey }: DueForm): boolean =>
  recorded === 0n ? key === null : key === raftKey;
