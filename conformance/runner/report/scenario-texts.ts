/** What report.html and the transcripts say of the scenarios of a library. Pure. */
import type { About } from '../../driver/transcripts.js';
import { hasRace } from '../../suite/scenarios/made-names.js';
import { stepWords } from '../../suite/scenarios/step-words.js';
import type { Judged } from '../plan/plan.js';
import type { Scenarios } from './tested.js';

/** What the page of the report says of the scenarios. */
export function shownOf({ scenarios = [], scenarioChecks = [] }: Judged): Scenarios {
  const shown = new Map(scenarios.map(({ scenario: { id, title } }) => [id, { title, checks: new Map<string, { says: string; step: number }>() }]));
  for (const { id, scenario, says, step } of scenarioChecks) shown.get(scenario)?.checks.set(id, { says, step });
  return shown;
}

/** The scenarios of the user. */
export const addedTo = ({ scenarios = [] }: Judged): Readonly<Record<string, object>> => Object.fromEntries(scenarios.flatMap(({ scenario }) => scenario.id.startsWith('extra/') ? [[scenario.id, scenario]] : []));

/** What transcripts tell of a scenario. */
export function aboutOf({ scenarios = [] }: Judged): About {
  const known = new Map(scenarios.map(({ scenario }) => [scenario.id, scenario]));
  return (id) => {
    const scenario = known.get(id);
    if (scenario === undefined) return null;
    return { title: scenario.title, steps: scenario.steps.map(stepWords), ...hasRace(scenario) && { race: scenario } };
  };
}
