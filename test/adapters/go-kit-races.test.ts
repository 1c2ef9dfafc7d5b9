/** The Go kit finds the races of a store, accuses no correct one, and has no data race of its own. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ExecutionContext } from 'ava';
import { type Report } from '../../conformance/index.js';
import { cutcheck } from '../support/command.js';
import { ACCEPT, before, CUTOVER, RACES, SLEEP, withWindow } from '../support/go-races.js';
import { withGo } from '../support/go-store.js';
import { judge, runCommand } from '../support/judge.js';
import { built, goStore, preemptibleGoStore, raceGoStore, type Edit } from '../support/stores.js';

const untilFailure = (edits: readonly Edit[], ...run: string[]): Promise<Report> =>
  judge(goStore, edits, run, { profile: 'proposal', failFast: true });

function conforms(t: ExecutionContext, { causes = [], verdict, not_run: notRun = [] }: Report): void {
  t.deepEqual(causes, []);
  t.is(verdict, 'conformant');
  t.deepEqual(notRun.filter(({ check }) => check.startsWith('race/')), []);
}

withGo('the barrier checks of the Go store pass under the race detector', async (t) => {
  const env = { GORACE: 'halt_on_error=1 atexit_sleep_ms=0' };
  const run = ['barrier/**', 'gate/**', 'race/**', 'admin/**'];
  conforms(t, await judge(raceGoStore, [], run, { env }));
});

for (const [race, edits] of Object.entries(RACES)) {
  withGo(`a store that ${race} fails`, async (t) => {
    const { causes } = await untilFailure(withWindow(SLEEP, edits), 'race/**');
    t.regex(causes?.[0]?.got ?? '', /is plaintext, after the cutover entry|both use the nonce/);
  });
}

withGo('a store that sleeps in place of a drain fails', async (t) => {
  const sleeps: Edit = ['6e2_barrier.go', 'return n.inFlight() == 0', 'n.window(); return true'];
  const { causes } = await untilFailure(withWindow('time.Sleep(time.Second)', [sleeps]), 'race/stalled-write/*');
  t.regex(causes?.[0]?.got ?? '', /is plaintext, after the cutover entry/);
});

const SUBMIT = 'var index uint64';

withGo('a store with a blocking gate and harmless delays passes', async (t) => {
  conforms(t, await untilFailure(withWindow(SLEEP, [
    before('6e2_intake.go', ACCEPT, 'n.window()\nn.await(ctx, func() bool { return n.gateOpen(sourceOf(caller)) })'),
    before('base_leader.go', SUBMIT, 'n.window()'),
    before('6e2_barrier.go', '// 5. Switch.', 'n.window()'),
    before('6e2_barrier.go', '// 6. Open.', 'n.window()'),
  ]), 'race/**'));
});

withGo('a second call that nobody wakes fails, whether it waits for ever or expires', async (t) => {
  const waits = 'if n.leader.blockedBy != nil { wait, stop := n.bounded(ctx, maxHold, errHoldExpired); defer stop();'
    + ' return 0, n.await(wait, func() bool { return false }) }';
  const edits = [before('6e1_enable.go', CUTOVER, waits)];
  const never = await judge(goStore, edits, ['race/two-calls/*'], { profile: 'proposal' });
  const expires = await judge(goStore, edits, ['race/two-calls/*']);
  t.regex(never.failures[0]?.got ?? '', /a cutover call never returns/);
  t.regex(expires.failures[0]?.got ?? '', /a cutover call returns only when it expires/);
});

withGo('a preemption finds a window without a delay, and its replay repeats that schedule', async (t) => {
  const edits = withWindow('', RACES['counts a write late']);
  const flags = ['--profile', 'proposal', '--out', 'split'];
  const { stdout: summary, folder } =
    await runCommand(preemptibleGoStore, edits, ['preempt/write-x-cutover/*'], ...flags);
  t.regex(summary, /\d\d forced schedules played, \d+ not reached/);

  const transcript = 'split/fail/preempt_write-x-cutover.ndjson';
  t.is(readFileSync(join(folder, transcript), 'utf8').match(/"op":"preempt","args"/g)?.length, 1);
  const { command } = built(preemptibleGoStore, edits);
  const { code, stdout } = await cutcheck(['replay', transcript, '--slow', '10', '--', ...command], { cwd: folder });
  t.is(code, 1);
  t.regex(stdout.replace(/\s+/g, ' '),
    /n\.mu\.Unlock at go-store\/base_node\.go:\d+ .*6e2_intake\.go:\d+.* Meanwhile a cutover call starts.* is plaintext/);
});

withGo('a run without the overlay names the option', async (t) => {
  const { stdout } = await runCommand(goStore, [], ['preempt/**', 'race/write-first-0/*']);
  t.regex(stdout, /Not tested: .*-overlay/s);
});

withGo('a panic in a racing write is named after its line', async (t) => {
  const panics = before('6e2_intake.go', ACCEPT, 'if n.wrap { panic("boom") }');
  const { causes } = await untilFailure([panics], 'race/write-first-0/*');
  t.regex(causes?.[0]?.name ?? '', /6e2_intake\.go:\d+/);
});

const DROPS = 'barrier/dropped-*/*';
const afterDrop = (code: string): Edit =>
  before('base_leader.go', 'p.index = index', `if errors.Is(err, cutcheck.ErrProposalDropped) { ${code} }`);

withGo('a store may hide the error of a dropped proposal, or propose again', async (t) => {
  conforms(t, await untilFailure([afterDrop('err = errors.New("busy")')], DROPS));
  conforms(t, await untilFailure(withWindow(SLEEP, [afterDrop('n.window(); return n.submit(ctx, p)')]), DROPS));
});

withGo('a store that keeps a dropped write counted, or its gate closed, fails', async (t) => {
  const { failures } = await judge(goStore, [
    afterDrop('if p.source == sourceUser { n.leader.pending[0] = p } else { n.leader.blockedBy = &cutoverCall{} }'),
  ], [DROPS]);
  t.deepEqual(new Set(failures.map((failure) => failure.case)),
    new Set(['barrier/dropped-cutover-entry', 'barrier/dropped-write']));
});
