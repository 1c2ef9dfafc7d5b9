/**
 * Assigns each check to the earliest milestone at which a store can pass it.
 *
 * The clause alone does not decide this: a check of 6E-1 may follow a wrapped entry, which only 6E-2 can apply. So a
 * check needs the milestone of its clause, of what it expects, and of every step up to its own.
 */
import { MILESTONES, type Milestone } from '../../../spec/milestones.js';
import { isReason, reasons } from '../../../spec/reasons.js';
import type { Profile } from '../../protocol/messages.js';
import { stateColumn } from '../../protocol/state-fields.js';
import { memoized } from '../../shared/memo.js';
import { kindExpected, outcomesOf } from './follow.js';
import { profileOf } from './library.js';
import { checksOf } from './lint.js';
import type { Expected, Scenario, ScenarioCheckSpec, ScenarioEntry, WrittenStep } from './schema.js';

/** `base` is what a store has before 6E-1: keys, sidecar, registry and envelopes. */
export type Stage = 'base' | Milestone;
export const STAGES = ['base', ...MILESTONES] as const;

export const isLater = (stage: Stage, than: Stage): boolean => STAGES.indexOf(stage) > STAGES.indexOf(than);

const latest = (stages: readonly Stage[]): Stage =>
  stages.reduce((last, stage) => isLater(stage, last) ? stage : last, 'base');

/** The repairs ship with 6E-2, apart from the one that makes 6E-1 safe alone. */
export function stageOfClause(clause: string): Stage {
  if (clause === 'repair/no-early-index') return '6E-1';
  if (clause.startsWith('repair/')) return '6E-2';
  return MILESTONES.find((milestone) => clause.startsWith(`${milestone}/`)) ?? 'base';
}

/** The vectors of the apply hook and of the guards call those functions, whatever their clause is. */
export function stageOfVectors(format: string, clause: string): Stage {
  if (format === 'startup-guards') return '6E-3';
  return latest([stageOfClause(clause), format === 'raft-dispatch' ? '6E-2' : 'base']);
}

export interface ScenarioStages {
  /** For each step, what a store needs to get through it and all steps before it. */
  readonly steps: readonly Stage[];
  /** By the name of a check. */
  readonly checks: ReadonlyMap<string, Stage>;
}

const STAGES_UNDER = {
  proposal: memoized((scenario: Scenario) => findStages(scenario, 'proposal')),
  repaired: memoized((scenario: Scenario) => findStages(scenario, 'repaired')),
};

export const stagesOf = (scenario: Scenario, profile: Profile): ScenarioStages => STAGES_UNDER[profile](scenario);

function findStages(scenario: Scenario, profile: Profile): ScenarioStages {
  const steps: Stage[] = [];
  const checks = new Map<string, Stage>();
  let reached: Stage = 'base';
  const unwrapsAt = firstUnwrap(scenario);
  for (const [at, step] of scenario.steps.entries()) {
    const needed = at === unwrapsAt ? '6E-2' : stageOfStep(step, scenario, profile);
    reached = latest([reached, scenario.milestone ?? needed]);
    const before = reached;
    for (const check of checksOf(step)) {
      const stage = latest([before, stageOfCheck(check, step, scenario)]);
      // A check that stands at several steps needs what each of them does.
      checks.set(check.check, latest([stage, checks.get(check.check) ?? 'base']));
      // Later steps rely on a refusal or a halt that the profile demands.
      const isDemanded = ['both', profile].includes(profileOf(check));
      if (isDemanded && !allowsSuccess(check)) reached = latest([reached, stage]);
    }
    steps.push(reached);
  }
  return { steps, checks };
}

/**
 * The position of the first step at which a node may read a wrapped entry that the suite has written; -1 if none does.
 * Any store can keep such an entry in its log, and apply the entries before it.
 */
function firstUnwrap({ steps, entries }: Scenario): number {
  const appended: string[] = [];
  const isWrapped = (name: string): boolean => 'sealed' in (entries[name] ?? {});
  return steps.findIndex((step) => {
    if (!('op' in step)) return false;
    if (step.op === 'append') appended.push(...step.entries);
    if (['append', 'commit', 'state'].includes(step.op)) return false;
    const last = step.op === 'apply' && step.to !== undefined ? appended.lastIndexOf(step.to) : -1;
    return (last === -1 ? appended : appended.slice(0, last + 1)).some(isWrapped);
  });
}

/** The phases of the cutover call that only the barrier has. */
const BARRIER_PHASES: ReadonlySet<unknown> = new Set(['gated', 'drained', 'switched']);

function stageOfStep(step: WrittenStep, { entries }: Scenario, profile: Profile): Stage {
  if (!('op' in step)) return 'base';
  // A repaired store refuses the cutover call until it can wrap.
  const acceptedCall = profile === 'repaired' ? '6E-2' : '6E-1';
  switch (step.op) {
    case 'append':
      return latest(step.entries.flatMap((name) => entries[name] === undefined ? [] : stageOfEntry(entries[name])));
    case 'cutover.begin':
      return outcomesOf(step).has('refused') ? '6E-1' : acceptedCall;
    case 'cutover.step':
      if (step.until === undefined || BARRIER_PHASES.has(step.until)) return '6E-2';
      return step.if !== undefined && step.checks === undefined ? '6E-1' : acceptedCall;
    case 'race': case 'preempt': case 'cutover.drop':
      return '6E-2';
    case 'admin':
      return step.rpc === 'EnableRaftEnvelope' ? acceptedCall : '6E-1';
    case 'members.add': case 'sidecar.resync':
      return '6E-1';
    default:
      return 'base';
  }
}

function stageOfEntry(entry: ScenarioEntry): Stage {
  return 'plain' in entry && 'cutover' in entry.plain ? '6E-1' : 'base';
}

const allowed = ({ expect, any_of: anyOf = [] }: ScenarioCheckSpec): readonly Expected[] =>
  expect === undefined ? anyOf : [expect, ...anyOf];

const allowsSuccess = (check: ScenarioCheckSpec): boolean =>
  allowed(check).length === 0 || allowed(check).some((expected) => kindExpected(expected) === 'ok');

function stageOfCheck(check: ScenarioCheckSpec, step: WrittenStep, { steps }: Scenario): Stage {
  const isRepair = profileOf(check) === 'repaired';
  const isStart = 'op' in step && step.op === 'open';
  // A start that only the repaired design refuses needs a guard.
  if (isRepair && isStart && !allowsSuccess(check)) return '6E-3';
  // Only a guard notices a sidecar from before the cutover.
  const editsSidecar = steps.some((one) => 'file' in one && one.file === 'sidecar');
  if (check.clause === 'base/older-state' && editsSidecar) return '6E-3';
  const stage = stageOfClause(check.clause);
  if (check.clause === 'repair/no-early-index') return stage;
  const expected = stageOfPattern(check.expect);
  // An admin call may give the reason of a guard, and needs no guard for that.
  const borrowsReason = expected === '6E-3' && 'op' in step && step.op === 'admin';
  return latest([stage, isRepair ? '6E-2' : 'base', borrowsReason ? 'base' : expected]);
}

/** The fields of answers that a store has only from a milestone on. */
const FIELDS: ReadonlyMap<string, Stage> = new Map(Object.entries({ ...stateColumn('milestone'), nonce: '6E-2' }));

/** What the fields, reasons, phases and entry forms in an expectation need. */
function stageOfPattern(pattern: unknown): Stage {
  if (pattern === 'sealed' || BARRIER_PHASES.has(pattern)) return '6E-2';
  if (typeof pattern === 'string') return isReason(pattern) ? stageOfClause(reasons[pattern].clause) : 'base';
  if (typeof pattern !== 'object' || pattern === null) return 'base';
  const fields = Object.keys(pattern).map((field) => FIELDS.get(field) ?? 'base');
  return latest([...fields, ...Object.values(pattern).map(stageOfPattern)]);
}
