/** Chooses few scenarios that together cover all that the others do. */
import type { Scenario } from '../../conformance/suite/scenarios/schema.js';

/** Setting up the nodes of a scenario costs about as much as this many steps. */
const SET_UP = 10;

/**
 * Each next scenario covers the most remaining items for its cost.
 *
 * @param first the ids that are chosen first, whatever they cover
 * @returns ids, in the order of the choice
 */
export function greedyCover(
  scenarios: readonly Scenario[], itemsOf: (scenario: Scenario) => Iterable<string>, first: readonly string[] = [],
): string[] {
  const candidates = scenarios.map((scenario) => ({
    id: scenario.id,
    cost: SET_UP + scenario.steps.flatMap(({ on }) => on).length,
    items: new Set(itemsOf(scenario)),
  }));
  const chosen: string[] = [];

  function best(): typeof candidates[number] | undefined {
    if (chosen.length < first.length) return candidates.find(({ id }) => id === first[chosen.length]);
    return candidates.filter(({ items }) => items.size > 0)
      .sort((one, other) => other.items.size / other.cost - one.items.size / one.cost)[0];
  }

  for (let next = best(); next !== undefined; next = best()) {
    chosen.push(next.id);
    for (const item of [...next.items]) for (const { items } of candidates) items.delete(item);
  }
  return chosen;
}
