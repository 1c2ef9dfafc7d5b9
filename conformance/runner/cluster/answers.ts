/** What a request to a node can come to. */
import type { FailureKind, ScheduleCounts } from '../../driver/events.js';
import type { Outcome } from '../../suite/scenarios/match.js';

/** Something that ends a scenario before its last step. `got` says what came. */
export interface Stop {
  readonly kind: FailureKind;
  readonly got: string;
  /** The name of what the step needs, and nothing has brought. */
  readonly lacks?: string;
  /** The step ended so, and had to end otherwise. */
  readonly unexpected?: 'refused' | 'halted' | undefined;
  /** Of a start that was refused after a crash: the published names of its reasons. */
  readonly reasons?: readonly string[];
  /** The adapter has marked its fault as one that would end a real process. */
  readonly panic?: true;
  /** The adapter cannot go on from here, and need not, for this reason of `excuses/no-verdict.ts`. */
  readonly permittedBy?: 'no-resync' | 'old-kit';
  /** The counts of the search for a race that it has ended. */
  readonly schedules?: ScheduleCounts;
  /** The schedule of that race which got no answer, in words. */
  readonly schedule?: string;
}

/** The result of a request. */
export type Told =
  | {
    readonly outcome: Outcome;
    /** Its process refused to start the node, and ended: all nodes of the process with it. */
    readonly exited?: true;
  }
  /** The node died as it was asked to; on real files all nodes of its process with it. */
  | { readonly crashed: string }
  | { readonly stop: Stop };
