/** Commands accept the names that they print, and scenarios without `$schema`. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import { placesOf } from '../../conformance/cli/book.js';
import { helpFooter } from '../../conformance/cli/help.js';
import { shownSafetyCase } from '../../conformance/cli/show-safety.js';
import { isOfSafety, readSafetyScenario } from '../../conformance/safety/suite/files.js';
import { runSuite } from '../../conformance/run-suite.js';
import { manyCommands } from '../support/many-commands.js';
import { served } from '../support/safety-command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-names-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

function written(name: string, content: string | object): string {
  const file = join(home, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

const STORE = served('safety-small-stores', 'sessionStore');
const ELECT = { on: 'n1', op: 'elect' };
const elect = written('mine/elect.json', { title: 'An election', steps: [ELECT] });

test('steps identify a scenario without $schema, even beside a mistake', (t) => {
  t.true(isOfSafety(dirname(elect)));
  const mistaken = written('mistaken.json', { title: '', steps: [ELECT, { on: 'n1', op: 'wrote' }] });
  t.true(isOfSafety(mistaken));
  t.throws(() => readSafetyScenario(mistaken), { message: /steps\.1\.op/ });
  t.false(isOfSafety(written('level.json', { level: 'L1', steps: [{ on: 'n1', op: 'compact' }] })));
  t.false(isOfSafety(written('open.json', { title: '', steps: [{ on: 'n1', op: 'open' }] })));
  t.false(isOfSafety(written('other.json', { $schema: 'urn:cutcheck:schema:scenario:1', steps: [ELECT] })));
});

test('a file of patterns chooses the profile', async (t) => {
  const run = [`@${written('cases.txt', '# mine\r\nsafety/leader/unapplied\r\nsafety/none\r\n')}`];
  await t.throwsAsync(runSuite({ command: STORE, run }), { message: /line 3: .*list --profile safety/ });
});

test('show takes a case, a check of a list of known failures, a seed, and a scenario of the user', async (t) => {
  const [page] = await manyCommands([['show', 'safety/leader/unapplied']], home);
  t.regex(page!.stdout, /1\. \{.*"elect".*Run it: cutcheck run --profile safety --run safety\/leader\/unapplied /s);
  t.throws(() => shownSafetyCase('safety/leader/unaplied'), { message: /safety\/leader\/unapplied/ });
  t.is(shownSafetyCase('safety/leader/unapplied/no-plaintext')?.id, 'safety/leader/unapplied');
  t.like(shownSafetyCase('safety/random/seed-5000'), { run: 'cutcheck replay safety/random/seed-5000 -- COMMAND' });
  t.regex(shownSafetyCase('safety/power-loss/apply')!.run, /--crash all/);
  t.deepEqual<unknown, unknown>(shownSafetyCase('extra/elect', dirname(elect))?.steps, [ELECT]);
  t.is(shownSafetyCase('safety/no-plaintext'), null);
});

test('book finds a page by its name, and all pages by a part of it', (t) => {
  const pages = ['model-quiescencebarrier.html', 'spec/6E-2/quiescence-barrier.html'];
  for (const page of [...pages, 'docs/backup.html']) written(join('book', page), '');
  const book = join(home, 'book');
  t.deepEqual(placesOf('QuiescenceBarrier', book), pages.slice(0, 1));
  t.deepEqual(placesOf('barrier', book), pages);
  t.deepEqual(placesOf('spec/6E-2/quiescence-barrier.md', book), ['spec/6E-2/quiescence-barrier.html']);
  for (const name of ['nowhere', '-']) t.throws(() => placesOf(name, book), { message: /expected a clause/ });
  t.throws(() => placesOf('quiescence-barier', book), { message: /nearest: quiescence-barrier/ });
});

test('the help has an example of the profile safety', (t) => {
  t.regex(helpFooter(), /\$ cutcheck run --profile safety -- /);
});
