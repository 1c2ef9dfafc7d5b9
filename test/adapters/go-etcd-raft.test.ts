/** The stand-in for etcd's `RawNode`, its example, and the guide's section on both. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { DROPS_LOG_AT_SNAPSHOT, LOOP_BUGS, STORAGE_BUGS } from '../support/go-etcd-raft-bugs.js';
import { copyExample, ETCD_RAFT, shell, withEtcdRaft } from '../support/go-etcd-raft.js';
import { failuresOf, judge, runCommand, type JudgeOptions } from '../support/judge.js';
import { blocksOf } from '../support/page-blocks.js';
import { home, program, type Edit } from '../support/stores.js';
import { terminal } from '../support/terminal.js';

const root = packageRoot();
const env = terminal(join(home, 'npm'));

const SELECTION = ['append/**', 'holes/h2*/*', 'barrier/dropped*/*'];
const RACES = ['preempt/write-x-cutover/*', 'preempt/pairs/cutover/cancel/plaintext/stepwise/*'];

const judgeExample = (clone: string, patterns: readonly string[], options?: JudgeOptions) =>
  judge(program(join(clone, ETCD_RAFT, 'adapter')), [], patterns, options);

/** The report on the example with these edits. They may break its Go tests, so none of those runs. */
function judgeEdited(t: ExecutionContext, edits: readonly Edit[], patterns: readonly string[], options?: JudgeOptions) {
  const clone = copyExample(home, edits);
  shell(t, clone, `sh ${ETCD_RAFT}/example.sh -run none`);
  return judgeExample(clone, patterns, options);
}

withEtcdRaft('the package passes its tests and go vet, on raft v3.7 and v3.6', (t) => {
  const commands = blocksOf(`${ETCD_RAFT}/README.md`).at(-1)?.text ?? '';
  const folder = join(root, ETCD_RAFT);
  t.is(shell(t, folder, commands).match(/^ok /gm)?.length, 2);
  shell(t, folder, commands.replaceAll('go test', 'go vet'));
  t.is(shell(t, folder, 'gofmt -l .'), '');
});

withEtcdRaft('the example shows H2 and both traps on real RawNodes, and passes go vet and a selection', async (t) => {
  const clone = copyExample(home);
  const printed = shell(t, clone, `sh ${ETCD_RAFT}/example.sh`);
  const passed = [...printed.matchAll(/^--- PASS: (\w+)/gm)].map(([, name]) => name);
  t.deepEqual(passed, [
    'TestH2', 'TestUnstableCutoverEntry', 'TestForwardedProposal', 'TestLaggingFollower', 'TestHaltInABatch',
    'TestResyncAfterACommit',
    'TestVoteSurvivesRestart', 'TestTermSurvivesCompaction', 'TestMembershipEntrySurvivesRestart',
  ]);
  shell(t, join(clone, ETCD_RAFT), 'go vet ./...');
  const halts = ['halt/again-after-restart/*', 'tables/writes/raised-epoch/**'];
  const admin = ['holes/h9/*', 'admin/members-that-join/*', 'admin/*-after-each-append/*'];
  const report = await judgeExample(clone, [...SELECTION, 'snapshot/**', ...halts, ...admin, ...RACES]);
  t.deepEqual(failuresOf(report), []);
  t.is(report.verdict, 'conformant');
  t.true((report.schedules?.played ?? 0) > 20);
});

const PLAINTEXT_AFTER_THE_CUTOVER = 'append/form-not-due/plain-is-refused';
const NO_RULE_IN_THE_LOOP: Edit = ['loop.go', 'err := l.rule(e)', 'err := error(nil)'];
const EARLY_RULE: Edit = ['early_rule.go', null, `package main
import cutcheck "cutcheck/adapters/go-kit"
func (l *loop) earlyRule(data []byte) error {
	last, term := l.storage.view().lastIndex(), l.raft.BasicStatus().GetTerm()
	return l.rule(entry{Index: cutcheck.U64(last + 1), Term: cutcheck.U64(term), Type: "normal", Data: data})
}`];

withEtcdRaft('with the rule only in the adapter\'s MayAppend, the example fails', async (t) => {
  const { failures } = await judgeEdited(t, [NO_RULE_IN_THE_LOOP], SELECTION);
  t.true(failures.some(({ check }) => check === PLAINTEXT_AFTER_THE_CUTOVER));
});

withEtcdRaft('with the rule only at acceptance, the example fails', async (t) => {
  const hold = '_, err = h.kit.Hold';
  const rule = 'if err := h.loop.earlyRule(data); err != nil { return 0, 0, err }';
  const atAcceptance: Edit = ['adapter.go', hold, `${rule}; ${hold}`];
  const { failures } = await judgeEdited(t, [NO_RULE_IN_THE_LOOP, EARLY_RULE, atAcceptance], SELECTION);
  t.true(failures.some(({ check }) => check === PLAINTEXT_AFTER_THE_CUTOVER));
});

withEtcdRaft('with the rule in the function of Hold, the example passes wrongly, as the guide warns', async (t) => {
  const send = 'index, term, err = h.loop.Propose';
  const inHold: Edit = ['adapter.go', send, `if err := h.loop.earlyRule(data); err != nil { return err }; ${send}`];
  t.is((await judgeEdited(t, [NO_RULE_IN_THE_LOOP, EARLY_RULE, inHold], SELECTION)).verdict, 'conformant');
});

withEtcdRaft('a loop that ignores a dropped proposal fails', async (t) => {
  const ignoresDrop: Edit = ['loop.go', 'return e, l.raft.Propose(data)', '_ = l.raft.Propose(data); return e, nil'];
  const { failures } = await judgeEdited(t, [ignoresDrop], ['barrier/dropped*/*']);
  t.true(failures.some(({ check, required }) => required && check.startsWith('barrier/dropped')));
});

/** A buffered proposal channel, and a caller that leaves with this error while its proposal may be in it. */
const buffered = (error: string): Edit[] => [
  ['loop.go', 'events: make(chan func() error)', 'events: make(chan func() error, 16)'],
  ['loop.go', 'err = <-answer', `select { case err = <-answer: case <-ctx.Done(): return 0, 0, ${error} }`],
  ['../../go-store/base_leader.go', 'err != nil && ctx.Err() != nil',
    'err != nil && ctx.Err() != nil && !errors.Is(err, cutcheck.ErrUnknown)'],
];

withEtcdRaft('with a buffered channel, a caller that leaves must hear that the outcome is unknown', async (t) => {
  const race = ['preempt/pairs/write/cancel/plaintext/stepwise/*'];
  const judged = (error: string) => judgeEdited(t, buffered(error), race, { cells: 'all' });
  t.is((await judged('because(cutcheck.ErrUnknown, ctx.Err())')).verdict, 'conformant');
  t.regex(failuresOf(await judged('ctx.Err()')).join(), /was refused, but entry \d+ holds it/);
});

withEtcdRaft('the suite finds three bugs in the handling of a Ready, and a plain test finds the fourth', async (t) => {
  const clone = copyExample(home, LOOP_BUGS);
  shell(t, clone, `sh ${ETCD_RAFT}/example.sh -run Lagging`);
  const selection = ['halt/again-after-restart/*', 'dispatch/around-the-cutover/*'];
  const judged = (BUG: string) => judgeExample(clone, selection, { env: { BUG } });
  t.is((await judged('')).verdict, 'conformant');
  t.is((await judged('stale-cutover')).verdict, 'nonconformant');
  t.like((await judged('late-halt')).causes, [{ got: 'n1 goes past entry 4, and halts only at entry 5' }]);
  t.regex(failuresOf(await judged('in-place')).join(), /the loop has changed entry \d+ in raft.Storage/);
  t.regex(shell(t, join(clone, ETCD_RAFT), '! BUG=apply-first go test -count 1 -run Lagging ./example'), /^panic: /m);
});

withEtcdRaft('a loop may drop its whole log at a snapshot, and fails if it keeps a conflicting tail', async (t) => {
  const clone = copyExample(home, DROPS_LOG_AT_SNAPSHOT);
  shell(t, clone, `sh ${ETCD_RAFT}/example.sh -run none`);
  const judged = (BUG: string) => judgeExample(clone, ['snapshot/tail/*', 'holes/h3/*'], { env: { BUG } });
  t.like(await judged(''), { verdict: 'conformant', failures: [] });
  t.regex(failuresOf(await judged('keeps-tail')).join(), /snapshot\/tail\/tail-goes/);
});

withEtcdRaft('a plain test finds each of three bugs in the storage', (t) => {
  const clone = copyExample(home, STORAGE_BUGS);
  const failedTests = (bug: string) => shell(t, clone, `! BUG=${bug} sh ${ETCD_RAFT}/example.sh -count 1 -run Survives`)
    .match(/(?<=^--- FAIL: )\w+/gm);
  t.deepEqual(failedTests('no-hard-state'), ['TestVoteSurvivesRestart']);
  t.deepEqual(failedTests('term-zero'), ['TestTermSurvivesCompaction']);
  t.deepEqual(failedTests('empty-membership'), ['TestMembershipEntrySurvivesRestart']);
});

withEtcdRaft('a loop that ends at a failed write of an install leaves the refusals to the kit', async (t) => {
  const votesInLog: Edit = ['../../go-store/main.go', '{logFile: "log",', '{logFile: "log", voteFile: "log",'];
  const report = await judgeEdited(t, [votesInLog], ['tables/writes/install/log-1/goes-on/*']);
  t.like(report, { verdict: 'conformant', failures: [] });
});

/** Requires that a released example passes on its own kit and on this one. Returns the output of the second run. */
async function passesOnBothKits(t: ExecutionContext, release: string): Promise<string> {
  const folder = mkdtempSync(join(home, 'released-'));
  shell(t, folder, `tar -xzf '${root}/test/released/etcdkit-${release}.tar.gz' --strip-components 1`);
  const selection = [
    'append/**', 'halt/again-after-restart/*', 'gate/transfer/*', 'compaction/at-once/*', 'snapshot/tail/*', ...RACES,
  ];
  const run = async (): Promise<string> => {
    shell(t, folder, 'sh go-etcd-raft/example.sh -run none');
    const { code, stdout } = await runCommand(program(join(folder, 'go-etcd-raft/adapter')), [], selection);
    t.is(code, 0, stdout);
    return stdout.replace(/\s+/g, ' ');
  };
  await run();
  for (const kit of ['go-kit', 'go-etcd-raft/etcdkit']) {
    rmSync(join(folder, kit), { recursive: true });
    cpSync(join(root, 'conformance/adapters', kit), join(folder, kit), { recursive: true });
  }
  return run();
}

withEtcdRaft('the example of 0.13.0 passes on its own kit and on this one, which names what it misses', async (t) => {
  t.regex(await passesOnBothKits(t, 'ef697f3'), /Not tested: .*batches of committed entries.*\(set Loop\.Batches\)/);
});

for (const [version, release] of Object.entries({ '0.14.0': '79508d9', '0.15.0': '8398840', '0.16.0': '701d135' })) {
  withEtcdRaft(`the example of ${version} passes on its own kit and on this one`, async (t) => {
    t.notRegex(await passesOnBothKits(t, release), /set Loop\.Batches/);
  });
}

const GUIDE = blocksOf(`${ETCD_RAFT}/README.md`)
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
  const printed = shell(t, project, run, env);
  t.regex(printed, /^conformant/m);
  t.notRegex(printed, /Loop\.Batches/);
  t.regex(printed.replace(/\s+/g, ' '), /Not tested: .*what raft\.Storage recovers/);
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
  rmSync(join(project, 'cutcheck/batch.go'));
  t.regex(refusal(project), /kit of 0\.14\.0 or later/);
});
