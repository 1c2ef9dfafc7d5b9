/**
 * Flawed variants of the apply hook and the append rule. They implement no clause, so a reader can skip this file.
 *
 * A design selects a variant by replacing one of the decisions below. If it replaces none, `openEntry` and
 * `checkAppend` run as they are written.
 *
 * A replica that never unwraps loses writes (finding H19), and one that unwraps the cutover entry halts (H20). The
 * published design replaces all three decisions of the append rule, and refuses nothing.
 */
import {
  openEntry, type CommittedEntry, type Dispatch, type EntryFormats, type OpenedEntry,
} from '../6E-2/apply-hook.js';
import { refusalIn } from '../base/errors.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import {
  checkAppend, refuseBehind, refuseForm, refuseSecondCutover, type AppendedForm, type AppendFacts, type DueForm,
} from '../repair/append-rule.js';

/** Steps 1 to 3 of the apply hook, as a design decides them. */
export function openEntryAs(design: HookParts, entry: CommittedEntry, dispatch: Dispatch): OpenedEntry {
  const { formats } = design;
  const isUnchanged = design.mustUnwrap === mustUnwrap && design.onUndecodable === onUndecodable
    && design.onUnwrapFailure === onUnwrapFailure;
  if (isUnchanged || entry.type !== 'normal' || entry.data.length === 0) return openEntry(formats, entry, dispatch);

  let proposal: ReturnType<EntryFormats['decodeProposal']>;
  try {
    proposal = formats.decodeProposal(entry.data);
  } catch (error) {
    const refusal = refusalIn(error);
    return design.onUndecodable() === 'halt' ? { opened: 'halt', refusal } : { opened: 'nothing' };
  }
  // The hook gets a cutover index with which its comparison gives the answer of the design.
  const boundary = design.mustUnwrap(entry.index, dispatch.boundary) ? entry.index - 1n as RaftIndex : entry.index;
  const decoded: EntryFormats = {
    decodeProposal: () => proposal, raftUnwrap: (keys, envelope) => formats.raftUnwrap(keys, envelope),
  };
  const opened = openEntry(decoded, entry, { boundary, keys: dispatch.keys });
  return opened.opened === 'halt' && design.onUnwrapFailure() !== 'halt' ? { opened: 'nothing' } : opened;
}

/** The decisions of steps 2 and 3, and the formats. */
export interface HookParts {
  readonly formats: EntryFormats;
  readonly mustUnwrap: typeof mustUnwrap;
  readonly onUndecodable: () => 'skip' | 'halt';
  readonly onUnwrapFailure: () => 'halt' | 'skip';
}

// These restate what `openEntry` does, for designs that replace only some of them. A test compares them.

export const mustUnwrap = (index: RaftIndex, boundary: RaftIndex): boolean => index > boundary;

export const onUndecodable = (): 'skip' => 'skip';

export const onUnwrapFailure = (): 'halt' => 'halt';

/**
 * The append rule, as a design decides its steps 1 to 3.
 *
 * @throws Refusal as `checkAppend` does
 */
export function checkAppendAs(design: AppendRules, facts: AppendFacts, form: AppendedForm): void {
  const isUnchanged = design.mayAppendBehind === mayAppendBehind && design.mayAppendCutover === mayAppendCutover
    && design.formIsDue === formIsDue;
  if (isUnchanged) return checkAppend(facts, form);

  if (!design.mayAppendBehind(facts.pending)) refuseBehind(facts.pending);
  if (form.cutoverEntry && !design.mayAppendCutover(facts.recorded)) refuseSecondCutover(facts.recorded);
  if (form.cutoverEntry && form.key === null) return;
  if (!design.formIsDue(form.key, facts)) refuseForm(form.key, facts);
}

/** The decisions of steps 1 to 3. */
export interface AppendRules {
  readonly mayAppendBehind: (pending: RaftIndex | null) => boolean;
  readonly mayAppendCutover: (recorded: RaftIndex) => boolean;
  readonly formIsDue: (key: KeyId | null, due: DueForm) => boolean;
}

// These restate what `checkAppend` does, for designs that replace only some of them. A test compares them.

/** Step 1: the leader appends no proposal after an unapplied cutover entry. */
export const mayAppendBehind = (pending: RaftIndex | null): boolean => pending === null;

/** Step 2: the leader appends a cutover entry only while no cutover is recorded. */
export const mayAppendCutover = (recorded: RaftIndex): boolean => recorded === 0n;

/**
 * Step 3: while no cutover is recorded, any other entry must be plaintext. Afterwards it must be wrapped under the
 * active key.
 */
export const formIsDue = (key: KeyId | null, { recorded, raftKey }: DueForm): boolean =>
  recorded === 0n ? key === null : key === raftKey;
