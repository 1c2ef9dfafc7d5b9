/** A store that lets a request wait passes, and the wait hides none of its mistakes. */
import test from 'ava';
import type { Report } from '../../conformance/driver/report-schema.js';
import { failuresOf, judge, runCommand } from '../support/judge.js';
import { example, type Edit } from '../support/stores.js';
import {
  LEAVES_THE_CHAIN_TO_THE_KIT, MUTEX_AFTER_THE_GATE, MUTEX_BEFORE_THE_GATE, REFUSES_EARLY_APPENDS, waitingAtTheGate,
  WAITS_FOR_ITS_NO_OP, withReadIndex, wrappedIn,
} from './kits/example-variants.js';

const notRunIn = ({ not_run: notRun = [] }: Report): string[] => notRun.map(({ check }) => check);
/** Required or not. The example breaks some invariants anyway, since it has the flaws of the published design. */
const failedIn = ({ failures }: Report): string[] =>
  [...new Set(failures.map(({ check }) => check))].filter((check) => !check.startsWith('invariants/')).sort();

const MUTEXES = { after: MUTEX_AFTER_THE_GATE, before: wrappedIn(MUTEX_BEFORE_THE_GATE) };
const WITHOUT_OVERTAKING = [
  'barrier/drain-that-fails/*', 'intake/accept-and-append/*', 'intake/callers-above-the-cutover/*',
  'intake/own-entry-in-order/*', 'intake/what-callers-are-told/*', 'intake/halt/halted-*', 'snapshot/tail/*',
  'tables/waits/write-appended/forwarded-write/*',
];
const BY_THE_ID_ALONE: Edit = ['base/engine.js', 'entry.term !== this.leadership?.term', 'this.leadership === null'];

for (const [place, mutex] of Object.entries(MUTEXES)) {
  test.serial(`with a mutex ${place} the gate, the checks that need no overtaking run`, async (t) => {
    const report = await judge(example, [mutex], [...WITHOUT_OVERTAKING, 'intake/overtaking-write/first-in-the-log']);
    t.deepEqual(failuresOf(report), []);
    t.deepEqual(notRunIn(report), ['intake/overtaking-write/first-in-the-log']);
  });

  test.serial(`a mutex ${place} the gate does not hide a write that another term's entry resolves`, async (t) => {
    const report = await judge(example, [mutex, BY_THE_ID_ALONE], ['intake/own-entry*/*']);
    t.regex(failuresOf(report).join(), /own-entry-in-order\/not-by-the-id-alone/);
  });
}

for (const [where, variant] of Object.entries({ request: WAITS_FOR_ITS_NO_OP, append: REFUSES_EARLY_APPENDS })) {
  test.serial(`set-up steps retry after leader-not-ready at the ${where}`, async (t) => {
    const report =
      await judge(example, [wrappedIn(variant)], ['intake/own-entry*/*', 'leader/elected-without-keys/no-key-*']);
    t.deepEqual([...failuresOf(report), ...notRunIn(report)], []);
  });
}

test.serial('readIndex needs only the commit of the no-op, and so hides no entry of an earlier term', async (t) => {
  const report = await judge(example, [wrappedIn(withReadIndex('true')), BY_THE_ID_ALONE], ['intake/own-entry/*']);
  t.regex(failuresOf(report).join(), /not-by-the-id-alone/);
});

const AT_THE_GATE = ['gate/waiting-*/*'];
const WAKE_UPS = {
  'is woken': { afterCall: 'wake();' },
  'polls every three seconds': { onWait: "place.timeout(3000).addEventListener('abort', wake);" },
  'polls at each tick': { onTick: 'wake();' },
};

for (const [how, wakes] of Object.entries(WAKE_UPS)) {
  test.serial(`a caller that waits at the gate and ${how} passes`, async (t) => {
    const report = await judge(example, [wrappedIn(waitingAtTheGate(wakes))], AT_THE_GATE);
    t.deepEqual([...failedIn(report), ...notRunIn(report)], []);
  });
}

const IMPATIENT: Edit = ['cutcheck/pending-work.js', 'PATIENCE_MS = 5000', 'PATIENCE_MS = 100'];
const LOST_WAKE_UPS = {
  'waits for good': {},
  'only expires': { onWait: 'signal = AbortSignal.any([signal, place.timeout(5000)]);' },
};

for (const [how, wakes] of Object.entries(LOST_WAKE_UPS)) {
  test.serial(`a caller at the gate that ${how} fails`, async (t) => {
    const report = await judge(example, [wrappedIn(waitingAtTheGate(wakes)), IMPATIENT], AT_THE_GATE);
    // A call that never returns is a hang, which fails the run although its check is optional.
    const hang = how === 'waits for good' ? ['adapter/finishes-scenarios'] : [];
    t.deepEqual(failedIn(report), [
      ...hang, 'gate/waiting-call/returns', 'gate/waiting-for-a-cancelled-call/call-goes-on',
      'gate/waiting-for-a-cancelled-call/write-goes-on', 'gate/waiting-write/goes-on',
    ]);
  });
}

test.serial('the kit keeps the chain across an install, and so shows a write that is lost after it', async (t) => {
  const selection = ['snapshot/below-the-cutover/*', 'snapshot/tail/*', 'holes/h3/no-write-is-lost'];
  const withoutChain = wrappedIn(LEAVES_THE_CHAIN_TO_THE_KIT);
  const correct = await judge(example, [withoutChain], selection);
  t.deepEqual(failuresOf(correct), []);
  t.false(failedIn(correct).includes('holes/h3/no-write-is-lost'));
  const adoptsNoCutover: Edit = ['base/snapshots.js', 'header.cutover !== 0n', 'false'];
  const { stdout } = await runCommand(example, [withoutChain, adoptsNoCutover], ['holes/h3/*']);
  t.regex(stdout, /a\s+write\s+was\s+lost/);
});
