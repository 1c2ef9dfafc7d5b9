/**
 * The profile `safety` in Go: the example of the kit, the store on etcd's Raft, and the one on hashicorp/raft. Each
 * passes, and a copy with one wrong line fails with the property that it breaks.
 *
 * Without Go or a store's modules, its tests say so and are skipped; with CUTCHECK_REQUIRE_GO set they fail instead.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { safetyCases } from '../../conformance/runner/safety/cases.js';
import { safetyReport } from '../../conformance/runner/safety/report.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-safety-go-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const CUTCHECK = join(root, 'dist/conformance/cli/main.js');
const ETCD = join(root, 'conformance/rehearse/examples/go-store');
const HASHICORP = join(root, 'conformance/adapters/safety/hashicorp');
const env = { ...process.env, CUTCHECK, GOFLAGS: '-buildvcs=false', GOTOOLCHAIN: 'local' };
const run = (cwd: string, command: string, ...args: string[]) =>
  spawnSync(command, args, { cwd, env, encoding: 'utf8', maxBuffer: 1 << 26 });

const required = (process.env['CUTCHECK_REQUIRE_GO'] ?? '') !== '';
const hasGo = run(root, 'go', 'version').status === 0;
const hasModules = (folder: string) => hasGo && run(folder, 'go', 'mod', 'download').status === 0;

function withGo(there: boolean, title: string, work: (t: ExecutionContext) => void) {
  if (there || required) test.serial(title, work);
  else test.skip(`${title} (not run: no Go on this machine, or no way to its modules)`, work);
}

function done(t: ExecutionContext, folder: string, ...command: [string, ...string[]]) {
  const { error, status, stdout, stderr } = run(folder, ...command);
  t.is(status, 0, `${command.join(' ')}: ${error?.message ?? stdout + stderr}`);
  return stdout;
}

/** What `init` writes, or its kit beside the sources of another store. */
function project(t: ExecutionContext, name: string, ...sources: string[]) {
  const [written, folder] = [join(home, `${name}-init`), join(home, name)];
  done(t, home, CUTCHECK, 'init', 'go', written, '--profile', 'safety');
  for (const source of sources.length > 0 ? sources : [written]) cpSync(source, folder, { recursive: true });
  cpSync(join(written, 'cutcheck'), join(folder, 'cutcheck'), { recursive: true });
  t.is(done(t, folder, 'gofmt', '-l', '.'), '');
  return folder;
}

function plant(t: ExecutionContext, file: string, right: string, wrong: string) {
  const parts = readFileSync(file, 'utf8').split(right);
  t.is(parts.length, 2, `${file}: expected "${right}" once`);
  writeFileSync(file, parts.join(wrong));
}

const judged = (folder: string, ...options: string[]) => safetyReport.parse(
  JSON.parse(run(folder, CUTCHECK, 'run', '--json', '--slow', '10', ...options, '--', './store').stdout));

function passes(t: ExecutionContext, folder: string, lacks: string[]) {
  const { verdict, headline, problem, failures, summary, properties, not_tested: gaps } = judged(folder);
  t.is(verdict, 'conformant', [headline, problem, ...failures.map(({ check, got }) => `${check}: ${got}`)].join('\n'));
  t.is(summary.deselected, 0);
  t.deepEqual(properties.filter((one) => one.verdict !== 'held'), []);
  t.deepEqual(gaps.slice(0, -1).map((gap) => gap.split(':')[0]), lacks);
}

const violated = (folder: string, id: string) => judged(folder, '--run', id).failures.map(({ property }) => property);

withGo(hasGo, 'go test passes the example with a subtest for each case, and fails it without its barrier', (t) => {
  const folder = project(t, 'example');
  done(t, folder, 'go', 'vet', './...');
  const output = done(t, folder, 'go', 'test', '-count=1', '-v', '.');
  const subtests = [...output.matchAll(/--- (PASS|SKIP): TestSafety\/(\S+)/g)];
  t.deepEqual(subtests.map(([, , name = '']) => `safety/${name}`).sort(), [...safetyCases().keys()].sort());
  for (const [, result, name = ''] of subtests) t.is(result, /timer|rotation/.test(name) ? 'SKIP' : 'PASS', name);
  t.regex(output, /conformant: go-example, profile safety, \d+ scenarios and \d+ schedules\n/);

  plant(t, join(folder, 'store.go'), 's.raft.Barrier(ctx)', 'ctx.Err()');
  const wrong = run(folder, 'go', 'test', '-count=1', '-v', '-run', 'TestSafety/leader/^(change|unapplied)$', '.');
  t.is(wrong.status, 1);
  t.deepEqual(wrong.stdout.match(/--- \w+: TestSafety\/\S+/g)?.sort(),
    ['--- FAIL: TestSafety/leader/unapplied', '--- PASS: TestSafety/leader/change']);
  t.regex(wrong.stdout, / 1\. [^]*Violated "no-plaintext"/);

  // A suite that cannot drive the store is a failure, although each subtest is skipped.
  plant(t, join(folder, 'store.go'), 'aes.NewCipher(node.MasterKey)', 'aes.NewCipher(nil)');
  const broken = run(folder, 'go', 'test', '-count=1', '.');
  t.is(broken.status, 1);
  t.regex(broken.stdout, /invalid key size 0/);
});

withGo(hasModules(ETCD), "the store on etcd's Raft passes, and halts if it keeps a cutover that was rolled back", (t) => {
  const folder = project(t, 'etcd', ETCD, join(root, 'test/adapters/go-kit/go-store-safety'));
  const build = () => done(t, folder, 'go', 'test', '-vet=off', '-c', '-o', 'store', '.');
  build();
  passes(t, folder, ['compaction and snapshot installs', 'key rotation', 'timers']);
  plant(t, join(folder, 'log.go'), 'if entry.Index <= l.cutover {', 'if false {');
  build();
  t.deepEqual(violated(folder, 'safety/appended/rollback'), ['no-halt']);
});

withGo(hasModules(HASHICORP), 'the store on hashicorp/raft passes on the library and under the suite', (t) => {
  const folder = project(t, 'hashicorp', HASHICORP);
  const build = () => done(t, folder, 'go', 'build', '-o', 'store', './adapter');
  t.regex(done(t, folder, 'go', 'test', '-vet=off', '-count=1', '-v', '.'), /--- PASS: TestCutoverOnTheRealLibrary/);
  build();
  passes(t, folder, ['timers']);
  // The library goes on after an error that the FSM returns.
  plant(t, join(folder, 'fsm.go'), 'panic(fmt.Errorf("entry %d: %w", entry.Index, err))', 'return err');
  build();
  t.deepEqual(violated(folder, 'safety/keys/bit-flip'), ['integrity']);
});
