/** The Go kit finds the races of a store, accuses no correct one, and has no data race of its own. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ExecutionContext } from 'ava';
import { type Report } from '../../conformance/index.js';
import { cutcheck } from '../support/command.js';
import { ACCEPT, before, CUTOVER, RACES, SLEEP, withWindow } from '../support/go-races.js';
import { withGo } from '../support/go-store.js';
import { goVariants, isInsertion } from '../support/go-variants.js';
import { judge, runCommand } from '../support/judge.js';
import { built, goStore, preemptibleGoStore, raceGoStore, type Edit } from '../support/stores.js';

const UNTIL_FAILURE = { profile: 'proposal', failFast: true } as const;
const variant = goVariants(withWindow(SLEEP, []));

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
  const shared = edits.every(isInsertion) ? variant(...edits) : undefined;
  withGo(`a store that ${race} fails`, async (t) => {
    const { causes } = await (shared?.(['race/**'], UNTIL_FAILURE)
      ?? judge(goStore, withWindow(SLEEP, edits), ['race/**'], UNTIL_FAILURE));
    t.regex(causes?.[0]?.got ?? '', /is plaintext, after the cutover entry|both use the nonce/);
  });
}

withGo('a store that sleeps in place of a drain fails', async (t) => {
  const sleeps: Edit = ['6e2_barrier.go', 'return n.inFlight() == 0', 'n.window(); return true'];
  const edits = withWindow('time.Sleep(time.Second)', [sleeps]);
  const { causes } = await judge(goStore, edits, ['race/stalled-write/*'], UNTIL_FAILURE);
  t.regex(causes?.[0]?.got ?? '', /is plaintext, after the cutover entry/);
});

const delayed = variant(
  before('6e2_intake.go', ACCEPT, 'n.window()\nn.await(ctx, func() bool { return n.gateOpen(sourceOf(caller)) })'),
  before('base_leader.go', 'var index uint64', 'n.window()'),
  before('6e2_barrier.go', '// 5. Switch.', 'n.window()'),
  before('6e2_barrier.go', '// 6. Open.', 'n.window()'),
);

withGo('a store with a blocking gate and harmless delays passes', async (t) => {
  conforms(t, await delayed(['race/**'], UNTIL_FAILURE));
});

const neverWoken = variant(before('6e1_enable.go', CUTOVER,
  'if n.leader.blockedBy != nil { wait, stop := n.bounded(ctx, maxHold, errHoldExpired); defer stop();'
    + ' return 0, n.await(wait, func() bool { return false }) }'));

withGo('a second call that nobody wakes fails, whether it waits for ever or expires', async (t) => {
  const never = await neverWoken(['race/two-calls/*'], { profile: 'proposal' });
  const expires = await neverWoken(['race/two-calls/*']);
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

const panicking = variant(before('6e2_intake.go', ACCEPT, 'if n.wrap { panic("boom") }'));

withGo('a panic in a racing write is named after its line', async (t) => {
  const { causes } = await panicking(['race/write-first-0/*'], UNTIL_FAILURE);
  t.regex(causes?.[0]?.name ?? '', /6e2_intake\.go:\d+/);
});

const DROPS = 'barrier/dropped-*/*';
const afterDrop = (code: string) =>
  variant(before('base_leader.go', 'p.index = index', `if errors.Is(err, cutcheck.ErrProposalDropped) { ${code} }`));
const CORRECT = [afterDrop('err = errors.New("busy")'), afterDrop('n.window(); return n.submit(ctx, p)')];
const forgetful =
  afterDrop('if p.source == sourceUser { n.leader.pending[0] = p } else { n.leader.blockedBy = &cutoverCall{} }');

withGo('a store may hide the error of a dropped proposal, or propose again', async (t) => {
  for (const correct of CORRECT) conforms(t, await correct([DROPS], UNTIL_FAILURE));
});

withGo('a store that keeps a dropped write counted, or its gate closed, fails', async (t) => {
  const { failures } = await forgetful([DROPS]);
  t.deepEqual(new Set(failures.map((failure) => failure.case)),
    new Set(['barrier/dropped-cutover-entry', 'barrier/dropped-write']));
});
