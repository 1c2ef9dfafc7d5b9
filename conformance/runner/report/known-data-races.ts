/** Which data races a list of known failures covers. Pure. */
import { NAMED_DATA_RACES_SINCE } from '../../driver/check-versions.js';
import { DEATHS_CHECK, type Failure } from '../../driver/events.js';
import { listedCase, raceKey } from '../../driver/known-failures.js';
import { predates, type KnownList } from './guarded.js';
import type { TalliedCase, TalliedCheck } from './tally.js';

type DataRace = NonNullable<Failure['data_race']>;

export const isDataRace = ({ failure }: TalliedCase): boolean => failure?.data_race !== undefined;

export const dataRacesOf = ({ cases }: TalliedCheck): DataRace[] =>
  cases.flatMap(({ failure }) => failure?.data_race ?? []);

/** The check with its other failures, such as panics. A list has those by their cases. */
export function withoutDataRaces(each: TalliedCheck): TalliedCheck {
  if (!each.cases.some(isDataRace)) return each;
  const cases = each.cases.filter((one) => !isDataRace(one));
  return { ...each, cases, ...cases.length === 0 && { verdict: 'passed' } };
}

export const newDataRaces = (each: TalliedCheck, list: KnownList): DataRace[] => dataRacesOf(each).filter((race) =>
  list?.data_races?.includes(raceKey(race.name)) !== true && !hasOlderLine(race, each, list));

/** In a newer list, the line of a case that still panics stands for that panic alone. */
function hasOlderLine({ cases }: DataRace, each: TalliedCheck, list: KnownList): boolean {
  const line = list?.known.find(({ check }) => check === DEATHS_CHECK);
  if (line === undefined) return false;
  if (line.cases === undefined) return acceptsFault(line.fails);
  const isOlderList = predates(list, NAMED_DATA_RACES_SINCE);
  const panics = withoutDataRaces(each).cases.map(({ id }) => listedCase(id));
  return line.cases.some(({ case: id, fails }) => cases.map(listedCase).includes(id)
    && (isOlderList || (acceptsFault(fails) && !panics.includes(id))));
}

const acceptsFault = (fails: string): boolean => fails === '' || fails.includes('fault');
