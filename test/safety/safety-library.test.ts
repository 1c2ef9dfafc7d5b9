/** What real Raft libraries do happens under the profile `safety`, if a store opts in. */
import test from 'ava';
import { safetyReference } from '../../conformance/adapters/reference/safety.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { BEHAVIOURS, LIBRARY_BUGS, onLibrary, type Behaviour } from '../support/safety-library.js';
import { gapsOf, outcomeOf, runCases, runMost, unreachedIn } from '../support/safety-run.js';

const OWN = '{batch,late-snapshot,late-leadership,drop,forward}/*';

test.serial('a correct store passes with all behaviours, and each of them happens', async (t) => {
  const report = await runMost(onLibrary());
  t.is(outcomeOf(report), 'conformant');
  const { batches, late_snapshots, late_notifications, dropped_proposals, forwarded_writes } = report.counts!;
  t.true(Math.min(batches, late_snapshots, late_notifications, dropped_proposals, forwarded_writes) > 3);
  t.notRegex(gapsOf(report), /needs (applyBatch|beginSnapshot|late|drops|forwards|readIndex)|none happened/);
  // This store proposes one entry at a time.
  t.deepEqual(unreachedIn(report).filter((one) => !/out of order|at-the-leader/.test(one)), []);
});

test.serial('the verdict lists what a store has left out, and it gets none of those cases', async (t) => {
  const report = await runCases(onLibrary(['batches', 'readIndex']), 'cutover/no-faults');
  t.deepEqual(report.not_tested_by_cause?.adapter.map(({ field }) => field).slice(-5, -1),
    ['beginSnapshot', 'lateLeadership', 'dropsProposals', 'forwardsWrites']);
  t.regex(gapsOf(report), /needs beginSnapshot \(without a kit: lateSnapshots\)\n.*needs lateLeadership$/m);
  t.notRegex(gapsOf(report), /applyBatch|readIndex/);
  t.deepEqual(report.cases.filter(({ id }) => /late-(snapshot|leadership)|drop|forward\//.test(id)), []);
});

const FOUND: Record<Behaviour, [string, RegExp]> = {
  batches: ['batch/across-the-cutover', /^no-halt: n2 halts at entries \d+ to \d+/],
  lateSnapshots: ['late-snapshot/across-a-rotation', /^no-(halt|divergence): /],
  lateLeadership: ['late-leadership/unapplied', /^no-plaintext: /],
  dropsProposals: ['proposed/dropped', /^progress: .* the gate is closed$/],
  forwardsWrites: ['forward/unapplied', /^no-plaintext: /],
  readIndex: ['appended/timeout', /^no-halt: /],
};

for (const behaviour of BEHAVIOURS) {
  test.serial(`only ${behaviour} finds a store that ${LIBRARY_BUGS[behaviour]}`, async (t) => {
    const [id, failure] = FOUND[behaviour];
    t.regex(outcomeOf(await runCases(onLibrary([behaviour], behaviour), id)), failure);
    const without = await runCases(onLibrary([], behaviour), '{appended,leader,snapshot}/*', 'random/seed-{1,2,3}');
    t.is(outcomeOf(without), 'conformant');
  });
}

test.serial('random schedules delay work too, and repeat it from their seed', async (t) => {
  const run = () => runCases(onLibrary(['lateSnapshots'], 'lateSnapshots'), 'random/seed-1?');
  const [first, second] = [await run(), await run()];
  t.regex(first.failures[0]?.steps.join(' ') ?? '', /delays its background work .* persists its snapshot/);
  t.deepEqual(first.failures.map(({ check }) => check), second.failures.map(({ check }) => check));
});

test.serial('the reference proposes its first keys and its registration again when they are dropped', async (t) => {
  const report = await runCases(safetyReference(await aeadProvider('node'), 'repaired'), OWN, 'proposed/dropped');
  t.deepEqual([outcomeOf(report), unreachedIn(report), report.summary.passed], ['conformant', [], 6]);
});
