/** The Go kit can run every group of vectors, with the types that it offers for them. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runSuite } from '../../conformance/index.js';
import { formats } from '../../conformance/protocol/formats/index.js';
import { referenceCommand } from '../../conformance/driver/process/bundled.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { withGo } from '../support/with-go.js';
import { exported } from '../tools/publish/go-types.js';

const relays = Object.values(formats).flatMap(({ name, groups }) => Object.keys(groups).map((group) => {
  const type = `cutcheck.${exported(name)}${exported(group)}`;
  return `relay[${type}Input, ${type}Output]("${name}", "${group}")`;
}));
const GROUPS = ['package main', 'import "example.com/adapter/cutcheck"', 'func init() {', ...relays, '}'].join('\n');

withGo('every vector passes through the types of the Go kit', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'cutcheck-go-vectors-'));
  t.teardown(() => rmSync(cwd, { recursive: true }));
  await cutcheck(['init', 'go', '.'], { cwd });
  cpSync(join(packageRoot(), 'test/adapters/go-kit/vectors/main.go'), join(cwd, 'main.go'));
  writeFileSync(join(cwd, 'groups.go'), GROUPS);
  execFileSync('go', ['build', '-o', 'adapter', 'main.go', 'groups.go'], { cwd });

  const run = loadSuite({}).checks.map(({ id }) => id);
  const command = [join(cwd, 'adapter'), ...referenceCommand({}, 'proposal')];
  const { failures, summary } = await runSuite({ command, run, profile: 'proposal', jobs: 1, slow: 10 });
  t.deepEqual(failures.map((one) => `${one.case}: expected ${one.expected}, got ${one.got}`), []);
  t.is(summary.passed, run.length);
});
