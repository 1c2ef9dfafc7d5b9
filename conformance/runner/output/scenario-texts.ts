/** What report.html and the transcripts say of the scenarios of a library. Pure. */
import type { About } from '../../driver/transcripts.js';
import { isCell } from '../../suite/scenarios/library.js';
import { hasRace } from '../../suite/scenarios/made-names.js';
import { actionsOf } from '../diagnosis/story.js';
import type { Judged } from '../plan/plan.js';
import { newCauses } from '../report/causes.js';
import type { Tally } from '../report/tally.js';
import type { Recording } from '../scenarios/recording.js';
import type { Scenarios } from './tested.js';

/** What the page of the report says of the scenarios. */
export function shownOf(
  { scenarios = [], scenarioChecks = [] }: Judged, recordings: ReadonlyMap<string, unknown>,
): Scenarios {
  const shown = new Map(scenarios.map(({ scenario: { id, title, steps } }) => [id, {
    title, checks: new Map<string, { says: string; step: number }>(),
    isPlayable: recordings.has(id) || !(isCell(id) || hasRace({ steps })),
  }]));
  for (const { id, scenario, says, step } of scenarioChecks) shown.get(scenario)?.checks.set(id, { says, step });
  return shown;
}

/** Each recording adds tens of kilobytes to the page. */
const MOST_SHOWN = 100;

/** The recordings that the page gets: first the case that shows each cause, then the other new failures. */
export function shownRecordings(tallied: Tally, all: ReadonlyMap<string, Recording>): Map<string, Recording> {
  const causes = newCauses(tallied);
  const cases = [...causes.map(({ shown }) => shown), ...causes.flatMap((cause) => cause.cases)];
  const ids = [...new Set([...cases.map(({ id }) => id), ...all.keys()])];
  const chosen = new Set(ids.filter((id) => all.has(id)).slice(0, MOST_SHOWN));
  return new Map([...all].filter(([id]) => chosen.has(id)));
}

/** The scenarios of the user. */
export const addedTo = ({ scenarios = [] }: Judged): Readonly<Record<string, object>> => Object.fromEntries(scenarios.flatMap(({ scenario }) => scenario.id.startsWith('extra/') ? [[scenario.id, scenario]] : []));

/** What transcripts tell of a scenario. */
export function aboutOf({ scenarios = [] }: Judged): About {
  const known = new Map(scenarios.map(({ scenario }) => [scenario.id, scenario]));
  return (id) => {
    const scenario = known.get(id);
    if (scenario === undefined) return null;
    return { title: scenario.title, steps: actionsOf(scenario), ...hasRace(scenario) && { race: scenario } };
  };
}
