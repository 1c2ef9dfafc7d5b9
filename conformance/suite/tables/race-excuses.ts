/** The cells of the table of races that the profile `proposal` does not require. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';
import { pathOf, type RaceCell, type Racer } from './races.js';

/** The events of the released pairs that test a repair (scenarios/races.ts), in either order. */
const PAIRS_OF_REPAIRS: readonly (readonly [Racer, Racer])[] = [
  ['cutover', 'cutover'], ['cutover', 'rotation'], ['cutover', 'registration'], ['cutover', 'cancel'],
  ['cutover', 'step-down'], ['cutover', 'election'], ['election', 'write'], ['install', 'apply'],
];

const raceFlaws = z.record(z.string(), z.string());

/** By the path of a cell, who fails it and how: the reference in the composition `proposal`, or the example. */
export type RaceFlaws = z.infer<typeof raceFlaws>;

export const raceFlawsFile = (): string => join(packageRoot(), 'conformance/suite/tables/race-flaws.json');

export const readRaceFlaws = (): RaceFlaws => raceFlaws.parse(JSON.parse(readFileSync(raceFlawsFile(), 'utf8')));

/** A closed gate counts as a cutover call. */
export function hasPairOfRepair({ parked, meanwhile, situation }: RaceCell): boolean {
  const events: Racer[] = situation === 'gated' ? [parked, meanwhile, 'cutover'] : [parked, meanwhile];
  return PAIRS_OF_REPAIRS.some(([one, other]) =>
    events.includes(one) && events.toSpliced(events.indexOf(one), 1).includes(other));
}

export const isExcused = (cell: RaceCell, flaws: RaceFlaws): boolean =>
  hasPairOfRepair(cell) || Object.hasOwn(flaws, pathOf(cell));
