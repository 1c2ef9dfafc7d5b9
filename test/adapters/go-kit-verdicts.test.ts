/** The Go kit accuses no correct store of an unusual design, and hides no mistake of one. */
import { type Report } from '../../conformance/index.js';
import { NO_DECIDES, REPLAYS_IN_OPEN } from '../support/go-habits.js';
import { withGo } from '../support/go-store.js';
import { judge, runCommand } from '../support/judge.js';
import { goStore, preemptibleGoStore, raceGoStore, type Edit } from '../support/stores.js';

const failedChecks = ({ failures }: Report): string[] =>
  [...new Set(failures.filter(({ required }) => required).map(({ check }) => check))];

const REPLACED_WRITE = 'tables/pairs/write-appended/install-over/*';

withGo('without Decides, a write that an install replaces is unknown, unless the store acknowledges it', async (t) => {
  const correct = await judge(goStore, [NO_DECIDES], [REPLACED_WRITE, 'barrier/caller-goes-behind-the-append/*']);
  t.is(correct.verdict, 'conformant');

  const acknowledges: Edit = ['6e2_intake.go', 'return n.awaitResult(ctx, p)', '_ = n.awaitResult(ctx, p); return nil'];
  const { failures } = await judge(goStore, [NO_DECIDES, acknowledges], [REPLACED_WRITE]);
  t.true(failures.some(({ expected, required }) => required && /which n1 acknowledged/.test(expected)));
});

withGo('without Decides, a caller that hears nothing of a refused append fails', async (t) => {
  const waitsOn: Edit = ['base_leader.go', 'p.index = index', `if errors.Is(err, errLeaderNotReady) { return nil }
    p.index = index`];
  t.regex(failedChecks(await judge(goStore, [NO_DECIDES, waitsOn], ['append/**'])).join(), /invariants\/i20/);
  t.deepEqual(failedChecks(await judge(goStore, [NO_DECIDES], ['append/**'])), []);
});

const RESTARTS = ['entries/leases/*', 'replay/**', 'halt/**', 'compaction/**', 'tables/key-pairs/raft-down/raft-up/*'];

withGo('a store on disk may replay in Open, and the suite sees what that replay does', async (t) => {
  t.deepEqual(failedChecks(await judge(goStore, REPLAYS_IN_OPEN, RESTARTS)), []);

  const givesLeasesToNobody: Edit = ['replay.go', 'return n.Again(index, give)', 'return nil'];
  t.not(failedChecks(await judge(goStore, [...REPLAYS_IN_OPEN, givesLeasesToNobody], ['entries/leases/*'])).length, 0);
});

withGo('a leader may ask itself for its capabilities, as it asks any member', async (t) => {
  const asksItself: Edit[] = [['6e1_capability.go', '== n.id {\n\t\t\tcontinue', '== 0 {\ncontinue']];
  t.deepEqual(failedChecks(await judge(goStore, asksItself, ['admin/**', 'holes/h15/*'])), []);
});

const spinLock = (wait: string): Edit[] => [
  ['stats.go', null, `package main

    import ("runtime"; "sync/atomic")

    var _ = runtime.Gosched
    var isHeld atomic.Bool

    func countEvent() {
      for !isHeld.CompareAndSwap(false, true) { ${wait} }
      isHeld.Store(false)
    }`],
  ['6e2_intake.go', 'payload []byte) error {', 'payload []byte) error { countEvent();'],
  ['6e2_apply_hook.go', 'e := n.log.at(index)', 'countEvent(); e := n.log.at(index)'],
];

for (const [title, wait] of Object.entries({ 'that yields': 'runtime.Gosched()', 'that never yields': '' })) {
  withGo(`a spin lock ${title} passes with the default time limits`, async (t) => {
    const report = await judge(preemptibleGoStore, spinLock(wait), ['preempt/write-x-write/*'], { slow: 1 });
    t.like(report, { verdict: 'conformant', causes: [] });
  });
}

withGo('a data race fails the run with both lines, whatever the exit status', async (t) => {
  const racy: Edit[] = [
    ['racy.go', null, [
      'package main', 'import "time"', 'var shared int',
      'func write() { shared = 1 }',
      '//go:noinline', 'func read() int { return shared }',
      'func init() { go write(); time.Sleep(50 * time.Millisecond); println(read()) }',
    ].join('\n')],
  ];
  const env = { GORACE: 'exitcode=0 atexit_sleep_ms=0' };
  const { verdict, failures } = await judge(raceGoStore, racy, ['disk/log/*'], { env });
  t.is(verdict, 'nonconformant');
  t.regex(failures[0]?.got ?? '', /^data race between the read at \S*racy\.go:6 and the write at \S*racy\.go:4$/);
});

withGo('--figures says so if the adapter was built without the race detector', async (t) => {
  const [without, withDetector] = [
    await runCommand(goStore, [], ['disk/log/*'], '--figures'),
    await runCommand(raceGoStore, [], ['disk/log/*'], '--figures'),
  ];
  t.regex(without.stdout, /data races: not looked for\. Build with -race/);
  t.notRegex(withDetector.stdout, /data races/);
});
