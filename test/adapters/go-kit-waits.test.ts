/** The Go kit waits for a store, reports its panics, and marks what it decides itself. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_STORE, withGo } from '../support/go-store.js';
import { goVariants } from '../support/go-variants.js';
import { judge } from '../support/judge.js';
import { goStore, home, type Edit } from '../support/stores.js';

const before = (step: string, code: string): Edit => ['6e2_barrier.go', step, `${code}\n${step}`];
const BLOCK = '// 1. Block users.';
const DRAIN = '// 2. Drain.';

const variant = goVariants();
const panicsAtBoth = variant(before(DRAIN, 'if n.inFlight() == 0 && ctx.Err() != nil { panic("both") }'));
const panics = variant(before(BLOCK, 'if l != nil { panic("boom") }'));
const pausesByContext = variant(before(BLOCK, 'reached = func(c context.Context, phase string) {'
  + ' if c == l.ctx { c = ctx }; n.unlocked(func() { cutcheck.Reached(c, phase) }) }'));

withGo('a cutover may wait for a key change, and a write may sleep', async (t) => {
  const edits: Edit[] = [
    before(BLOCK, 'if err := n.await(ctx, func() bool { return !n.hasUnapplied(isKeyChange) }); err != nil {'
      + ' return 0, err }'),
    ['../go-kit/leader.go', 'return l.store.Propose(', `if args.Source == "client-write" && usersGate(n) == "open" {
      time.Sleep(20 * time.Millisecond) }\nreturn l.store.Propose(`],
  ];
  const checks = ['barrier/stale-key/*', 'keys/rotation-before-the-cutover/*', 'barrier/six-steps/*', 'holes/h8/*'];
  const report = await judge(goStore, edits, checks, { profile: 'proposal' });
  t.is(report.verdict, 'conformant');
  t.true(report.kit?.checks.includes('holes/h8/no-replica-halts'), 'the kit has dropped the stale write');
});

withGo('a drain never finds its end and a cancellation ready at once', async (t) => {
  t.is((await panicsAtBoth(['admin/caller-goes/gone-while-held'])).verdict, 'conformant');
});

withGo('a wait that nothing explains is a fault, and no refusal', async (t) => {
  const edits: Edit[] = [
    before(BLOCK, 'n.unlocked(func() { <-ctx.Done() })'),
    ['../go-kit/settle.go', '5 * time.Second', 'time.Second'],
  ];
  const { failures } = await judge(goStore, edits, ['admin/caller-goes/gone-while-held']);
  t.regex(failures[0]?.got ?? '', /expected the cutover to go on.*deadlock/);
});

withGo('a failed write to the log has the outcome unknown', async (t) => {
  const save = 'if err := n.disk.save(logFile, log)';
  const failsSecondWrite: Edit = ['base_log.go', save, `if len(log.Entries) > 1 { return errStoreFailure }\n${save}`];
  const { failures } = await judge(goStore, [failsSecondWrite], ['barrier/six-steps/*']);
  t.regex(failures[0]?.got ?? '', /admit returned unknown/);
});

withGo('a panic in the cutover is a fault with its location', async (t) => {
  const { failures } = await panics(['barrier/six-steps/*'], { out: join(home, 'panic') });
  t.regex(failures[0]?.got ?? '', /panic: boom/);
  t.regex(readFileSync(join(home, 'panic/events.ndjson'), 'utf8'), /6e2_barrier\.go:\d+/);
  t.regex(readFileSync(join(home, 'panic/events.ndjson'), 'utf8'), /"panic":true/);
});

withGo('the barrier pauses through its context alone', async (t) => {
  t.is((await pausesByContext(['barrier/six-steps/*'])).verdict, 'conformant');
});

withGo('the unit tests of the kit pass', (t) => {
  const cwd = join(home, 'unit');
  cpSync(join(GO_STORE, '../go-kit'), cwd, { recursive: true });
  cpSync(join(packageRoot(), 'test/adapters/go-kit/unit'), cwd, { recursive: true });
  const { status, stdout, stderr } = spawnSync('go', ['test', '.'], { cwd, encoding: 'utf8' });
  t.is(status, 0, stdout + stderr);
});
