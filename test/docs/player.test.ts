/** The player: its script stays small, and tells what the suite tells in Node (all scenarios: player-scenarios.test.ts). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import test from 'ava';
import { loadScenarios } from '../../conformance/suite/scenarios/load.js';
import { alike, script } from '../support/player-script.js';
import { packageRoot } from '../../spec/common/package-root.js';

test('some scenarios are told in the page as they are in Node', (t) =>
  alike(t, 'proposal', loadScenarios().filter(({ scenario: { id } }) => ['barrier/six-steps', 'cutover/recorded', 'holes/h2', 'holes/h3'].includes(id))));

test('the player has at most 350 kB gzipped, with the scenarios', (t) => {
  const size = gzipSync(script, { level: 9 }).length;
  t.true(size <= 350_000, `${size} bytes`);
});

test('the player carries the licences of its libraries, in the book and in reports', (t) => {
  const read = (path: string) => readFileSync(join(packageRoot(), path));
  const inReports = gunzipSync(read('dist/book/player.js.gz')).toString();
  for (const name of ['zod', 'buffer', 'ieee754', '@noble/ciphers', '@noble/hashes']) {
    const notice = `== ${name} ==\n\n${read(`node_modules/${name}/LICENSE`).toString().trim()}`;
    t.true(script.includes(notice) && inReports.includes(notice), name);
  }
});
