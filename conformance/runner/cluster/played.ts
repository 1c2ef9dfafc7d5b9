/** A scenario as it went: what was seen at each of its steps, and the verdicts on its checks. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Failure, ScheduleCounts } from '../../driver/events.js';
import type { ExpandedKey } from '../../suite/scenarios/expand.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { Profile } from '../../protocol/messages.js';
import type { Invariant, Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { NoVerdict } from './no-verdict.js';
import type { Stop, Told } from './nodes.js';
import type { Broken, Searched, Violation } from './violation.js';

/** What a leader may put a request off for: the apply of its no-op, or an earlier proposal in its queue. */
export type Delay = 'no-op' | 'queue';

/** One step as it went on one node; one that appends, commits and applies is a moment for each. */
export interface Moment {
  /** Number of the step, from 1. */
  readonly step: number;
  readonly node: string;
  readonly op: string;
  readonly outcome: Outcome;
  /** What the node said afterwards; several where entries were applied one by one. */
  readonly states: readonly StateMessage[];
  /** Its log before and behind it; null where an edit left it unknown. */
  readonly before: readonly Standing[] | null;
  readonly log: readonly Standing[] | null;
  /** Its commit index behind it, which is volatile. */
  readonly commit: bigint;
  /** What the node appended by itself. */
  readonly made: Standing | null;
  /** The plain payload that it was given to propose, as hex. */
  readonly proposed: string | null;
  /** Of a restore of the log or the state that copied nothing: the role and its pattern, in words. */
  readonly emptyRestore?: string;
  /** Of `capability`: the members that gave no report. */
  readonly silent?: readonly string[];
  /** The schedules that the step has forced. */
  readonly schedules?: ScheduleCounts;
  /** The leader has put the step's request off. A `commit` or `apply` with this field is the suite's addition. */
  readonly delay?: Delay;
  /** Of `admit`: the id of its ticket, unless the store may be holding the proposal back. */
  readonly ticket?: string;
  /** Of an audit, or of `admit` after a drop: the invariant that one of its requests has broken. */
  readonly violation?: Violation;
}

/** A part of a step that was done, before it is known what the node says afterwards. */
export type Done = Omit<Moment, 'step' | 'node' | 'states'> & { readonly states?: readonly StateMessage[] };

/** What a step can say about the verdicts on its checks. */
export interface StepRemarks {
  readonly noVerdict?: NoVerdict<'pass' | 'check'> | undefined;
  /** What went wrong in a race, in place of the difference that a failing check would print. */
  readonly race?: NonNullable<Failure['race']> & { readonly expected: string; readonly got: string };
  /** Of a forced race: the remarks for a check of its restarts, in place of these. */
  readonly afterRestart?: StepRemarks;
  /** Of an audit: the field that differs, in place of the same. */
  readonly difference?: { readonly member: string; readonly expected: string; readonly got: string };
}

/** The result of a step: the outcome that the checks see, and its parts. */
export type Performed = Exclude<Told, { readonly outcome: Outcome }>
  | StepRemarks & { readonly outcome: Outcome; readonly parts: readonly Done[] }
  | { readonly noVerdict: NoVerdict<'step' | 'play'> };

/** How a scenario went. */
export interface Played {
  readonly moments: readonly Moment[];
  /** The verdict on each check, by its slug; null: passed. */
  readonly verdicts: ReadonlyMap<string, Failure | null>;
  /** The checks without a verdict, each with the cause: its situation did not arise, or its twin did not start. */
  readonly notRun?: ReadonlyMap<string, NoVerdict>;
  /** What ended it early, and at which step. */
  readonly stopped: (Stop & { readonly step: number; readonly node?: string }) | null;
  /** What went wrong at the `reset` after it. */
  readonly failedReset?: Stop | undefined;
  /** The step behind which there is nothing more to see, since what it needs died with a node; null: it went to its end. */
  readonly over: number | null;
  /** If the store has ended the play at that step in a permitted way: why the rest is not run. */
  readonly whyOver?: string | undefined;
  /** So many indexes the logs of the nodes leave out before the first entry. */
  readonly before?: bigint;
  /** The results of the searches on the disks; null or absent: nothing was searched. */
  readonly searched?: Readonly<Partial<Record<Invariant, Searched | null>>>;
  /** The profile of the run, whichever the adapter claims. */
  readonly profile?: Profile;
  /** The name of the adapter's kit. */
  readonly kit?: string | undefined;
  /** The published reason for each of the store's own names. */
  readonly reasons?: Readonly<Record<string, string>>;
  /** What the invariants from I24 on need. Absent if the play was not watched, or a node has died within a step. */
  readonly setup?: {
    /** Empty if the store has its own layout of key entries. */
    readonly keys: readonly ExpandedKey[];
    /** The kit keeps the commit index to itself, so the store learns of a commit only when it applies the entry. */
    readonly hidesCommit: boolean;
  };
  /** The broken invariants, once they are known. They may come from several plays. */
  readonly broken?: ReadonlyMap<Invariant, Broken>;
}

/** What a step does, in a word. */
export const opOf = (step: Step): string => 'op' in step ? step.op : 'file' in step ? `edit ${step.file}` : 'find';
