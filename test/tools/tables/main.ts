/** `npm run tables [-- TEXT]`: records where the published design fails each cell, or those with TEXT in their id. */
import { writeFileSync } from 'node:fs';
import { allCells, idOf } from '../../../conformance/suite/tables/cells.js';
import { flawsFile, readFlaws } from '../../../conformance/suite/tables/flaws.js';
import { findFlaws } from './find-flaws.js';

const [text = ''] = process.argv.slice(2);
const cells = allCells();
const chosen = cells.filter((cell) => idOf(cell).includes(text));
if (chosen.length === 0) {
  console.error(`expected a part of the id of a cell, got "${text}"; "cutcheck list" shows them`);
  process.exit(2);
}

const recorded = readFlaws();
const found = await findFlaws(chosen);
const lines = cells.map(idOf).flatMap((id) => {
  const flaw = id.includes(text) ? found[id] : recorded[id];
  return flaw === undefined ? [] : [`  "${id}": ${JSON.stringify(flaw)}`];
});
writeFileSync(flawsFile(), `{\n${lines.join(',\n')}\n}\n`);
console.log(`played ${chosen.length} of ${cells.length} cells; the published design fails ${lines.length} in all`);
