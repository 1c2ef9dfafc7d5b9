/** The glue for openraft: its store gets the same verdict under the suite as on the real crate. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'ava';
import { z } from 'zod';
import { home, root, run } from './kits/tools.js';
import { binary, CRATES_IO, Project, withCargo } from './safety-rust/cargo.js';

const project = new Project('openraft');
const isSource = (path: string): boolean => basename(path) !== 'target';
const onRealCrate = (VARIANT: string) => project.cargo(['test'], { VARIANT });
const underSuite = (variant: string, cases: readonly string[]) =>
  project.suite(cases, ['env', `VARIANT=${variant}`, binary('adapter')]);

/** The variable VARIANT chooses among the edits, so that the store is compiled once. */
const EDITS = [
  ['src/state_machine.rs', 'let mut responses = Vec::new();',
    'let (mut responses, at_start) = (vec![], state.encrypted);'],
  ['src/state_machine.rs', 'let encrypted = state.encrypted;',
    'let encrypted = if crate::is("flag-once-per-batch") { at_start } else { state.encrypted };'],

  ['src/state_machine.rs', '    codec: Codec,', 'codec: Codec, began: Option<LogId<u64>>,'],
  ['src/state_machine.rs', 'StateMachine { codec,', 'StateMachine { began: None, codec,'],
  ['src/state_machine.rs', '  self.clone()', 'Self { began: self.state().last_applied, ..self.clone() }'],
  ['src/state_machine.rs', 'let last_log_id = state.last_applied;',
    'let last_log_id = if crate::is("early-log-id") { self.began } else { state.last_applied };'],

  ['src/state_machine.rs', 'match file.load()? {', 'match file.load()?.filter(|_| !crate::is("starts-empty")) {'],
  ['src/state_machine.rs', 'Ok(saved.map(', `let saved = saved.filter(|_| !crate::is("no-current-snapshot"))
    .map(|(meta, data)| (meta, if crate::is("sends-no-values") { b"\\x01{}".to_vec() } else { data }));
    Ok(saved.map(`],
  ['src/state_machine.rs', 'Ok(Snapshot { meta, snapshot:',
    'let data = if crate::is("builder-returns-no-bytes") { vec![] } else { data }; Ok(Snapshot { meta, snapshot:'],

  ['src/adapter.rs', 'async fn barrier(&self) -> Result<()> {', `async fn barrier(&self) -> Result<()> {
    let leads = self.0.metrics().borrow().state.is_leader();
    if !leads && openraft_store::is("barrier-only-if-metrics-lead") { return Ok(()) }
    if !leads && openraft_store::is("write-only-if-metrics-lead") { return Err("not the leader".into()) }`],
  ['src/adapter.rs', 'const SYNCS: bool = true;', `const SYNCS: bool = true;
    const DIGESTS: bool = true;
    async fn digest(&self) -> Result<Option<String>> { Ok(Some("key 1".into())) }`],
] as const;

withCargo('the store passes on the real crate', (t) => {
  cpSync(join(root, 'conformance/adapters/safety/openraft'), project.folder, { recursive: true, filter: isSource });
  t.is(run('cutcheck', ['init', 'rust', 'kit', '--profile', 'safety']).status, 0);
  renameSync(join(home, 'kit/cutcheck'), join(project.folder, 'cutcheck'));
  t.deepEqual(project.sources(), [CRATES_IO]);
  for (const [file, from, to] of EDITS) project.edit(file, from, to);
  appendFileSync(join(project.folder, 'src/lib.rs'),
    'pub fn is(variant: &str) -> bool { std::env::var("VARIANT").as_deref() == Ok(variant) }');

  const { status, stdout, stderr } = onRealCrate('');
  t.is(status, 0, `${stdout}${stderr}`);
  t.regex(stdout, /2 passed/);
  t.notRegex(stderr, /warning/);
});

withCargo('the store passes under the suite', (t) => {
  const cases = ['{batch,late-snapshot,late-leadership,leader,keys,snapshot}/*', 'random/seed-[1-5]'];
  const { status, stdout, stderr } = underSuite('', cases);
  t.is(status, 0, `${stdout}${stderr}`);
  t.is(project.having('held').length, 6);
});

withCargo('the glue passes a digest through', (t) => {
  const requests = [{ op: 'hello' }, { op: 'open', args: { directory: home, kek: '00'.repeat(32) } }, { op: 'digest' }];
  const input = requests.map((request, id) => `${JSON.stringify({ id, node: 'n1', args: {}, ...request })}\n`).join('');
  const { stdout } = spawnSync(binary('adapter'), { input, encoding: 'utf8' });
  t.regex(stdout, /"digests":true[^]*"digest":"key 1"/);
});

withCargo('a state machine that reads its flag once per batch halts on the real crate and under the suite', (t) => {
  const halt = /an encrypted entry precedes the cutover/;
  const real = onRealCrate('flag-once-per-batch');
  t.is(real.status, 101);
  t.regex(real.stdout, /node 3 has halted/);
  t.regex(real.stdout, halt);
  t.is(underSuite('flag-once-per-batch', ['batch/across-the-cutover']).status, 1);
  t.deepEqual(project.having('violated'), ['no-halt']);
  t.regex(project.report().failures[0]?.got ?? '', halt);
});

withCargo('a snapshot builder that takes its log id before its values fails under the suite', (t) => {
  t.is(underSuite('early-log-id', ['late-snapshot/across-the-cutover']).status, 1);
  t.deepEqual(project.having('violated'), ['no-divergence']);
});

withCargo('a state machine that starts empty loses a write on the real crate, and fails under the suite', (t) => {
  const real = onRealCrate('starts-empty');
  t.is(real.status, 101);
  t.regex(real.stdout, /compacted on node 1\s+left: None/);
  t.is(underSuite('starts-empty', ['snapshot/own']).status, 1);
  t.regex(project.report().failures[0]?.got ?? '', /halts at its start: applied_state: expected index \d+ or later/);
});

withCargo('followers get the bytes of get_current_snapshot, on the real crate and under the suite', (t) => {
  for (const [variant, isCorrect] of [
    ['builder-returns-no-bytes', true], ['sends-no-values', false], ['no-current-snapshot', false],
  ] as const) {
    t.is(onRealCrate(variant).status, isCorrect ? 0 : 101, variant);
    t.is(underSuite(variant, ['snapshot/across-the-cutover']).status, isCorrect ? 0 : 1, variant);
  }
  t.regex(project.report().failures[0]?.got ?? '', /get_current_snapshot: expected a snapshot at index \d+ .*got none/);
});

withCargo('the metrics report the leadership, but late', (t) => {
  t.is(underSuite('write-only-if-metrics-lead', ['late-leadership/*']).status, 0);
  t.is(underSuite('barrier-only-if-metrics-lead', ['late-leadership/unapplied']).status, 1);
  t.deepEqual(project.having('violated'), ['no-plaintext']);
});

test('the npm package has the glue and its lock file, and nothing that a build or a run has left', (t) => {
  const [copy, folder] = [join(home, 'package'), 'conformance/adapters/safety'];
  cpSync(join(root, folder), join(copy, folder), { recursive: true, filter: isSource });
  const manifest: unknown = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { files } = z.object({ files: z.array(z.string()) }).parse(manifest);
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ name: 'copy', version: '1.0.0', files }));
  for (const output of ['target', 'cutcheck-report']) {
    mkdirSync(join(copy, folder, 'openraft', output), { recursive: true });
    writeFileSync(join(copy, folder, 'openraft', output, 'output'), '');
  }
  const { stdout } = run('npm', ['pack', '--dry-run', '--json'], copy);
  for (const file of ['Cargo.lock', 'glue/Cargo.toml', 'glue/src/node.rs']) {
    t.true(stdout.includes(`/openraft/${file}"`), file);
  }
  t.notRegex(stdout, /\/output"/);
});
