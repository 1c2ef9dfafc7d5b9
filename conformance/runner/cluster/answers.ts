/** The possible results of a request to a node. */
import type { FailureKind, ScheduleCounts } from '../../driver/events.js';
import type { Outcome } from '../../suite/scenarios/match.js';

/** Why a scenario ended before its last step. `got` describes what happened, for the report. */
export interface Stop {
  readonly kind: FailureKind;
  readonly got: string;
  /** The name that the step refers to, such as that of an entry or a ticket, if no earlier step has created it. */
  readonly lacks?: string;
  /** The step's outcome, if the scenario does not allow it. */
  readonly unexpected?: 'refused' | 'halted' | undefined;
  /** Why the node refused to start after a crash, under the spec's names for the reasons. */
  readonly reasons?: readonly string[];
  /** The adapter has marked its fault as one that would end a real process. */
  readonly panic?: true;
  /** Set if the stop is no failure: the remaining checks get no verdict, for this reason (excuses/no-verdict.ts). */
  readonly permittedBy?: 'no-resync' | 'old-kit';
  /** If the stop has ended a forced race: the counts of its schedules so far. */
  readonly schedules?: ScheduleCounts;
  /** A description of the schedule in that race to which the adapter did not reply. */
  readonly schedule?: string;
}

/** The result of a request. */
export type Told =
  | {
    readonly outcome: Outcome;
    /** The adapter's process refused to start the node and exited, which stopped all its other nodes too. */
    readonly exited?: true;
  }
  /** The node crashed as requested. On real files, that kills all nodes of its process. */
  | { readonly crashed: string }
  | { readonly stop: Stop };
