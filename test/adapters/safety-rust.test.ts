/**
 * The Rust kit of the profile `safety`, in a project from `cutcheck init`. Without cargo the tests say so and are
 * skipped; with CUTCHECK_REQUIRE_RUST set they fail instead.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { safetyReport } from '../../conformance/runner/safety/report.js';
import { home, root, run } from './kits/tools.js';

const runs = run('cargo', ['--version']).status === 0 || (process.env['CUTCHECK_REQUIRE_RUST'] ?? '') !== '';
const withCargo = (title: string, work: (t: ExecutionContext) => void) =>
  runs ? test.serial(title, work) : test.serial.skip(`${title} (not run: no cargo on this machine)`, work);

const project = join(home, 'rust');
process.env['CARGO_TARGET_DIR'] = join(project, 'target');
const full = join(project, 'target/debug/full');

const cargo = (args: string[], CUTCHECK = join(root, 'node_modules/.bin/cutcheck')) => spawnSync(
  'cargo', [...args, '--locked'], { cwd: project, encoding: 'utf8', env: { ...process.env, CUTCHECK } });
const report = () => safetyReport.parse(JSON.parse(readFileSync(join(project, 'cutcheck-report/report.json'), 'utf8')));
const having = (is: string) => report().properties.filter(({ verdict }) => verdict === is).map((one) => one.property);

withCargo('cargo test passes in a new project, and every property is tested', (t) => {
  const init = run('cutcheck', ['init', 'rust', project, '--profile', 'safety']);
  t.is(init.status, 0, init.stderr);
  t.regex(readFileSync(join(project, '.gitignore'), 'utf8'), /^\/target\/$/m);
  const { status, stdout, stderr } = cargo(['test']);
  t.is(status, 0, `${stdout}${stderr}`);
  t.regex(stdout, /conformant: my-store, profile safety/);
  t.is(having('held').length, 6);
  const sources = readFileSync(join(project, 'Cargo.lock'), 'utf8').match(/^source = .*/gm);
  t.deepEqual([...new Set(sources)], ['source = "registry+https://github.com/rust-lang/crates.io-index"']);
});

withCargo('cargo test fails without the command cutcheck', (t) => {
  const { status, stdout } = cargo(['test'], join(home, 'missing'));
  t.is(status, 101);
  t.regex(stdout, /cannot start ".*missing" .* put the command cutcheck on the PATH/);
});

withCargo('a store that prints, runs threads and uses every optional part passes', (t) => {
  mkdirSync(join(project, 'src/bin'));
  copyFileSync(join(root, 'test/adapters/safety-rust/full.rs'), join(project, 'src/bin/full.rs'));
  const built = cargo(['build', '--bin', 'full']);
  t.is(built.status, 0, built.stderr);
  const cases = ['--run', 'safety/{cutover,leader,snapshot,rotation}/*', '--run', 'safety/random/seed-1?'];
  const { status, stdout, stderr } = run('cutcheck', ['run', ...cases, '--', full], project);
  t.is(status, 0, `${stdout}${stderr}`);
  t.true(report().summary.passed > 10);
  t.is(report().summary.unsupported, 0);
});

for (const [fault, property, says] of [
  ['write-panics', 'no-halt', /planted in a call/],
  ['thread-panics', 'no-halt', /planted in a thread/],
  ['no-idle', 'progress', /no answer/],
] as const) {
  withCargo(`the fault ${fault} violates ${property}`, (t) => {
    t.is(run('cutcheck', ['run', '--run', 'safety/random/seed-1', '--', full, fault], project).status, 1);
    t.deepEqual(having('violated'), [property]);
    t.regex(report().failures[0]?.got ?? '', says);
  });
}

withCargo('a bad request is a fault, and an operation of another profile is unsupported', (t) => {
  const input = [['open', { directory: home, kek: '00' }], ['close', {}], ['vec', {}]]
    .map(([op, args], id) => `${JSON.stringify({ id, op, node: 'n1', args })}\n`).join('');
  const { stdout } = spawnSync(full, { input, encoding: 'utf8' });
  t.deepEqual(stdout.trim().split('\n').map((line): unknown => JSON.parse(line)), [
    { id: 0, fault: { message: 'kek: expected 32 bytes in hex, got something else' } },
    { id: 1, fault: { message: 'node: expected one that is open, got "n1"' } },
    { id: 2, unsupported: { what: 'vec' } },
  ]);
});

withCargo('without its barrier, the example fails cargo test with "no plaintext"', (t) => {
  const edit = (file: string, from: string, to: string) =>
    writeFileSync(join(project, file), readFileSync(join(project, file), 'utf8').replace(from, to));
  edit('src/store.rs', 'self.raft.barrier().await?;', '');
  edit('tests/safety.rs', '&[]', '&["--run", "safety/leader/*"]');
  const { status, stdout, stderr } = cargo(['test', '--test', 'safety']);
  t.is(status, 101, stderr);
  t.regex(stdout, /Violated "no plaintext"/);
  t.deepEqual(having('violated'), ['no-plaintext']);
});
