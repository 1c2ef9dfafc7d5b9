/** The player: its script stays small, and tells what the suite tells in Node (all scenarios: player-scenarios.test.ts). */
import { gzipSync } from 'node:zlib';
import test from 'ava';
import { loadScenarios } from '../../conformance/suite/scenarios/load.js';
import { alike, script } from '../support/player-script.js';

test('some scenarios are told in the page as they are in Node', (t) =>
  alike(t, 'proposal', loadScenarios().filter(({ scenario: { id } }) => ['barrier/six-steps', 'holes/h2', 'holes/h3'].includes(id))));

test('the player has at most 350 kB gzipped, with the scenarios', (t) => {
  const size = gzipSync(script, { level: 9 }).length;
  t.true(size <= 350_000, `${size} bytes`);
});
