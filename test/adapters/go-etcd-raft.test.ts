/** The stand-in for etcd's `RawNode`, its example, and the guide's section on both. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { MAIN } from '../support/command.js';
import { copyExample, ETCD_RAFT, shell, withEtcdRaft } from '../support/go-etcd-raft.js';
import type { Edit } from '../support/go-store-build.js';
import { blocksOf } from '../support/page-blocks.js';
import { terminal } from '../support/terminal.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-etcd-raft-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const env = terminal(join(home, 'npm'));

const SELECTION = ['append/**', 'holes/h2*/*', 'barrier/dropped*/*'];
const RACES = ['preempt/write-x-cutover/*', 'preempt/pairs/cutover/cancel/plaintext/stepwise/*'];

/** Returns the ids of the checks that the example in this copy fails. */
function failuresOf(t: ExecutionContext, clone: string, patterns: readonly string[]): string[] {
  const selection = patterns.flatMap((pattern) => ['--run', pattern]);
  const args = [MAIN, 'run', '--seed', '01', '--slow', '10', ...selection, '--', join(clone, ETCD_RAFT, 'adapter')];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: clone, encoding: 'utf8' });
  const report = reportSchema.parse(JSON.parse(readFileSync(join(clone, 'cutcheck-report/report.json'), 'utf8')));
  const failed = (report.causes ?? []).flatMap(({ checks }) => checks);
  t.is(status, failed.length === 0 ? 0 : 1, stdout + stderr);
  return failed;
}

/** Builds the example without its Go tests, which an edit may break. */
function built(t: ExecutionContext, edits: readonly Edit[]): string {
  const clone = copyExample(home, edits);
  shell(t, clone, `sh ${ETCD_RAFT}/example.sh -run none`);
  return clone;
}

withEtcdRaft('the package passes its tests and go vet, on raft v3.7 and v3.6', (t) => {
  const commands = blocksOf(`${ETCD_RAFT}/README.md`).at(-1)?.text ?? '';
  const folder = join(root, ETCD_RAFT);
  t.is(shell(t, folder, commands).match(/^ok /gm)?.length, 2);
  shell(t, folder, commands.replaceAll('go test', 'go vet'));
  t.is(shell(t, folder, 'gofmt -l .'), '');
});

withEtcdRaft('the example shows H2 and both traps on real RawNodes, and passes go vet and a selection', (t) => {
  const clone = copyExample(home);
  const printed = shell(t, clone, `sh ${ETCD_RAFT}/example.sh`);
  const passed = [...printed.matchAll(/^--- PASS: (\w+)/gm)].map(([, name]) => name);
  t.deepEqual(passed, ['TestH2', 'TestUnstableCutoverEntry', 'TestForwardedProposal']);
  shell(t, join(clone, ETCD_RAFT), 'go vet ./...');
  t.deepEqual(failuresOf(t, clone, [...SELECTION, 'snapshot/**', 'halt/again-after-restart/*', ...RACES]), []);
});

const PLAINTEXT_AFTER_THE_CUTOVER = 'append/form-not-due/plain-is-refused';
const NO_RULE_IN_THE_LOOP: Edit = ['loop.go', 'err := l.rule(e)', 'err := error(nil)'];
const EARLY_RULE: Edit = ['early_rule.go', null, `package main
import cutcheck "cutcheck/adapters/go-kit"
func (l *loop) earlyRule(data []byte) error {
	last, term := l.storage.view().lastIndex(), l.raft.BasicStatus().GetTerm()
	return l.rule(entry{Index: cutcheck.U64(last + 1), Term: cutcheck.U64(term), Type: "normal", Data: data})
}`];

withEtcdRaft('with the rule only in the adapter\'s MayAppend, the example fails', (t) => {
  const failed = failuresOf(t, built(t, [NO_RULE_IN_THE_LOOP]), SELECTION);
  t.true(failed.includes(PLAINTEXT_AFTER_THE_CUTOVER), failed.join());
});

withEtcdRaft('with the rule only at acceptance, the example fails', (t) => {
  const hold = '_, err = h.kit.Hold';
  const rule = 'if err := h.loop.earlyRule(data); err != nil { return 0, 0, err }';
  const atAcceptance: Edit = ['adapter.go', hold, `${rule}; ${hold}`];
  const failed = failuresOf(t, built(t, [NO_RULE_IN_THE_LOOP, EARLY_RULE, atAcceptance]), SELECTION);
  t.true(failed.includes(PLAINTEXT_AFTER_THE_CUTOVER), failed.join());
});

const GUIDE = blocksOf('docs/adapter-guide.md')
  .filter(({ before }) => before.match(/^## .*/gm)?.at(-1) === '## Keep your loop on etcd\'s raft');
const guideBlocks = (kind: string): string =>
  GUIDE.filter((block) => block.kind === kind).map(({ text }) => text).join('');

function newProject(t: ExecutionContext): string {
  const folder = mkdtempSync(join(home, 'project-'));
  shell(t, folder, 'cutcheck init go adapter', env);
  return join(folder, 'adapter');
}

withEtcdRaft('the guide\'s commands and code connect a loop in a new project', (t) => {
  const project = newProject(t);
  shell(t, project, guideBlocks('sh'), env);
  cpSync(join(root, 'test/adapters/go-etcd-raft/db.go'), join(project, 'db.go'));
  const imports = 'import ("context"; "example.com/adapter/cutcheck"; "example.com/adapter/etcdkit")';
  writeFileSync(join(project, 'store.go'), `package main\n${imports}\n${guideBlocks('go')}`);
  const run = 'go build -o adapter . && cutcheck run --slow 10 --run "disk/log/*" -- ./adapter';
  t.regex(shell(t, project, run, env), /^conformant/m);
});

withEtcdRaft('add.sh follows the version of raft, and refuses where the copy would not work', (t) => {
  const project = newProject(t);
  const script = join(root, ETCD_RAFT, 'add.sh');
  const refusal = (cwd: string): string => {
    const { status, stderr } = spawnSync('sh', [script], { cwd, env, encoding: 'utf8' });
    t.is(status, 1);
    return stderr;
  };
  t.regex(refusal(home), /expected the Go kit in \.\/cutcheck/);
  t.regex(refusal(project), /at v3\.6 or v3\.7 in go\.mod, got none/);
  for (const version of ['v3.6.0', 'v3.7.0']) {
    shell(t, project, `go get go.etcd.io/raft/v3@${version}; sh '${script}'; go build ./etcdkit`, env);
  }

  rmSync(join(project, 'etcdkit/hold.go'));
  t.regex(refusal(project), /is no copy of this package/);
  const kit = join(project, 'cutcheck/raft.go');
  writeFileSync(kit, readFileSync(kit, 'utf8').replaceAll('ProposeWith', 'absent'));
  t.regex(refusal(project), /kit of 0\.13\.0 or later/);
});
