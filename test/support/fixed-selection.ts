/** The part of the suite that variants of our stores, and stores on older kits, play in place of a whole run. */
import { Directories } from '../../conformance/driver/directories.js';
import { matchedIds } from '../../conformance/driver/patterns.js';
import { openSession } from '../../conformance/driver/process/handshake.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { eventsOf } from '../../conformance/protocol/preempt-operations.js';
import { runDefaultHistories } from '../../conformance/runner/explore/default-histories.js';
import { checkIds, planFor, type ScenarioBatch } from '../../conformance/runner/plan/plan.js';
import { run } from '../../conformance/runner/run.js';
import { loadSuite, type Suite } from '../../conformance/suite/scenarios/library.js';
import { suiteOfRun } from '../../conformance/suite/tables/subset.js';
import { packageVersion } from '../../spec/common/package-root.js';
import { greedyCover } from '../tools/greedy-cover.js';

const SEARCHES_FOR_PLAINTEXT = ['*/nothing-readable/*'];

/**
 * Runs all vectors, the selected scenarios and the first random history. `--run` cannot select a history, so the runner
 * gets a smaller suite instead.
 *
 * @param named patterns of further checks, whose scenarios are played too
 */
export async function runFixedSelection(
  command: readonly string[], profile: Profile, named: readonly string[],
): Promise<Report> {
  const { library: suite } = suiteOfRun(loadSuite({ cache: true }), { run: named });
  const options = { command, profile, seed: '01', slow: 10, out: null };
  const directories = Directories.below(null);
  const { client, hello } = await openSession({ ...options, digest: suite.digest, dataRoot: directories.root });
  await client.end();
  directories.end();

  const playable = planFor(suite, hello, profile, new Set(checkIds(suite))).scenarios
    .filter(({ checks, invariants }) => checks.length + invariants.length > 0);
  const namedChecks = matchedIds(checkIds(suite), [...SEARCHES_FOR_PLAINTEXT, ...named], new Map());
  const given = playable.filter(({ loaded, checks }) =>
    loaded.scenario.since === packageVersion() || checks.some(({ id }) => namedChecks.has(id)));
  // A replica has so few operations that their cover would test almost nothing.
  const library = restrictedTo(suite, hello.level === 'L2' ? [...given, ...coverOf(playable)] : playable);
  return run({
    ...options, library, run: [], skip: [],
    histories: (emit, signal) =>
      runDefaultHistories(emit, { ...options, signal, checks: library.invariantChecks, only: 1 }),
  });
}

/** A set cover of all features. */
function coverOf(batches: readonly ScenarioBatch[]): ScenarioBatch[] {
  const features = new Map(batches.map((batch) => [batch.loaded.scenario, featuresOf(batch)]));
  const ids = greedyCover([...features.keys()], (scenario) => features.get(scenario) ?? []);
  return batches.filter(({ loaded }) => ids.includes(loaded.scenario.id));
}

/** Its invariants, each pair of consecutive operations on a node, and each event that a race plays or parks. */
function featuresOf({ loaded, invariants }: ScenarioBatch): Set<string> {
  const features = new Set(invariants.map(({ id }) => id));
  const previous = new Map<string, string>();
  for (const step of loaded.scenario.steps) {
    const op = 'op' in step ? step.op : 'file';
    if (op === 'state') continue;
    for (const node of [step.on].flat()) {
      features.add(`${previous.get(node)}, then ${op}`);
      previous.set(node, op);
    }
    if (!('op' in step) || step.op !== 'preempt') continue;
    features.add(`parks ${step.first}`);
    for (const event of eventsOf(step)) features.add(`races ${event}`);
  }
  return features;
}

function restrictedTo(suite: Suite, batches: readonly ScenarioBatch[]): Suite {
  const ids = new Set(batches.map(({ loaded }) => loaded.scenario.id));
  return {
    ...suite,
    scenarios: suite.scenarios.filter(({ scenario }) => ids.has(scenario.id)),
    scenarioChecks: suite.scenarioChecks.filter(({ scenario }) => ids.has(scenario)),
  };
}
