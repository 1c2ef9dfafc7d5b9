/**
 * The lint of a scenario whose form is right: names that lead nowhere, logs that cannot come about, checks that cannot
 * fail or cannot be met. Each finding is one sentence that names the step and the check.
 */
import { clauses } from '../../../spec/clauses.js';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { MAY_BE_UNKNOWN } from '../../protocol/leader-operations.js';
import { answerOf, answerProblem, indexShape, matchesAll, resultsShape } from './answers.js';
import { AUDIT_NODES, isAuditOp } from './audit-steps.js';
import { expandScenario } from './expand.js';
import { unnatural } from './facts.js';
import { follow, indexNamed, kindExpected, lastOf, type Followed, type OutcomeKind } from './follow.js';
import { leaderProblems, shapeProblems, termProblems } from './lint-leader.js';
import { lintNames } from './names.js';
import { nodeOf } from './payloads.js';
import type { Expected, Scenario, ScenarioCheckSpec, Step, WrittenStep } from './schema.js';
import { twinStepOf } from './twins.js';

/** Everything that is wrong with a scenario, in the order of its steps. */
export function lintScenario(scenario: Scenario): string[] {
  const names = [lintNames, shapeProblems, choiceProblems, requirementProblems, auditProblems]
    .flatMap((lint) => lint(scenario));
  if (names.length > 0) return names;
  const steps = follow(scenario);
  const found = [
    ...expansionProblem(scenario),
    ...steps.flatMap((one) => [...stepProblems(one), ...leaderProblems(one).map((what) => `${where(one)}: ${what}`), ...checksOf(one.step).flatMap((check) => checkProblems(check, one, scenario).map((what) => `${where(one)}, check ${check.check}: ${what}`))]),
    ...termProblems(steps), ...repeatedChecks(scenario.steps),
    ...steps.flatMap((one) => !scenario.sync && 'op' in one.step && one.step.op === 'crash.now' && one.step.power === true
      ? [`${where(one)}: expected a scenario with "sync": true, since a power failure loses what was not synced, got one without`] : []),
    ...(steps.some(({ step }) => checksOf(step).length > 0) || scenario.crashable ? [] : ['expected a check at one of its steps, or "crashable", got neither']),
  ];
  return found.length > 0 ? found : suspensionProblem(scenario);
}

/** The checks at a step. */
export const checksOf = (step: Step | WrittenStep): readonly ScenarioCheckSpec[] => 'checks' in step ? step.checks ?? [] : [];

/** A step as messages name it. */
export const where = ({ step, number }: { readonly step: Step | WrittenStep; readonly number: number }): string =>
  `step ${number} (${[step.on].flat().join(', ')} ${'op' in step ? step.op : 'file' in step ? `file ${step.file}` : 'find'})`;

/** No adapter declares a choice that the spec does not offer, so the scenario would never run. */
function choiceProblems({ choices = {} }: Scenario): string[] {
  return Object.entries(choices).flatMap(([id, chosen]) => {
    const offers = new Map(Object.entries(clauses).filter(([, clause]) => clause.choices.length > 0));
    const offered = offers.get(id)?.choices;
    if (offered === undefined) {
      return [`choices: expected a clause with a choice (${[...offers.keys()].join(', ')}), got "${printable(id)}"`];
    }
    const alternatives = offered.map((one) => `"${one}"`).join(' or ');
    return offered.includes(chosen) ? [] : [`choices.${id}: expected ${alternatives}, got "${printable(chosen)}"`];
  });
}

/** An audit starts nodes of its own, and shows a difference only through a check. */
function auditProblems({ steps }: Scenario): string[] {
  const isAudit = (step: WrittenStep): boolean => 'op' in step && isAuditOp(step.op);
  const reserved: readonly string[] = steps.some(isAudit) ? Object.values(AUDIT_NODES) : [];
  return steps.flatMap((step, at) => {
    const place = where({ step, number: at + 1 });
    if (isAudit(step) && checksOf(step).length === 0) return [`${place}: checks: expected one, got none`];
    return [step.on].flat().filter((on) => reserved.includes(nodeOf(on)))
      .map((on) => `${place}: on: expected none of ${reserved.join(', ')}, which the audit starts, got ${on}`);
  });
}

/** The bytes can be written out: offsets of damage exist. */
function expansionProblem(scenario: Scenario): string[] {
  try {
    expandScenario(scenario, { kek: Buffer.alloc(32) });
    return [];
  } catch (error) {
    if (error instanceof InputError) return [`entries: ${error.message}`];
    throw error;
  }
}

// ── What can come about ─────────────────────────────────────────────────────────────────────────────────────

/** What a halted node still does (docs/protocol.md). */
const AFTER_A_HALT: ReadonlySet<string> = new Set(['state', 'cutover.poll', 'close', 'crash.now']);

function stepProblems(one: Followed): string[] {
  const { step, before, kinds, placed } = one;
  const say = (what: string): string[] => [`${where(one)}: ${what}`];
  const refusable = kinds.has('refused');
  if ('find' in step) return [];
  if ('file' in step) return before.open === 'open' ? say(`expected ${step.on} to be closed while its files are edited, got an open node`) : [];
  if (step.op === 'open') return before.open === 'open' ? say(`expected ${step.on} to be closed, got an open node`) : [];
  if (before.open === 'closed' && step.op !== 'crash.now' && step.op !== 'close' && step.op !== 'disk.heal') return say(`expected ${step.on} to be open, got a closed node`);
  if (before.halted && !AFTER_A_HALT.has(step.op) && kinds.size === 1 && kinds.has('ok')) {
    return say(`expected ${step.on} to run, got a node that has halted and was not opened again`);
  }
  if (before.log === null) {
    const named = (step.op === 'commit' || step.op === 'apply') && step.to !== undefined && /^[a-z]/.test(step.to) && step.to !== 'last' ? step.to : null;
    return named === null || before.named.some(({ entry }) => entry === named) ? [] : say(`to: expected an entry that the log of ${step.on} may have at this step, got "${named}"`);
  }
  const last = lastOf(before.log);
  if (step.op === 'append') {
    const first = placed[0]?.index ?? 1n;
    if (first > last + 1n && !refusable) return say(`expected the first entry at ${last + 1n} or below, where the log of ${step.on} ends, got a gap before ${first}. If this is on purpose, expect a refusal`);
    const replaced = placed.find(({ index, entry, term }) => index <= before.commit
      && before.log?.some((old) => old.index === index && (old.entry !== entry || old.term !== term)));
    if (replaced !== undefined && !refusable) return say(`expected index ${replaced.index} to keep its entry, which is committed, got "${replaced.entry}" instead. If this is on purpose, expect a refusal`);
  }
  const to = (step.op === 'commit' || step.op === 'apply') && step.to !== undefined ? indexNamed(step.to, before.log) : 0n;
  if (to === null) return say(`to: expected an entry that the log of ${step.on} has at this step, got "${'to' in step ? step.to ?? '' : ''}"`);
  if (step.op === 'commit' && to > last && !refusable) return say(`to: expected an index up to ${last}, where the log of ${step.on} ends, got ${to}`);
  return [];
}

// ── Checks ──────────────────────────────────────────────────────────────────────────────────────────────────

function repeatedChecks(steps: readonly WrittenStep[]): string[] {
  const seen = new Map<string, { readonly step: WrittenStep; readonly number: number }>();
  return steps.map((step, at) => ({ step, number: at + 1 })).flatMap((one) => checksOf(one.step).flatMap(({ check, continues }) => {
    const earlier = seen.get(check);
    if (earlier === undefined) seen.set(check, one);
    if (continues === true) {
      return earlier === undefined ? [`${where(one)}: continues: expected an earlier check "${check}", got none`] : [];
    }
    return earlier === undefined ? [] : [`${where(one)}: duplicate check name "${check}", first used at ${where(earlier)}`];
  }));
}

function checkProblems(check: ScenarioCheckSpec, { step, number, before, after }: Followed, { entries, steps }: Scenario): string[] {
  const { expect, any_of: anyOf, never } = check;
  if (expect === undefined && anyOf === undefined && never === undefined) return ['expected expect, any_of or never, got none of them'];
  if (expect !== undefined && anyOf !== undefined) return ['expected expect or any_of, got both'];
  if (check.twin !== undefined && [0, number].includes(twinStepOf(steps, check))) {
    return [`twin: expected the name under which another step "open" saves its answer, got "${check.twin}"`];
  }
  const clause = clauses[check.clause];
  if (clause.level === null) return [`expected a clause that a check can test, got ${check.clause}, which has no level`];
  if (check.clause.startsWith('repair/') && check.profile === 'proposal') {
    return [`profile: expected "repaired" or "both", since ${check.clause} belongs to the chapter repair, got "${check.profile}"`];
  }
  const all = [expect, anyOf, never, check.under_proposal].flatMap((one) => one ?? []);
  const [problem] = all.flatMap((one) => expectedProblems(one, step));
  if (problem !== undefined) return [problem];
  if (cannotFail(check, step)) return ['expected a check that can fail, got one that every answer passes'];
  const standing = new Set([...before.named, ...after.named].map(({ entry }) => entry));
  return all.flatMap((one) => entryProblems(one, (entry) => standing.has(entry) || !Object.hasOwn(entries, entry), before));
}

/** Outcomes that an operation can have, besides `ok`. */
const OUTCOMES: Readonly<Record<string, readonly OutcomeKind[]>> = { 'open': ['ok', 'refused', 'halted'], 'apply': ['ok', 'refused', 'halted'], 'replicate': ['ok', 'refused', 'halted'], 'close': ['ok'], 'crash.now': ['ok'], 'disk.fail': ['ok'], 'disk.heal': ['ok'] };
const outcomesOfStep = (step: Step): readonly OutcomeKind[] =>
  'op' in step ? OUTCOMES[step.op] ?? ['ok', 'refused'] : ['ok'];

function expectedProblems(expected: Expected, step: Step): string[] {
  const kind = kindExpected(expected);
  const possible: readonly OutcomeKind[] = 'op' in step && MAY_BE_UNKNOWN.has(step.op) ? [...outcomesOfStep(step), 'unknown'] : outcomesOfStep(step);
  if (!possible.includes(kind)) return [`expected an outcome that the step can have (${possible.join(', ')}), got "${kind}"`];
  if ('ok' in expected) return [answerProblem(answerOf(step), expected.ok)].flatMap((found) => found ?? []);
  if ('refused' in expected || 'unknown' in expected) return [];
  const { at, results } = expected.halted;
  return [at === undefined ? null : answerProblem(indexShape, at, 'at'), results === undefined ? null : answerProblem(resultsShape, results, 'results')].flatMap((found) => found ?? []);
}

/** True if the check allows every outcome that the step can have, with any content. `unknown` does not count as one of these. */
function cannotFail({ expect, any_of: anyOf, never }: ScenarioCheckSpec, step: Step): boolean {
  if (never !== undefined) return false;
  const allowed = expect === undefined ? anyOf ?? [] : [expect];
  const whole = allowed.flatMap((one): OutcomeKind[] => {
    if ('ok' in one) return matchesAll(one.ok) ? ['ok'] : [];
    if ('refused' in one) return one.refused === 'any' ? ['refused'] : [];
    if ('unknown' in one) return ['unknown'];
    return one.halted.reasons === 'any' && one.halted.at === undefined && one.halted.results === undefined ? ['halted'] : [];
  });
  // What is only asked must answer: that it does is no finding.
  const possible = 'op' in step && ['state', 'snapshot.header', 'cutover.poll'].includes(step.op) ? ['ok'] as const : outcomesOfStep(step);
  return possible.every((kind) => whole.includes(kind));
}

/** Entries of the scenario that a pattern names and that do not stand in the log of that node by then, or more than once. What a node made has an index wherever it stands. */
function entryProblems(expected: Expected, known: (entry: string) => boolean, before: Followed['before']): string[] {
  const names = new Set<string>();
  JSON.stringify(expected, (member, value: unknown) => {
    if ((member === '$index' || member === '$before' || member === '$entry' || member === 'standing') && typeof value === 'string') names.add(value);
    if (member === '$chain' && Array.isArray(value)) for (const item of value) if (typeof item === 'string') names.add(item);
    if (member === '$header' && typeof value === 'object' && value !== null && 'cutover' in value && typeof value.cutover === 'string' && !/^\d/.test(value.cutover)) names.add(value.cutover);
    return value;
  });
  const times = (entry: string): number => (before.log ?? []).filter((one) => one.entry === entry).length;
  return [...names].flatMap((entry) => !known(entry) ? [`expected an entry that this log has at this step, got "${entry}"`]
    : times(entry) > 1 ? [`expected an entry that this log has once, got "${entry}", which it has ${times(entry)} times`] : []);
}

// ── Invariants ──────────────────────────────────────────────────────────────────────────────────────────────

function requirementProblems({ requires, requires_through: through, suspends }: Scenario): string[] {
  if (requires === undefined) return through === undefined ? [] : ['requires_through: expected "requires" too, got none'];
  return requires.filter((invariant) => suspends.includes(invariant))
    .map((invariant) => `requires: expected invariants that the scenario does not suspend, got ${invariant}`);
}

function suspensionProblem(scenario: Scenario): string[] {
  if (new Set(scenario.suspends).size < scenario.suspends.length) return ['suspends: expected each invariant once, got one twice'];
  if (scenario.suspends.length === 0) return [];
  const facts = unnatural(expandScenario(scenario, { kek: Buffer.alloc(32) }));
  return facts.length > 0 ? [] : [`suspends: expected no invariant, since a correct cluster could have produced these entries and files, got ${scenario.suspends.join(', ')}`];
}
