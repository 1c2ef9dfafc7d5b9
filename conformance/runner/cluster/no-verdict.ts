/** The type that says why a step or a check gets no verdict. `excuses/no-verdict.ts` explains each reason. */

/**
 * What is left without a verdict:
 *
 * - `pass`: the checks of the step that would pass. Failures stand.
 * - `check`: the checks of the step, whether they would pass or fail.
 * - `step`: the step is left out, and the play goes on. A check that continues an earlier step keeps its verdict.
 * - `play`: the play ends, and all remaining checks are not run.
 */
export type NoVerdictScope = 'pass' | 'check' | 'step' | 'play';

export type NoVerdictReason =
  | 'queued-admin' | 'unverified-restore' | 'twin-not-tried' | 'missed-race' | 'no-cutover' | 'no-yield-point'
  | 'one-schedule' | 'early-timeout' | 'no-restart'
  | 'queued-write' | 'uncancelled-wait' | 'twin-refused'
  | 'if' | 'unless' | 'optional-capability' | 'no-audit'
  | 'proposes-in-order' | 'uncommitted-no-op' | 'one-rpc-at-a-time' | 'withheld-commit' | 'no-resync' | 'old-kit'
  | 'long-line';

export interface NoVerdict<Scope extends NoVerdictScope = NoVerdictScope> {
  readonly reason: NoVerdictReason;
  readonly scope: Scope;
  /** The sentence for the report. */
  readonly why: string;
}
