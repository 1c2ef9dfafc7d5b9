/**
 * Writes the order in which a run plays its scenarios: the best-known flaws, then a greedy set cover of the mutants in
 * kills.json. Each next scenario kills the most remaining mutants for its cost. A stale order only delays a failure.
 */
import { writeFileSync } from 'node:fs';
import { knownFaults } from '../../conformance/cli/known-faults.js';
import { PLAY_ORDER_FILE } from '../../conformance/runner/plan/play-order.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';

/** A store that follows the design as published has these, and no mutant stands for it. */
const FIRST = ['holes/h1', 'holes/h2', 'holes/h3'];
/** Setting up the nodes of a scenario costs about as much as this many steps. */
const SET_UP = 10;

const { scenarios } = loadSuite();
const faults = knownFaults().map(({ id, caught }) =>
  ({ id, killers: new Set([...caught].map((kill) => kill.replace(/\/[^/ ]+ .*/, ''))) }));
const candidates = scenarios.map(({ scenario: { id, steps } }) => ({
  id,
  cost: SET_UP + steps.flatMap(({ on }) => on).length,
  kills: new Set(faults.filter(({ killers }) => killers.has(id)).map((fault) => fault.id)),
}));

const order: string[] = [];
for (let next = best(); next !== undefined; next = best()) {
  order.push(next.id);
  for (const mutant of [...next.kills]) for (const { kills } of candidates) kills.delete(mutant);
}
writeFileSync(PLAY_ORDER_FILE, `${JSON.stringify(order, null, 1)}\n`);
console.log(`${order.length} of ${scenarios.length} written scenarios are played first`);

function best(): typeof candidates[number] | undefined {
  const first = FIRST[order.length];
  if (first !== undefined) return candidates.find(({ id }) => id === first);
  return candidates.filter(({ kills }) => kills.size > 0)
    .sort((one, other) => other.kills.size / other.cost - one.kills.size / one.cost)[0];
}
