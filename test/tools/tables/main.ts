/** `npm run tables [-- TEXT]`: records where the published design fails each scenario with TEXT in its id. */
import { writeFileSync } from 'node:fs';
import { allCells, idOf } from '../../../conformance/suite/tables/cells.js';
import { flawsFile, readFlaws } from '../../../conformance/suite/tables/flaws.js';
import { suite } from '../../support/reference-run.js';
import { findFlaws } from './find-flaws.js';
import { findWrittenFlaws } from './written-flaws.js';

const [text = ''] = process.argv.slice(2);
const cells = allCells();
const ids = [...cells.map(idOf), ...suite.scenarios.map(({ scenario }) => scenario.id)];
const chosen = ids.filter((id) => id.includes(text));
if (chosen.length === 0) {
  console.error(`expected a part of the id of a scenario, got "${text}"; "cutcheck list" shows them`);
  process.exit(2);
}

const recorded = readFlaws();
const found = {
  ...await findFlaws(cells.filter((cell) => idOf(cell).includes(text))),
  ...await findWrittenFlaws(suite.scenarios.filter(({ scenario }) => scenario.id.includes(text))),
};
const lines = ids.flatMap((id) => {
  const flaw = id.includes(text) ? found[id] : recorded[id];
  return flaw === undefined ? [] : [`  "${id}": ${JSON.stringify(flaw)}`];
});
writeFileSync(flawsFile(), `{\n${lines.join(',\n')}\n}\n`);
console.log(`played ${chosen.length} of ${ids.length} scenarios; the published design fails ${lines.length} in all`);
