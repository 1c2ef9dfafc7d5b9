/** Halts, and callers after a step-down: a store may leave them to the Go kit, which hides no false answer. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { editFile } from '../support/example-project.js';
import { shell } from '../support/go-etcd-raft.js';
import { KEEPS_CALLERS_WAITING, LEAVES_HALTS_TO_THE_KIT, RELIES_ON_CANCELLATION } from '../support/go-kit-defaults.js';
import { before } from '../support/go-races.js';
import { goVariants } from '../support/go-variants.js';
import { emptyListOf, failuresOf, judge, runCommand } from '../support/judge.js';
import { goStore, home, program } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

const variant = goVariants([...LEAVES_HALTS_TO_THE_KIT, ...KEEPS_CALLERS_WAITING]);
const correct = variant(before('waiters.go', 'if w.isLost {', ''));
const reportsNoHalt = variant(before('main.go', 'if n.diskFailed {', 'n.diskFailed = false'));
const ignoresFailedWrite = variant(before('base_snapshot.go', 'if *err != nil {', '*err = nil'));
const answersByIndex = variant(before('waiters.go', 'if w.isLost {', 'w.isLost = false'));
const losesPayloads = variant(before('main.go', 's.InFlight =',
  'if n.leader == nil && len(n.waiters) > 0 { s.Chain = make([]byte, 32) }'));
const acknowledgesAtInstall = variant(before('waiters.go', 'return cutcheck.ErrUnknown',
  'if ctx.Err() == nil { return nil }'));

const FAILED_WRITES = ['tables/writes/{install,compaction}/{log,sidecar}-1/goes-on/*'];

withGo('a store may leave the refusals after a failed install or compaction to the kit', async (t) => {
  for (const store of [correct, reportsNoHalt]) {
    const report = await store(FAILED_WRITES);
    t.like(report, { verdict: 'conformant', failures: [] });
    t.true(report.kit?.checks.includes('tables/writes/install/log-1/goes-on/halts'), 'the report marks the check');
  }
});

withGo('such a store fails if it ignores the failed write', async (t) => {
  const failed = failuresOf(await ignoresFailedWrite(FAILED_WRITES)).join();
  t.regex(failed, /install\/log-1\/goes-on\/answered/);
  t.regex(failed, /compaction\/log-1\/goes-on\/answered/);
});

withGo('a store that decides halts fails if it goes on after a failed install', async (t) => {
  const report = await judge(goStore, [['main.go', 'if n.halted {', 'if false {']], FAILED_WRITES);
  t.regex(failuresOf(report).join(), /install\/log-1\/goes-on\/halts/);
});

const STEP_DOWNS = [
  'tables/last-entry/truncation-of-own-writes/*/election/*', 'intake/what-callers-are-told/*',
  'tables/pairs/write-appended/install{,-over}/*',
];

withGo('a deposed leader may keep its callers waiting', async (t) => {
  t.like(await correct(STEP_DOWNS), { verdict: 'conformant', failures: [] });
});

withGo('a kept caller does not make an unrelated failure new', async (t) => {
  const { baseline } = await losesPayloads(['intake/what-callers-are-told/*'], { baseline: emptyListOf('0.14.0') });
  const ofChain = baseline?.differing.filter(({ check }) => check === 'invariants/i13-no-sealed-bytes');
  t.deepEqual(ofChain?.map(({ since }) => since), [undefined]);
});

withGo('it fails if it acknowledges an overwritten write, which is new to a list of 0.14.0', async (t) => {
  const { failures, baseline } = await answersByIndex(STEP_DOWNS, { baseline: emptyListOf('0.14.0') });
  t.true(failures.some(({ expected }) => /which n1 acknowledged/.test(expected)));
  t.deepEqual([...new Set(baseline?.differing.map(({ since }) => since))], ['0.15.0']);
  t.is((await acknowledgesAtInstall(STEP_DOWNS)).verdict, 'nonconformant');
});

withGo("a store of 0.14.0 that relies on the kit's cancellation passes after init --update", async (t) => {
  const project = mkdtempSync(join(home, 'released-'));
  shell(t, project, `tar -xzf '${packageRoot()}/test/released/etcdkit-79508d9.tar.gz' --strip-components 1
    mv go-store/*.go . && mv go-kit cutcheck && sed -i 's,adapters/go-kit,adapters/cutcheck,' *.go`);
  for (const [file, text, replacement] of RELIES_ON_CANCELLATION) editFile(join(project, file), text, replacement);
  t.like(await cutcheck(['init', '--update'], { cwd: project }), { code: 0 });
  shell(t, project, 'go build -o adapter .');
  const { code, stdout } = await runCommand(program(join(project, 'adapter')), [], STEP_DOWNS);
  t.is(code, 0, stdout);
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested: .*answers after a step-down \(set KeepsCallers\)/);
});

withGo('with KeepsCallers, such a store leaves its callers unanswered, and fails', async (t) => {
  t.is((await judge(goStore, RELIES_ON_CANCELLATION, STEP_DOWNS)).verdict, 'nonconformant');
});
