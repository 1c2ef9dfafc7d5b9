/** Prints in how many of ten runs the race scenarios catch each race of the Go store, for docs/kits.md. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { RACES, WINDOWS, withWindow } from '../support/go-races.js';
import { buildGoStore } from '../support/go-store-build.js';

const RUNS = 10;
const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-races-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));

const suite = loadSuite({});
/** Planning the whole suite would take longer than the races. */
const library = {
  ...suite, checks: [], invariantChecks: [],
  scenarios: suite.scenarios.filter(({ scenario }) => scenario.id.startsWith('race/')),
  scenarioChecks: suite.scenarioChecks.filter(({ id }) => id.startsWith('race/')),
};

async function detections(store: string): Promise<number> {
  let count = 0;
  for (let done = 0; done < RUNS; done += 1) {
    const report = await run({
      command: [store], library, profile: 'proposal', run: [], skip: [], out: null, seed: '01', slow: 10,
      failFast: true,
    });
    if (report.failures.some(({ required, kind }) => required && kind === 'answer')) count += 1;
  }
  return count;
}

console.log(`| the store | ${Object.keys(WINDOWS).join(' | ')} |`);
for (const [race, edits] of Object.entries(RACES)) {
  const counts: number[] = [];
  for (const window of Object.values(WINDOWS)) {
    counts.push(await detections(buildGoStore(home, withWindow(window, edits))));
  }
  console.log(`| ${race} | ${counts.join(' | ')} |`);
}
