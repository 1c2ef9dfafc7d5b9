/** The probes after a forced schedule, the races of the RPC, and what the Go kit must not blame on a store. */
import { type Report } from '../../conformance/index.js';
import { WITH_HABITS } from '../support/go-probes.js';
import { withGo } from '../support/go-store.js';
import { judge } from '../support/judge.js';
import { preemptibleGoStore } from '../support/stores.js';

const withHabit = (HABIT: string, profile: 'proposal' | 'repaired', ...run: string[]): Promise<Report> =>
  judge(preemptibleGoStore, WITH_HABITS, run, { profile, env: { HABIT } });

const errorsOf = ({ failures }: Report): string =>
  failures.filter(({ check }) => check === 'adapter/finishes-scenarios').map(({ got }) => got).join();

/** `proposal` excuses this race. Its cutover has succeeded before the write that it parks. */
const EXCUSED = 'preempt/election-x-write/*';
const REQUIRED = 'preempt/pairs/write/apply/encrypted/stepwise/*';

for (const when of ['early', 'late']) {
  withGo(`a store whose probes each miss one deadline ${when} in the call passes`, async (t) => {
    const report = await withHabit(`misses deadlines ${when}`, 'repaired', REQUIRED);
    t.like(report, { verdict: 'conformant', not_run: undefined, summary: { passed: 1 } });
  });
}

withGo('a last write that expires twice fails the run, although the profile excuses its race', async (t) => {
  t.regex(errorsOf(await withHabit('cancels writes', 'proposal', EXCUSED)), /the last write expires/);
});

withGo('a last cutover call that expires twice fails, although an earlier call has succeeded', async (t) => {
  const { failures } = await withHabit('cancels cutovers', 'proposal', REQUIRED);
  t.like(failures, [{ required: true, problems: ['hang'] }]);
  t.regex(failures[0]?.got ?? '', /the last cutover call expires/);
});

withGo('a deadlock fails the run, although the profile excuses its race', async (t) => {
  t.regex(errorsOf(await withHabit('deadlocks', 'proposal', 'preempt/cutover-x-step-down/*')), /never returns/);
});

withGo('a step-down inside EnableRaftEnvelope finds a role that was tested too early', async (t) => {
  const { failures } = await withHabit('tests its role early', 'repaired', 'preempt/enable-x-step-down/*');
  t.like(failures, [{ kind: 'fault', required: true }]);
});

withGo('a leader that asks itself for its capability is raced, and passes', async (t) => {
  const report = await withHabit('asks itself', 'repaired', 'preempt/enable-x-cancel/*');
  t.like(report, { verdict: 'conformant', not_run: undefined });
  t.true((report.schedules?.played ?? 0) > 15);
});

withGo('an RPC that fails without a preemption is not raced, and the report has its error', async (t) => {
  const { failures, not_run: notRun = [] } =
    await withHabit('refuses the RPC', 'repaired', 'preempt/enable-x-cancel/*');
  t.deepEqual(failures, []);
  t.regex(notRun[0]?.why ?? '', /no call of EnableRaftEnvelope succeeded.*no operator may call this/);
});

withGo('a cutover that goes on without its caller does not have H12', async (t) => {
  const { holesExposed, failures } = await withHabit('', 'proposal', 'holes/h12/*', 'admin/caller-goes/*');
  t.false(holesExposed.includes('H12'));
  t.deepEqual(failures.filter(({ check }) => check.startsWith('holes/h12/')), []);
});

withGo('after a partial replay in Open, Again gets the remaining applied entries', async (t) => {
  const { failures, summary } = await withHabit('', 'proposal', 'halt/duplicate-that-does-not-open/*');
  t.deepEqual(failures.filter(({ required }) => required), []);
  t.true(summary.passed > 0);
});
