/**
 * What a scenario suspends it breaks by its own doing, and what it does not suspend holds: played with nothing suspended, by the repaired design
 * and, where that does not get so far, by the other designs.
 */
import test from 'ava';
import type { Composition } from '../../spec/rules.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { run } from '../../conformance/runner/run.js';
import { invariantChecks, loadSuite } from '../../conformance/suite/scenarios/library.js';
import type { LoadedScenario } from '../../conformance/suite/scenarios/load.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';

const suite = loadSuite();

/** The reference recovers here, but repair/log-decides also lets a store refuse its start. */
const FOR_OTHER_STORES = [
  'damage/index-hides-a-raft-key I2', 'damage/index-hides-a-snapshot I2', 'damage/index-hides-a-storage-key I2',
  'damage/index-hides-the-bootstrap I2', 'damage/index-hides-the-key-of-a-snapshot I2',
  'damage/index-hides-the-storage-cutover I2', 'damage/index-too-high I2',
  // A store breaks these only if an older kit computes its chain.
  'milestones/early-index-that-the-store-confirms I10', 'milestones/plaintext-like-an-envelope I10',
];

/** The invariants that are broken, each with its scenario. */
async function broken(composition: Composition, chosen: readonly LoadedScenario[]): Promise<Set<string>> {
  const scenarios = chosen.map(({ scenario, ...rest }) => ({ ...rest, scenario: { ...scenario, suspends: [] } }));
  const checks = invariantChecks(scenarios.map(({ scenario }) => scenario));
  const invariantOf = new Map(checks.map(({ id, invariant }) => [id, invariant]));
  const events: RunEvent[] = [];
  await run({
    command: baseCommand(composition), start: startsInProcess(servedInProcess), library: { ...suite, checks: [], scenarioChecks: [], scenarios, invariantChecks: checks },
    profile: composition === 'repaired' ? 'repaired' : 'proposal', run: ['invariants/*'], skip: [], out: null, seed: '00', slow: 100, onEvent: (event) => { events.push(event); },
  });
  return new Set(events.flatMap((event) => event.type === 'verdict' && event.verdict === 'failed' ? [`${event.case} ${invariantOf.get(event.check) ?? '?'}`] : []));
}

test('the invariants that a scenario suspends are those that its steps break', async (t) => {
  const suspended = new Set(suite.scenarios.flatMap(({ scenario }) => scenario.suspends.map((invariant) => `${scenario.id} ${invariant}`)));
  // The whole run in `shown-runs` judges the other scenarios by all invariants already.
  const byRepaired = await broken('repaired', suite.scenarios.filter(({ scenario }) => scenario.suspends.length > 0));
  t.deepEqual([...byRepaired].filter((one) => !suspended.has(one)), [], 'broken, and not suspended');
  let left = [...suspended].filter((one) => !byRepaired.has(one));
  for (const composition of ['proposal', 'upstream', '6e-1'] as const) {
    const by = await broken(composition, suite.scenarios.filter(({ scenario: { id } }) => left.some((one) => one.startsWith(`${id} `))));
    left = left.filter((one) => !by.has(one));
  }
  t.deepEqual(left, FOR_OTHER_STORES, 'suspended, and not broken');
});
