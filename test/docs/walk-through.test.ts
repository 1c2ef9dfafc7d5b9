/** docs/walk-through.md: its commands work in their order and print what it shows, and its code is the example's. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf } from '../support/page-blocks.js';
import { withStrace } from '../support/strace.js';
import { follow, terminal } from '../support/terminal.js';

const PAGE = 'docs/walk-through.md';
const EXAMPLE = join(packageRoot(), 'conformance/adapters/safety/hashicorp');
const home = mkdtempSync(join(tmpdir(), 'cutcheck-walk-through-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const env = terminal(join(home, 'npm'));

test('the Go code of the page is that of the example', (t) => {
  const sources = ['store.go', 'adapter/main.go'].map((file) => readFileSync(join(EXAMPLE, file), 'utf8')).join('');
  const quoted = blocksOf(PAGE).filter(({ kind }) => kind === 'go').map(({ text }) => text);
  t.true(quoted.length > 0);
  t.deepEqual(quoted.filter((code) => !sources.includes(code)), []);
});

const hasModules = spawnSync('go', ['mod', 'download'], { cwd: EXAMPLE, env }).status === 0;

withStrace('the commands of the page work, and print what it shows', (t) => follow(t, PAGE, home, env), hasModules);
