/**
 * The order in which a run plays its scenarios: the best-known flaws, then a greedy set cover of the mutants in
 * kills.json. Each next scenario kills the most remaining mutants for its cost. The build writes it.
 */
import { knownFaults } from '../../conformance/cli/known-faults.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { greedyCover } from './greedy-cover.js';

/** A store that follows the design as published has these, and no mutant stands for it. */
const FIRST = ['holes/h1', 'holes/h2', 'holes/h3'];

/** The ids of the scenarios that are played first. @throws InputError for an invalid scenario */
export function derivePlayOrder(): string[] {
  const mutantsKilledIn = new Map<string, string[]>();
  for (const { id, caught } of knownFaults()) {
    for (const kill of caught) {
      const scenario = kill.replace(/\/[^/ ]+ .*/, '');
      mutantsKilledIn.set(scenario, [...mutantsKilledIn.get(scenario) ?? [], id]);
    }
  }
  const scenarios = loadSuite().scenarios.map(({ scenario }) => scenario);
  return greedyCover(scenarios, ({ id }) => mutantsKilledIn.get(id) ?? [], FIRST);
}
