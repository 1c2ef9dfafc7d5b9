/**
 * The commands on the pages, as they stand there: each page in a new terminal and an empty directory, in its order.
 *
 * If a program that a page needs is missing, the test says so and is skipped. With the variable of that program set, it fails instead.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { linkPackages } from '../support/example-project.js';
import { blocksOf, documents, isRun, testOf } from '../support/page-blocks.js';
import { follow, terminal } from '../support/terminal.js';
import { testNeeding } from '../support/with-program.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-pages-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const env = terminal(join(home, 'npm'));

/** A command of a page, and what shows that its program is there. */
const PROGRAMS = [
  [/\bgo build\b/, 'go version'],
  [/--example nats\b/, 'nats-server --version'],
  [/\bcutcheck (model|trace)\b/, 'java -version'],
] as const;

/** `npm install` runs `prepare` in a clone, and other tests need the build as it is. So this clone has no scripts. */
function cloneBeside(folder: string): void {
  const clone = join(folder, '../cutcheck');
  mkdirSync(clone);
  for (const part of ['conformance', 'dist', 'node_modules']) symlinkSync(join(root, part), join(clone, part));
  const published = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as object;
  writeFileSync(join(clone, 'package.json'), JSON.stringify({ ...published, scripts: {} }));
}

/** The directory of the reader. The reference stands for the reader's own store. */
function directoryFor(page: string): string {
  const folder = join(mkdtempSync(join(home, 'page-')), 'mine');
  mkdirSync(folder);
  const reference = join(root, 'dist/conformance/adapters/reference/main.js');
  writeFileSync(join(folder, 'my-node'), `#!/bin/sh\nexec '${process.execPath}' '${reference}'\n`, { mode: 0o755 });
  // The page of an example is read in the folder of that example.
  if (/^conformance\/(adapters|rehearse\/examples)\//.test(page)) cpSync(join(root, dirname(page)), folder, { recursive: true });
  if (page === 'README.md' || page === 'docs/kits.md') linkPackages(folder);
  if (page === 'docs/protocol.md') cloneBeside(folder);
  return folder;
}

for (const page of documents) {
  const commands = blocksOf(page).filter((block) => isRun(block) && testOf(page, block) === 'page-commands').map(({ text }) => text).join('');
  if (commands === '') continue;
  const title = `the commands of ${page} work as they stand there`;
  const missing = PROGRAMS.find(([command, shows]) =>
    command.test(commands) && spawnSync('sh', ['-c', shows], { env }).status !== 0);
  // One after the other: a rehearsal needs a quiet machine.
  const declare = testNeeding(`the program of "${missing?.[1]}"`, missing === undefined);
  declare(title, (t) => follow(t, page, directoryFor(page), env));
}
