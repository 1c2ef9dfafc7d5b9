/**
 * What a row of the rule table is. The rows stand in rules-replica.ts, rules-guards.ts and rules-leader.ts, the table that joins them in rules.ts.
 */
import type { ClauseId } from './clauses.js';
import type { Reason } from './reasons.js';
import type { Level } from './registry.js';

/** The compositions of the reference, each with what it is. A rule is dropped from the one in which that shows. */
export const COMPOSITIONS = {
  'proposal': 'the published design; where it is unclear, as the spec reads it',
  'upstream': 'our imitation of elastickv: the published design with the changes that it makes',
  'repaired': 'the published design with all repair rules: the reference as shipped',
  '6e-1': 'the first milestone alone: it records N, and does not block, drain, wrap or unwrap',
  '6e-1-repaired': 'the first milestone alone, with the rule that it refuses the cutover',
  '6e-2-unwrap': 'half of the second milestone: it unwraps above N, and does not wrap',
  '6e-2-wrap': 'half of the second milestone: it wraps, and does not unwrap above N',
  'base-a': 'base A: the six-step barrier, made safe without the append rule by several smaller rules',
  'base-b': 'base B: the append rule, the switch by apply and snapshot adoption, without gate or drain',
} as const;
export type Composition = keyof typeof COMPOSITIONS;

/** A property of the models, by the number of its invariant on spec/repair/invariants.md. */
export type Property = 'I1' | 'I2' | 'I3' | 'I4' | 'I5' | 'I6' | 'I7' | 'I8' | 'I9' | 'I10' | 'I11' | 'I12' | 'I13' | 'I14';

/** The check by which the dropped rule is seen, and what the reference without it answers there. */
export interface Evidence {
  /** Id of a check. */
  readonly id: string;
  /** Where only a crash shows it: the scenario, and the point of the reference at which it dies. */
  readonly crash?: { readonly scenario: string; readonly point: string };
  /** `broken` is that of an invariant. */
  readonly outcome: 'valid' | 'invalid' | 'skip' | 'halt' | 'ok' | 'refused' | 'halted' | 'broken';
  /** The reasons of that answer, among others; empty where it has none. */
  readonly reasons: readonly Reason[];
}

/** What the models ask of keys, epochs and nonces, for which no number stands. */
export type EpochProperty = 'nonce-once' | 'fresh-epoch' | 'key-follows-log';

/** A property of the models that something comes true again and again, and not that a state is sound. */
export type Liveness = 'gate-opens' | 'caller-answered';

export interface ModelEvidence {
  readonly model: 'dispatch' | 'barrier' | 'cutover' | 'keys' | 'members';
  readonly property: Property | EpochProperty | Liveness;
  /** The bounds of the search where they are not the model's own, by the words of `cutcheck model --bound`. */
  readonly bound?: Readonly<Record<string, number | boolean | readonly string[]>>;
  /** Nothing else is asked: what this one is about comes behind the first sign of it. */
  readonly alone?: true;
  /** Rules that stand in for it, and are left out too. */
  readonly maskedBy?: readonly string[];
  /** Constants of the model that have another value. */
  readonly constants?: Readonly<Record<string, number | string>>;
}

/** One row of the table. */
export interface RuleRow {
  /** What the reference does without the rule, in one line. */
  readonly wrong: string;
  readonly clause: ClauseId;
  /** The holes that the rule closes. */
  readonly holes: readonly string[];
  /** The decision or operation that the rule governs, by its name in the record that a node is built from. */
  readonly seam: string;
  /** Decisions that are dropped with it, since they would stand in for it. */
  readonly beside?: readonly string[];
  /** The composition in which dropping it shows. */
  readonly base: Composition;
  /** The level at which it shows. */
  readonly level: Level;
  /** The property that then fails; null where none of them speaks of it. */
  readonly property: Property | null;
  readonly check: Evidence;
  /** Where the models show it, or why none of them does. */
  readonly models: ModelEvidence | string;
}
