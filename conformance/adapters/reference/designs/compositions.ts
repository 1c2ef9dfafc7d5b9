/**
 * Compositions: the designs that the reference can follow, by their names in the rule table (spec/rules.ts). Each is a record of decisions.
 *
 * They are the proposal, the Go implementation, the repaired design, each milestone alone, and two bases. In a base, fewer rules protect
 * the cluster, so that a check notices each rule that is left out.
 */
import type { Composition } from '../../../../spec/rules.js';
import type { BusyGate } from '../../../../src/6E-1/enable-raft-envelope.js';
import type { SourceTag } from '../../../../src/6E-2/caller-classes.js';
import type { HoldEvent } from '../../../../src/6E-2/cutover-call.js';
import { setsSwitch } from './as-proposed.js';
import { always, never, ownTermApplied } from './departures.js';
import { repairedRules, type Rules } from '../../../../src/node/rules.js';
import { proposalRules, upstreamRules } from './proposal.js';

/** 6E-1 alone: it records N. It blocks no user, drains nothing, wraps nothing and unwraps nothing. */
const recordsAlone: Rules = {
  ...proposalRules,
  mustUnwrap: never,
  switchAtStart: never, switchAtStep5: repairedRules.switchAtStep5,
  holdStops: never, drained: always,
};

/** Base A: a barrier that is safe without the append rule. It needs more rules instead, and each of them closes one hole. */
const barrierAlone: Rules = {
  ...repairedRules,
  // The log stops no append. But just before step 3, the call checks again whether a cutover is recorded.
  mayAppendBehind: always, formIsDue: always,
  // A leader accepts no proposal and begins no cutover before it has applied the first entry of its term.
  mayTakeInTerm: (_caller, applied) => applied, mayBeginInTerm: ownTermApplied, mayWrapInTerm: always,
  // Only the block of a call closes the gate, from step 1 to step 6 or to the end of the term. Only one call at a time can block it. After
  // the append, no time-out opens it.
  mayBegin: ({ held }: BusyGate) => !held, pendingStops: never, holdRunsOut: never,
  holdReleased: (event: HoldEvent) => event !== 'appended' && event !== 'abandoned',
  // Only the cutover entry is exempt.
  sourceTag: (): SourceTag => 'user',
  switchAtStep5: setsSwitch,
  mayTransfer: always,
};

/** Base B: the append rule, the switch by apply and the adoption of snapshots. It has no block and no drain, and keeps no state of a call. */
const appendRuleAlone: Rules = {
  ...repairedRules,
  mayBegin: always, holdStops: never, pendingStops: never, drained: always, holdRunsOut: never,
  outlivesTerm: always,
  mayTransfer: always,
};

/**
 * All of them.
 *
 * @clause 6E-1/inert-alone repair/append-rule repair/no-early-index
 */
export const compositions: Readonly<Record<Composition, Rules>> = {
  'proposal': proposalRules,
  'upstream': upstreamRules,
  'repaired': repairedRules,
  '6e-1': recordsAlone,
  '6e-1-repaired': { ...recordsAlone, mayRecord: never },
  // Either half of 6E-2 alone.
  '6e-2-unwrap': { ...proposalRules, formAtAcceptance: () => 'plain' },
  '6e-2-wrap': { ...proposalRules, mustUnwrap: never },
  'base-a': barrierAlone,
  'base-b': appendRuleAlone,
};
