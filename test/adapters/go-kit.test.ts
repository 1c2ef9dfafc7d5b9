/**
 * The kit for adapters in Go: its own tests, a store that leads under it, and the example store of the rehearsals at
 * level L1. A copy of each store with one wrong line has to fail, so that the kit hides nothing.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { type Report } from '../../conformance/driver/report-schema.js';
import { editFile } from '../support/example-project.js';
import { judge } from '../support/judge.js';
import { goLeader, home, program } from '../support/stores.js';
import { withGo, withGoModules } from '../support/with-go.js';

const root = packageRoot();
const run = (cwd: string, command: string, ...args: readonly string[]): SpawnSyncReturns<string> => spawnSync(command, args, { cwd, encoding: 'utf8', maxBuffer: 1 << 26 });

const EXAMPLE = join(root, 'conformance/rehearse/examples/go-store');

/** A project with the kit in it, as its readers have it, and with some texts changed. */
function project(name: string, sources: readonly string[], ...changes: readonly (readonly [file: string, right: string, wrong: string])[]): string {
  const folder = join(home, name);
  for (const source of sources) cpSync(source, folder, { recursive: true });
  cpSync(join(root, 'conformance/adapters/go-kit'), join(folder, 'cutcheck'), { recursive: true });
  for (const [file, right, wrong] of changes) editFile(join(folder, file), right, wrong);
  return folder;
}

function done(t: ExecutionContext, folder: string, ...command: readonly [string, ...string[]]): string {
  const { error, status, stdout, stderr } = run(folder, ...command);
  t.is(status, 0, `${command.join(' ')}: ${error?.message ?? stdout + stderr}`);
  return stdout;
}

const adapterIn = (folder: string) => program(join(folder, 'adapter'));

const failures = ({ headline, failures: all }: Report): string => [headline, ...all.map(({ check, expected, got }) => `${check}: expected ${expected}, got ${got}`)].join('\n');

withGo('the template is formatted, and passes go vet', (t) => {
  const folder = project('template', [join(root, 'conformance/adapters/templates/go')]);
  t.is(done(t, folder, 'gofmt', '-l', '.'), '');
  done(t, folder, 'go', 'vet', './...');
});

const LEADER = [join(root, 'test/adapters/go-kit/leader')];

withGo('a store leads under the kit, and conforms at level L2', async (t) => {
  const folder = project('leader', LEADER);
  t.is(done(t, folder, 'gofmt', '-l', '.'), '');
  done(t, folder, 'go', 'vet', './...');
  done(t, folder, 'go', 'test', '-count=1', '.');
  const folders = ['barrier', 'leader', 'append', 'dispatch', 'halt', 'race'].map((name) => `${name}/**`);
  const report = await judge(goLeader, [], { fixedAnd: [...folders, 'gate/**', 'intake/**', 'holes/**'] });
  t.is(report.verdict, 'conformant', failures(report));
  t.is(report.partial, null);
  const { passed, total } = report.summary;
  t.true(passed === total && total > 500, `${passed} of ${total} checks`);
  // The same with a layout of its own, which the kit translates both ways.
  const own = await judge(goLeader, [], [...folders, 'preempt/write-x-rotation/*'], { args: ['own'] });
  t.is(own.verdict, 'conformant', failures(own));
  // And with the death of its process.
  const crashed = await judge(goLeader, [], ['cutover/stale-key/**'], { crash: 'state.renamed' });
  t.is(crashed.verdict, 'conformant', failures(crashed));
  t.true(crashed.crashes.run > 0);
});

withGo('the kit hides no fault of a leader', async (t) => {
  const folder = project('wrong-leader', LEADER, ['leading.go', 'return s.unapplied(func(does string) bool { return does == cutcheck.Cutover })', 'return false']);
  done(t, folder, 'go', 'build', '-o', 'adapter', '.');
  const { verdict, holesExposed } = await judge(adapterIn(folder), [], ['holes/h2/**', 'holes/h21/**']);
  t.is(verdict, 'nonconformant');
  t.deepEqual(holesExposed, ['H2', 'H21']);
});

/** A drain that waits for the last write and for its caller at once: if the caller wins, the gate stays closed, also after the term. */
const DRAIN = `	for empty := false; !empty; {
		drained, news := make(chan struct{}), s.news
		if s.inFlight == 0 {
			close(drained)
		}
		s.mu.Unlock()
		select {
		case <-drained:
			empty = true
		case <-news:
		case <-limited.Done():
			s.mu.Lock()
			return 0, limited.Err()
		}
		s.mu.Lock()
	}
`;

withGo('a store that waits for two things at once has the same failures each time', async (t) => {
  const folder = project('two-at-once', LEADER,
    ['leading.go', '	if err := s.wait(limited, func() bool { return s.inFlight == 0 }); err != nil {\n		return 0, release(err)\n	}\n', DRAIN],
    ['leading.go', 's.leads, s.held = false, false', 's.leads = false']);
  done(t, folder, 'go', 'build', '-o', 'adapter', '.');
  const checks = ['barrier/{drain-that-fails,term-lost-at-each-phase}/**', 'gate/**', 'leader/during-the-hold/**'];
  for (let times = 5; times > 0; times -= 1) {
    const report = await judge(adapterIn(folder), [], checks, { seed: `0${times}` });
    t.deepEqual(report.failures.map(({ check }) => check).sort(), [
      'barrier/drain-that-fails/another-call-succeeds', 'barrier/drain-that-fails/appends-nothing-any-more', 'barrier/drain-that-fails/opens-again',
      'barrier/drain-that-fails/sealed-behind-the-second-call', 'barrier/drain-that-fails/takes-writes-again',
      'invariants/i30-gate',
    ]);
  }
});

/** What the example store can pass: it has one key for ever, and knows no writers. */
const POSSIBLE = ['disk/log/**', 'replay/a-long-log/**', 'incidents/twelve-rotations/**', 'from-models/strict-greater/**', 'from-models/unwraps-above/**', 'from-models/unwrap-failure-halts/**'];
const example = (name: string, rule: string): string =>
  project(name, [EXAMPLE, join(root, 'test/adapters/go-kit/go-store')], ['log.go', 'return l.cutover != 0 && index > l.cutover', rule]);

withGoModules(EXAMPLE)('the example store is driven at level L1, as it is', async (t) => {
  const right = example('store', 'return l.cutover != 0 && index > l.cutover');
  done(t, right, 'go', 'test', '-c', '-o', 'adapter', '.');
  const report = await judge(adapterIn(right), [], POSSIBLE);
  t.is(report.verdict, 'conformant', failures(report));
  t.true(report.summary.passed >= 15, `${report.summary.passed} checks`);
  const wrong = example('wrong-store', 'return l.cutover != 0 && index >= l.cutover');
  done(t, wrong, 'go', 'test', '-c', '-o', 'adapter', '.');
  t.is((await judge(adapterIn(wrong), [], POSSIBLE)).verdict, 'nonconformant');
});

withGo('a logger that was made before the adapter writes to stderr', (t) => {
  const folder = project('prints', []);
  writeFileSync(join(folder, 'go.mod'), 'module store\n\ngo 1.19\n');
  writeFileSync(join(folder, 'main.go'), `package main

import (
	"log"
	"os"

	"store/cutcheck"
)

var logger = log.New(os.Stdout, "", 0)

func main() {
	cutcheck.Main(cutcheck.Adapter{Declare: func(*cutcheck.HelloReply) { logger.Print("from a logger") }})
}
`);
  const hello = JSON.stringify({ id: 1, op: 'hello', args: { kek: '42'.repeat(32), data_root: folder } });
  const { stdout, stderr } = run(folder, 'bash', '-c', `echo '${hello}' | go run .`);
  t.is((JSON.parse(stdout) as { readonly id: number }).id, 1, stderr);
  t.regex(stderr, /from a logger\n/);
});
