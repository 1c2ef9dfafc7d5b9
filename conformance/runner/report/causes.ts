/**
 * Groups the failures of a run by cause, the most basic cause first. Pure.
 *
 * One wrong line fails checks in many scenarios, most of them only as a consequence. So each failed case counts with
 * its first symptoms alone. The clause with the most evidence against it is taken as a cause, with all cases that show
 * the same behaviour; then the same is done with the remaining cases.
 */
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { isReason, reasons } from '../../../spec/reasons.js';
import { isAboutAbsent } from '../design-parts.js';
import type { EventOf, Symptom } from './events.js';
import { symptomOf } from './symptoms.js';
import type { TalliedCheck, Tally } from './tally.js';

/** A failed play of a scenario, or a failed check of vectors. */
export interface FailedCase {
  readonly id: string;
  /** Where it first went wrong. Empty if it was never run. */
  readonly symptoms: readonly Symptom[];
  readonly diagnosis: EventOf<'diagnosis'> | undefined;
  readonly checks: readonly TalliedCheck[];
}

export interface Cause {
  /** The shortest case that shows it. */
  readonly shown: FailedCase;
  /** What is wrong in that case; undefined if the checks were never run. */
  readonly symptom: Symptom | undefined;
  readonly cases: readonly FailedCase[];
  /** The checks that it accounts for. */
  readonly checks: readonly TalliedCheck[];
  /** It is about a part of the design that the store lacks. */
  readonly isOfAbsent: boolean;
}

type Run = Pick<Tally, 'checks' | 'diagnoses'> & { readonly end: Pick<Tally['end'], 'absent' | 'start_refusals'> };

/** Last come the causes about absent parts of the design, and what was not run. */
export function causesOf(failing: readonly TalliedCheck[], run: Run): Cause[] {
  const all = failedCases(failing, run);
  const { absent = [] } = run.end;
  const isOfAbsent = (one: FailedCase): boolean => isAboutAbsentPart(one, absent);
  const ran = all.filter(({ symptoms }) => symptoms.length > 0);
  const unrun = all.filter(({ symptoms }) => symptoms.length === 0);
  const groups = [
    ...grouped(ran.filter((one) => !isOfAbsent(one)), run.checks),
    ...grouped(ran.filter(isOfAbsent), run.checks),
    ...unrun.slice(0, 1).map((shown) => ({ shown, symptom: undefined, cases: unrun })),
  ];
  const counted = new Set<TalliedCheck>();
  return groups.map((group) => {
    const checks = [...new Set(group.cases.flatMap((one) => one.checks))];
    // An invariant fails in many cases, and counts for the first cause.
    const own = checks.filter((check) => !counted.has(check));
    for (const check of own) counted.add(check);
    return { ...group, checks: own.length > 0 ? own : checks, isOfAbsent: isOfAbsent(group.shown) };
  });
}

function failedCases(failing: readonly TalliedCheck[], { diagnoses, end }: Run): FailedCase[] {
  const byId = new Map<string, { checks: TalliedCheck[]; symptoms: Symptom[] }>();
  for (const each of failing) {
    const failed = each.cases.filter(({ failure }) => failure !== undefined);
    const isOneCase = each.check.kind === undefined || failed.length === 0;
    for (const { id, failure } of isOneCase ? [{ ...failed[0], id: each.check.id }] : failed) {
      const known = byId.get(id) ?? { checks: [], symptoms: [] };
      byId.set(id, known);
      known.checks.push(each);
      if (failure !== undefined && failure.kind !== 'not-run') known.symptoms.push(symptomOf(each.check, failure));
    }
  }
  return [...byId].map(([id, { checks, symptoms }]) => {
    const first = Math.min(...symptoms.map(stepOf));
    const diagnosis = symptoms.length === 0 ? undefined : diagnoses.get(id);
    const earliest = diagnosis?.symptoms ?? symptoms.filter((one) => stepOf(one) === first);
    return { id, checks, diagnosis, symptoms: earliest.map((one) => withMissingGuard(one, end.start_refusals ?? [])) };
  });
}

/** A store that never refuses a start with some reason lacks that guard; the order of its guards may be right. */
function withMissingGuard(symptom: Symptom, refusals: readonly string[]): Symptom {
  const { clause, guard = '' } = symptom;
  const isMissing = clause === '6E-3/start-up-order' && isReason(guard) && !refusals.includes(guard);
  return isMissing ? { ...symptom, clause: reasons[guard].clause } : symptom;
}

const stepOf = ({ step }: Symptom): number => step?.number ?? Infinity;

function isAboutAbsentPart({ id, checks, symptoms }: FailedCase, absent: readonly string[]): boolean {
  const first = checks.filter(({ check }) => symptoms.some((symptom) => symptom.check === check.id));
  return first.length > 0 && first.every(({ check, cases }) => cases.some((one) =>
    one.id === id && one.failure !== undefined && isAboutAbsent(check, one.failure, absent)));
}

type Group = Pick<Cause, 'shown' | 'symptom' | 'cases'>;

function grouped(cases: readonly FailedCase[], checks: readonly TalliedCheck[]): Group[] {
  const groups: Group[] = [];
  const passed = new Map<string, number>();
  for (const { check, verdict } of checks) {
    if (verdict === 'passed') passed.set(check.clause, (passed.get(check.clause) ?? 0) + 1);
  }
  let remaining = cases;
  for (let clause = mostSuspect(remaining, passed); clause !== undefined; clause = mostSuspect(remaining, passed)) {
    const group = groupOf(clause, remaining);
    groups.push(group);
    remaining = remaining.filter((one) => !group.cases.includes(one));
  }
  return groups;
}

function groupOf(clause: string, cases: readonly FailedCase[]): Group {
  const examples = cases.flatMap((shown) => shown.symptoms
    .filter((symptom) => symptom.clause === clause).map((symptom) => ({ shown, symptom })));
  const signatures = new Set(examples.flatMap(({ shown }) => shown.symptoms.map(({ signature }) => signature)));
  const lengthOf = ({ shown, symptom }: typeof examples[number]): number =>
    shown.diagnosis?.story.length ?? (symptom.source === 'vector' ? UNTOLD - 1 : UNTOLD);
  const isUnreached = ({ symptom }: typeof examples[number]): number => Number(symptom.source === 'unreached');
  const shortest = examples.reduce((best, one) =>
    (isUnreached(one) - isUnreached(best) || lengthOf(one) - lengthOf(best)) < 0 ? one : best);
  const alike = cases.filter(({ symptoms }) => symptoms.some(({ signature }) => signatures.has(signature)));
  return { ...shortest, cases: alike };
}

/** A case without a story is shown only if no other has one. */
const UNTOLD = 1_000;

/** How much a symptom counts against its clause. An invariant is broken by many mistakes, and names none of them. */
const WEIGHTS: Readonly<Record<Symptom['source'], number>> = {
  vector: 1, check: 1, step: 1, reason: 0.01, invariant: 0.001, unreached: 0.0001,
};
/** Formats are more basic than a replica, and a replica than a leader. */
const LEVEL_WEIGHTS: Readonly<Record<string, number>> = { L0: 1, L1: 1 / 2, L2: 1 / 4 };
/** The repairs build on the rules of the design. */
const REPAIR_WEIGHT = 1 / 4;
/** Counted as passed checks of every clause, so that a single failure is weak evidence. */
const PRIOR = 3;

/**
 * Spectrum-based fault localisation: a clause is suspect if many cases fail first at its checks, and few of its checks
 * pass. Of equally suspect clauses the basic one wins, and the one that fails after fewer steps.
 */
function mostSuspect(cases: readonly FailedCase[], passed: ReadonlyMap<string, number>): string | undefined {
  const evidence = new Map<string, { readonly weight: number; readonly steps: number }>();
  for (const { clause, source, step } of cases.flatMap(({ symptoms }) => symptoms)) {
    const { weight = 0, steps = Infinity } = evidence.get(clause) ?? {};
    evidence.set(clause, { weight: weight + WEIGHTS[source], steps: Math.min(steps, step?.number ?? 1) });
  }
  const scores = [...evidence].map(([clause, { weight, steps }]) => {
    const share = weight / (weight + (passed.get(clause) ?? 0) + PRIOR);
    return { clause, score: share * Math.sqrt(weight) * basicness(clause) / steps };
  });
  return scores.sort((left, right) => right.score - left.score)[0]?.clause;
}

function basicness(clause: string): number {
  const level = Object.hasOwn(clauses, clause) ? clauses[clause as ClauseId].level : null;
  return (LEVEL_WEIGHTS[level ?? 'L0'] ?? 1) * (clause.startsWith('repair/') ? REPAIR_WEIGHT : 1);
}
