/** What an adapter says of itself earns it no allowance, and the allowances of crash runs hide no fault. */
import test from 'ava';
import { baseCommand, servedInProcess } from '../../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../../conformance/driver/process/in-process.js';
import { Able } from '../../../conformance/runner/explore/able.js';
import { Player } from '../../../conformance/runner/explore/player.js';
import type { RunOptions } from '../../../conformance/runner/run.js';
import { allCells, idOf } from '../../../conformance/suite/tables/cells.js';
import { runReference } from '../../support/reference-run.js';
import { both, filtered, type Fault, type Fields } from '../../support/reply-filter.js';
import { suiteOf } from '../../tools/tables/find-flaws.js';

const PROPOSAL = ['--composition', 'proposal'];

const declaring = (fields: (hello: Fields) => Fields): Fault => ({ op }, ok) => {
  if (op === 'hello') Object.assign(ok, fields(ok));
};

async function play(flags: readonly string[], fault: Fault, options: Partial<RunOptions>) {
  const { report, events } = await runReference(flags, { start: filtered(fault), jobs: 1, ...options });
  const failed = report.failures.filter(({ required }) => required).map(({ check }) => check);
  return { report, events, failed: [...new Set(failed)], excuses: report.excused?.map(({ excuse }) => excuse) ?? [] };
}

test.serial('the profile that hello claims changes no request and no verdict', async (t) => {
  const library = suiteOf(allCells().filter((cell) => idOf(cell) === 'tables/pairs/tail/overwrite'));
  for (const profile of ['proposal', 'repaired'] as const) {
    const plays = [];
    for (const claimed of ['proposal', 'repaired']) {
      const ops: string[] = [];
      const noting: Fault = ({ op }) => void ops.push(op.replace(/^no-such.*/, ''));
      const fault = both(declaring(() => ({ profile: claimed })), noting);
      const { report } = await play(PROPOSAL, fault, { library, profile });
      plays.push({ ops, failures: report.failures });
    }
    t.deepEqual(plays[0], plays[1], profile);
  }
});

/** An adapter in Go without a kit, which throws when it replays after a restart and a compaction. */
function goAdapter(unopened: string, isRacing = false): Fault {
  const hello = declaring(({ caps }) => ({
    implementation: { name: 'own', language: 'Go' },
    caps: (caps as string[]).filter((name) => isRacing || name !== 'race'),
  }));
  return both(hello, ({ op }, _, earlier) => {
    const ops = earlier.map((one) => one.op);
    if (op === 'state' && !ops.includes('open')) return { fault: { message: unopened } };
    const isReplay = ops.lastIndexOf('compact') > ops.lastIndexOf('open')
      && ops.filter((one) => one === 'open').length > 1;
    return op === 'apply' && isReplay ? { fault: { message: 'no such entry' } } : undefined;
  });
}

const OLD_KIT = 'state: the node n1 is not open (if this is a refusal of the store, add the error to Reasons)';
const compaction = { run: ['compaction/at-once/*', 'cutover/first-wins/*'] };

test.serial('only a recognised Go kit is excused for its fault, and the probe is no error', async (t) => {
  const recognised = await play([], goAdapter(OLD_KIT), compaction);
  t.like(recognised, { failed: [], excuses: ['old-kit'] });
  t.regex(recognised.report.notes.join(), /the Go kit of 0\.6\.0/);
  for (const adapter of [goAdapter('the node n1 is not open'), goAdapter(OLD_KIT, true)]) {
    const { report, excuses } = await play([], adapter, compaction);
    t.deepEqual([report.verdict, excuses], ['nonconformant', []]);
    t.notRegex(report.notes.join(), /Go kit/);
  }
});

test.serial('the fault of an old kit excuses no second exception in its scenario', async (t) => {
  // No check judges `bye`, so only the rule on errors can fail this run.
  const atBye: Fault = ({ op }) => op === 'bye' ? { fault: { message: 'no such entry' } } : undefined;
  const options = { run: ['compaction/at-once/*'], profile: 'proposal' } as const;
  const { failed, excuses } = await play([], both(goAdapter(OLD_KIT), atBye), options);
  t.deepEqual([failed, excuses], [['adapter/finishes-scenarios'], ['old-kit']]);
});

test.serial('after a snapshot install, proposal excuses only the refused start of H13a', async (t) => {
  const crash = { run: ['snapshot/dies-on-the-way/**'], crash: 'fsm.batch-written' };
  const check = 'crashes/before-or-after';
  const published = await play(PROPOSAL, () => undefined, { ...crash, profile: 'proposal' });
  t.like(published, { failed: [], report: { verdict: 'conformant' } });
  t.true(published.report.excused?.some((one) => one.check === check && one.excuse === 'profile'));
  t.true((await play(PROPOSAL, () => undefined, crash)).failed.includes(check));

  const refusing = (reason: string, after: string): Fault => ({ op }, _, earlier) =>
    op === 'open' && earlier.some((one) => one.op === after) ? { refused: { reasons: [reason] } } : undefined;
  for (const fault of [refusing('log-unreadable', 'snapshot.install'), refusing('log-range', 'apply')]) {
    t.true((await play(PROPOSAL, fault, { ...crash, profile: 'proposal' })).failed.includes(check));
  }
});

test.serial('a halt counts in a play whose second crash did not come', async (t) => {
  const crash = { run: ['cutover/first-wins/**'], crash: 'fsm.batch-written' };
  const isTwice = (earlier: readonly { op: string }[]) => earlier.filter(({ op }) => op === 'crash.arm').length === 2;
  // The node halts in the step that it repeats, and so does not reach the point that was armed again.
  const halts: Fault = ({ op }, _, earlier) => {
    if (isTwice(earlier) && op === 'apply') return { halted: { index: '1', reasons: ['store-failure'], results: [] } };
    return op === 'crash.disarm' ? { ok: { reached: false } } : undefined;
  };
  t.deepEqual((await play([], () => undefined, crash)).failed, []);
  const { report } = await play([], halts, crash);
  t.true(report.failures.some((one) => one.required && one.case.includes(',')));
});

test.serial('a history that runs out of keys gives no id to a second key', async (t) => {
  const start = startsInProcess(servedInProcess);
  const player = new Player({ command: baseCommand('repaired'), start, profile: 'repaired', seed: '5e1f02', slow: 60 });
  t.teardown(() => player.end());
  const { history, violations } = await player.draw(8, new Able({ ...await player.hello(), level: 'L1' }));
  t.true(JSON.stringify(history.entries).split('"raft-19"').length > 3);
  t.deepEqual(violations, []);
});
