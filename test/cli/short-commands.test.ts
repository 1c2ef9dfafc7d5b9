/** A short command does only the work that its question needs. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import test from 'ava';
import { suiteProgram } from '../../conformance/cli/program.js';
import { defaultJobs } from '../../conformance/driver/run-setup.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { withCellsFor } from '../../conformance/suite/tables/cells.js';
import { cutcheck } from '../support/command.js';

test.serial('the top-level help loads no command', async (t) => {
  for (const flag of ['--help', '-h']) {
    const { commands } = await suiteProgram(flag);
    t.true(commands.some((command) => command.name() === 'run'));
    t.deepEqual(commands.flatMap(({ options }) => options), []);
  }
});

test.serial('looking up a cell or a race generates no other', (t) => {
  const suite = loadSuite();
  const added = (id: string) =>
    withCellsFor(id, suite).scenarios.slice(suite.scenarios.length).map(({ scenario }) => scenario.id);
  const cell = 'tables/pairs/rpc-asking/elect';
  t.deepEqual([added(cell), added(`${cell}/writes`)], [[cell], [cell]]);
  const race = 'pairs/write/write/plaintext/stepwise';
  t.deepEqual(added(`race/${race}/safe`), [`preempt/${race}`, `race/${race}`]);
});

test.serial('the bundled reference gets two to four processes, and an adapter two', (t) => {
  const { signal } = new AbortController();
  t.deepEqual([1, 2, 3, 4, 64].map((cores) => defaultJobs({ signal }, cores)), [2, 2, 3, 4, 4]);
  t.is(defaultJobs({ signal, command: ['./adapter'] }, 64), 2);
});

test.serial('where the book is not built and cannot be, the command says what to do', async (t) => {
  const { existsSync } = fs;
  mock.method(fs, 'existsSync', (path: string) => !`${path}`.endsWith('book/index.html') && existsSync(path));
  mock.method(fs, 'accessSync', () => { throw new Error('EROFS'); });
  syncBuiltinESMExports();
  t.teardown(() => {
    mock.restoreAll();
    syncBuiltinESMExports();
  });
  const { code, stderr } = await cutcheck(['book']);
  t.is(code, 2);
  t.regex(stderr, /^cutcheck: the book is not built yet, and .* is read-only: .*"npm run book"/);
});
