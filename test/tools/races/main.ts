/** `npm run races [-- TEXT]`: records the races that the published design fails, or those with TEXT in their path. */
import { writeFileSync } from 'node:fs';
import { raceFlawsFile, readRaceFlaws } from '../../../conformance/suite/tables/race-excuses.js';
import { allRaceCells, pathOf } from '../../../conformance/suite/tables/races.js';
import { findRaceFlaws } from './find-flaws.js';

const [text = ''] = process.argv.slice(2);
const cells = allRaceCells();
const chosen = cells.filter((cell) => pathOf(cell).includes(text));
if (chosen.length === 0) {
  console.error(`expected a part of the path of a cell, such as "write/install/", got "${text}"`);
  process.exit(2);
}

const found = await findRaceFlaws(chosen);
const recorded = readRaceFlaws();
const flaws = cells.map(pathOf).map((path) => [path, path.includes(text) ? found[path] : recorded[path]]);
writeFileSync(raceFlawsFile(), `${JSON.stringify(Object.fromEntries(flaws), null, 2)}\n`);
console.log(`played ${chosen.length} of ${cells.length} cells; the published design fails ${Object.keys(found).length}`);
