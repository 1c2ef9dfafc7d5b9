/** Every scenario that the page offers, which is all but the races, is told there as it is in Node. */
import test from 'ava';
import { loadScenarios, type LoadedScenario } from '../../conformance/suite/scenarios/load.js';
import { hasRace } from '../../conformance/suite/scenarios/made-names.js';
import type { Composition } from '../../spec/rules.js';
import { alike } from '../support/player-script.js';

const scenarios = loadScenarios().filter(({ scenario }) => !hasRace(scenario));

/** A hole shows in the proposal. All others are played on the repaired design. */
const shows = ({ scenario }: LoadedScenario): Composition => scenario.hole.length === 0 ? 'repaired' : 'proposal';

for (const composition of ['proposal', 'repaired'] as const) {
  test.serial(`scenarios on ${composition}`, async (t) => {
    const played = scenarios.filter((one) => shows(one) === composition);
    t.true(played.length > 50);
    await alike(t, composition, played);
  });
}
