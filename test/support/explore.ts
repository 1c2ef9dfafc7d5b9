/** Searches random histories, and replays what `explore` saves. */
import { searchHistories, type Counterexample, type ExploreOptions } from '../../conformance/runner/explore/explore.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { invariantChecks, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { readScenario } from '../../conformance/suite/scenarios/load.js';

type Store = Pick<ExploreOptions, 'command' | 'start' | 'profile'>;

/** The seeds of `cutcheck explore` without flags. */
export const DEFAULT_SEEDS = Array.from({ length: 150 }, (_, at) => at + 1);

/** Each kind of failure in some histories, with its seeds. */
export async function failuresIn(store: Store, from: number, histories: number) {
  const search = await searchHistories({ ...store, slow: 60, from, histories });
  return (search?.groups ?? []).map(({ first, seeds }) => ({ seeds, ...first.failure }));
}

/** The first failure in the histories of these seeds. */
export async function firstFailure(store: Store, seeds: readonly number[]) {
  for (const seed of seeds) {
    const [failure] = await failuresIn(store, seed, 1);
    if (failure !== undefined) return { seed, ...failure };
  }
  return undefined;
}

/** The checks that a store fails in a saved scenario, among those that its profile requires. */
export async function failedChecks(
  { command, start, profile }: Store, { name, scenario: text }: Pick<Counterexample, 'name' | 'scenario'>,
): Promise<string[]> {
  const loaded = readScenario({ name: `${name}.json`, bytes: Buffer.from(text) }, '', 'explored/');
  const isRequired = (check: { profile: string }) => check.profile === 'both' || check.profile === profile;
  const suite = {
    checks: [], scenarios: [loaded], scenarioChecks: scenarioChecks(loaded.scenario).filter(isRequired),
    invariantChecks: invariantChecks([loaded.scenario]).filter((check) => !check.crashes && isRequired(check)),
  };
  const { verdicts, problem } = await verdictsOf(command, suite, { ...start && { start }, profile, slow: 20 });
  return [...problem === null ? [] : [problem], ...verdicts.flatMap(({ check, failure }) => failure ? check : [])];
}
