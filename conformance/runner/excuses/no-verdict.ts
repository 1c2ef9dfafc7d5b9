/**
 * Every reason for which a step or a check of a scenario gets no verdict. Pure.
 *
 * The report lists such a check under `not_run`, and does not require it. No reason removes the failure of an earlier
 * step, a broken invariant, or an error of the adapter.
 */
import { isCell } from '../../suite/scenarios/library.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import type { Stop } from '../cluster/answers.js';
import type { NoVerdict, NoVerdictReason, NoVerdictScope } from '../cluster/no-verdict.js';
import type { Played } from '../cluster/played.js';
import { SEARCHED_INVARIANTS } from '../cluster/violation.js';
import { NO_RESYNC } from '../report/no-resync.js';
import { UNVERIFIED_RESTORE } from '../report/unverified-restore.js';

interface Row {
  readonly scope: NoVerdictScope;
  /** Makes the sentence for the report from the caller's detail. */
  readonly why: (detail: string) => string;
}

const missed = (what: string): string => `its situation did not arise: ${what}`;
const verbatim = (sentence: string): string => sentence;
const inOrder = (): string => missed('the store proposes in order, so no call overtakes another');

const REASONS = {
  // An admin's proposal waits in the store's queue, so it is not known yet whether the store accepts it.
  'queued-admin': { scope: 'pass', why: inOrder },
  // Only a kit's chain vouches for a restored state (restored-state.ts).
  'unverified-restore': { scope: 'pass', why: () => UNVERIFIED_RESTORE },
  // A refusal proves nothing until the same start has succeeded without the damage.
  'twin-not-tried': { scope: 'pass', why: () => 'the scenario ended before the start of the twin without damage' },
  // In an unforced race, the cutover did not succeed, or an applied write was not acknowledged in time.
  'missed-race': { scope: 'pass', why: verbatim },
  // The pair of a forced race gave no cutover, even without a preemption.
  'no-cutover': { scope: 'pass', why: verbatim },
  // A forced race had no schedule to play.
  'no-yield-point': { scope: 'pass', why: () => missed('no yield point of the store was reached') },
  // A replay has left out the other schedules of a forced race.
  'one-schedule': { scope: 'pass', why: () => 'the replay has played only the schedule that failed' },
  // The store's own timer has ended a call that might have hung.
  'early-timeout': {
    scope: 'pass',
    why: (when) => `a call timed out before the kit's patience was over${when}. `
      + 'That can hide a lost wake-up: measure the deadline on the clock of the suite',
  },
  // No schedule of a forced race was followed by a restart that could be judged.
  'no-restart': { scope: 'pass', why: missed },

  // A write waited behind an earlier one, and the suite has cancelled it.
  'queued-write': { scope: 'check', why: inOrder },
  // An RPC may wait for another at a mutex, although its caller has cancelled.
  'uncancelled-wait': { scope: 'check', why: () => missed('a cancellation does not end the wait for another cutover') },
  // The node also refuses to start without the damage, so the damage need not have caused its refusal.
  'twin-refused': { scope: 'check', why: (outcome) => `the twin without damage did not start either: ${outcome}` },

  // What the `if` of a step or a check names does not exist, and no wrong refusal is the cause (refused-entry.ts).
  'if': { scope: 'step', why: missed },
  // What the `unless` of a step names exists.
  'unless': { scope: 'step', why: (name) => `its step was skipped, since "${name}" exists` },
  // The scenario lists the capability of the step as optional.
  'optional-capability': { scope: 'step', why: (name) => `the adapter lacks the capability "${name}"` },
  // The audit cannot build the twin or the lagging peer that it needs.
  'no-audit': { scope: 'step', why: missed },

  // A call waits behind an earlier write, which the suite can neither apply early nor cancel.
  'proposes-in-order': { scope: 'play', why: inOrder },
  // The leader serves nothing before its no-op is applied, and the scenario ends its term before any commit.
  'uncommitted-no-op': { scope: 'play', why: () => missed('the store waits for a no-op that is never committed') },
  // The scenario needs one RPC to overtake another.
  'one-rpc-at-a-time': { scope: 'play', why: () => missed('the store serves one admin RPC at a time') },
  // The kit keeps the commit index, so a store that answers a resync at once may not know of the commit.
  'withheld-commit': { scope: 'play', why: () => missed('the kit keeps the commit index, and the store did not wait') },
  // Under `proposal`, the store has answered every resync with `unsupported`.
  'no-resync': { scope: 'play', why: verbatim },
  // A released Go kit has replayed compacted entries (cluster/older-kits.ts).
  'old-kit': { scope: 'play', why: verbatim },
  // A request of a generated scenario exceeds the adapter's `maxLine`. The plan cannot know the size of a snapshot.
  'long-line': { scope: 'play', why: verbatim },
} as const satisfies Record<NoVerdictReason, Row>;

/** The only way to make a `NoVerdict`, so that a reason always has the scope of its row. */
export function noVerdict<Reason extends NoVerdictReason>(
  reason: Reason, detail = '',
): NoVerdict<typeof REASONS[Reason]['scope']> {
  const row: Row = REASONS[reason];
  return { reason, scope: REASONS[reason].scope, why: row.why(detail) };
}

/** Undefined: the stop fails the checks that it keeps from running. */
export function noVerdictAfter({ kind, got, permittedBy }: Stop, scenario: string): NoVerdict<'play'> | undefined {
  if (permittedBy !== undefined) return noVerdict(permittedBy, got);
  return kind === 'not-sent' && isCell(scenario) ? noVerdict('long-line', got) : undefined;
}

/** Could the play have missed a violation of this invariant? Then it is no passed case of the invariant's check. */
export function isUntested(invariant: Invariant, { stopped, searched, notRun }: Played): boolean {
  if (stopped !== null) return true;
  if (SEARCHED_INVARIANTS.includes(invariant)) return !searched?.[invariant];
  return invariant === 'I13' && [...notRun?.values() ?? []].some(({ reason }) => reason === 'unverified-restore');
}

/** Why the check of an invariant is not run, even if the invariant holds in other plays. I17 needs a resync. */
export const whyNotRun = (invariant: Invariant, { whyOver }: Played): string | undefined =>
  invariant === 'I17' && whyOver === NO_RESYNC ? whyOver : undefined;
