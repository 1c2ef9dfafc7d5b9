/**
 * What a mutant is judged by: the vectors of its format, the scenarios, or the races; and one scenario more for every crash that it claims.
 * Each is a trial, a run with a part of the suite.
 */
import type { Suite } from '../suite/scenarios/library.js';
import { hasRace } from '../suite/scenarios/made-names.js';
import type { KillRecord } from './kills.js';
import { RACES, SCENARIOS, type ListedMutant } from './listed-mutants.js';

/** The part of a suite that trials are made from. */
export type JudgedSuite = Pick<Suite, 'checks' | 'scenarios' | 'scenarioChecks' | 'invariantChecks'>;

/** One run. */
export interface Trial {
  /** The same name is the same trial. */
  readonly name: string;
  /** No more than is judged. */
  readonly suite: JudgedSuite;
  /** How many checks that is. */
  readonly checks: number;
  /** The point at which the adapter is made to die, or null. */
  readonly crash: string | null;
}

const trial = (name: string, suite: JudgedSuite, crash: string | null = null): Trial =>
  ({ name, suite, checks: suite.checks.length + suite.scenarioChecks.length + suite.invariantChecks.length, crash });

/** The trials of a mutant: those of its format, all scenarios when they judge it too or it claims one of their checks, and its crashes. */
export function trialsOf({ format, scenarios: both = false, claims }: Pick<ListedMutant, 'format' | 'scenarios' | 'claims'>, suite: JudgedSuite): Trial[] {
  if (format === RACES) return [trial(RACES, scenarioPart(suite, 'races'))];
  const vectors = format === SCENARIOS ? []
    : [trial(format, { checks: suite.checks.filter((check) => check.format === format), scenarios: [], scenarioChecks: [], invariantChecks: [] })];
  const claimed = new Set(claims.map(({ check }) => check));
  const scenarios = both || format === SCENARIOS || [...suite.scenarioChecks, ...suite.invariantChecks].some(({ id }) => claimed.has(id)) ? [trial(SCENARIOS, scenarioPart(suite, 'steps'))] : [];
  const crashes = new Map(claims.flatMap(({ crash }) => crash === undefined ? [] : [[`${crash.scenario}@${crash.point}`, crash] as const]));
  return [...vectors, ...scenarios, ...[...crashes].map(([name, { scenario, point }]) => trial(name, scenarioAlone(suite, scenario), point))];
}

/**
 * The same trials with no more in them than the mutant claims. Of an invariant, which is watched in many scenarios, it is the first in
 * which the record has it broken.
 */
export function claimedTrials(mutant: Pick<ListedMutant, 'id' | 'format' | 'claims'>, suite: JudgedSuite, { kills }: Pick<KillRecord, 'kills'>): Trial[] {
  const claimed = new Set(mutant.claims.filter(({ crash }) => crash === undefined).map(({ check }) => check));
  const broken = (check: string): string | undefined =>
    Object.values(kills.find((kill) => kill.mutant === mutant.id && kill.check === check)?.answers ?? {}).flat().filter((id) => !id.includes('@')).sort()[0];
  return trialsOf(mutant, suite).flatMap((whole): Trial[] => {
    if (whole.crash !== null) return [whole];
    const checks = whole.suite.checks.filter(({ id }) => claimed.has(id));
    const scenarioChecks = whole.suite.scenarioChecks.filter(({ id }) => claimed.has(id));
    const invariantChecks = whole.suite.invariantChecks.filter(({ id }) => claimed.has(id))
      .map((check) => ({ ...check, scenarios: check.scenarios.filter((id) => id === (broken(check.id) ?? id)) }));
    const due = new Set([...scenarioChecks.map(({ scenario }) => scenario), ...invariantChecks.flatMap((check) => check.scenarios)]);
    const scenarios = whole.suite.scenarios.filter(({ scenario }) => due.has(scenario.id));
    const part = trial(whole.name, { checks, scenarios, scenarioChecks, invariantChecks });
    return part.checks === 0 ? [] : [part];
  });
}

/** The trial with those of its scenarios alone. */
export const scenariosOf = ({ name, suite, crash }: Trial, which: (id: string) => boolean): Trial => trial(name, {
  checks: suite.checks,
  scenarios: suite.scenarios.filter(({ scenario }) => which(scenario.id)),
  scenarioChecks: suite.scenarioChecks.filter(({ scenario }) => which(scenario)),
  invariantChecks: suite.invariantChecks.map((check) => ({ ...check, scenarios: check.scenarios.filter(which) })).filter(({ scenarios }) => scenarios.length > 0),
}, crash);

/** The scenarios with a race, which run the server's loop, or all others, which do not. */
function scenarioPart(suite: JudgedSuite, part: 'races' | 'steps'): JudgedSuite {
  const races = new Set(suite.scenarios.filter(({ scenario }) => hasRace(scenario)).map(({ scenario }) => scenario.id));
  return scenariosOf(trial(part, { ...suite, checks: [] }), (id) => races.has(id) === (part === 'races')).suite;
}

/** Preemptions need the Go kit's instrumentation, so edited copies of the Go store test them, and no mutant does. */
export function withoutPreemptions(suite: JudgedSuite): JudgedSuite {
  const checks = suite.scenarioChecks.filter(({ needs }) => needs.includes('preempt'));
  const preempted = new Set(checks.map(({ scenario }) => scenario));
  return scenariosOf(trial('', suite), (id) => !preempted.has(id)).suite;
}

/** Each scenario of a trial in a trial of its own. */
export const oneByOne = (whole: Trial): Trial[] => whole.suite.scenarios.map(({ scenario }) => ({ ...scenariosOf(whole, (id) => id === scenario.id), name: `${whole.name} ${scenario.id}` }));

/** A suite with the checks of one scenario, and the invariants that are watched in it. */
const scenarioAlone = (suite: JudgedSuite, id: string): JudgedSuite => ({
  checks: [],
  scenarios: suite.scenarios.filter(({ scenario }) => scenario.id === id),
  scenarioChecks: suite.scenarioChecks.filter((check) => check.scenario === id),
  invariantChecks: suite.invariantChecks.filter((check) => check.scenarios.includes(id)).map((check) => ({ ...check, scenarios: [id] })),
});
