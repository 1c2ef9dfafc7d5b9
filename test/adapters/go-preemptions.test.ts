/** Forced preemptions find races that have no delay in their window, and accuse no correct store. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { PAUSE_ON_THE_CLOCK, pollingDrain } from '../support/go-designs.js';
import { ACCEPT, before, FORCED_RACES, RACES, withGate, withWindow } from '../support/go-races.js';
import { withGo } from '../support/go-store.js';
import { judge, runCommand } from '../support/judge.js';
import {
  built, goStore, home, preemptibleGoStore, preemptibleRaceGoStore, type Edit, type Store,
} from '../support/stores.js';

const env = { GORACE: 'halt_on_error=1 atexit_sleep_ms=0' };
const raced = (edits: readonly Edit[], pairs: string) =>
  judge(preemptibleGoStore, edits, [`preempt/${pairs}/*`], { profile: 'proposal', env });

for (const [mistake, { edits, pair, says }] of Object.entries(FORCED_RACES)) {
  withGo(`a store that ${mistake} fails`, async (t) => {
    const { failures } = await raced(edits, pair);
    t.regex(failures[0]?.got ?? '', says);
  });
}

withGo('an admin entry that gets behind the cutover entry fails only a repair', async (t) => {
  const { verdict, failures } = await raced([], '{registration,rotation}-x-cutover');
  t.not(verdict, 'nonconformant');
  t.deepEqual(failures.map(({ required, problems }) => [required, problems]),
    [[false, ['plaintext']], [false, ['plaintext']]]);
});

withGo('the search goes on after a problem, and finds another', async (t) => {
  const reusesNonce = before('6e2_wrap.go', 'nonce, err := n.nextNonce()', 'n.writeCount = 0');
  const { failures } = await raced(withWindow('', [...RACES['counts a write late'], reusesNonce]), 'write-x-cutover');
  t.deepEqual(failures[0]?.problems?.toSorted(), ['plaintext', 'repeated-nonce']);
});

withGo('an error without a reason is no timeout, and fails the race', async (t) => {
  const breaks = before('6e2_intake.go', ACCEPT, `was := n.wrap; n.window()
    if was != n.wrap { return errUnnamed }`);
  const unnamed: Edit = ['unnamed.go', null, 'package main\nimport "errors"\nvar errUnnamed = errors.New("switched")'];
  const { failures } = await raced(withWindow('', [breaks, unnamed]), 'write-x-cutover');
  t.like(failures, [{ required: true, kind: 'fault' }]);
});

withGo("a store with only the kit's yield points passes no pair, and fails a list that has preemptions", async (t) => {
  const edits: Edit[] = [['../go-kit/points.go', null, 'package cutcheck\nfunc init() { hasYieldPoints = true }']];
  const run = ['preempt/write-x-cutover/*', 'race/write-first-0/*'];
  const { code, stdout, folder } = await runCommand(goStore, edits, run);
  t.is(code, 0);
  t.regex(stdout.replace(/\s+/g, ' '), /1 passed, 1 not run.*Not tested: .*has no yield point/);
  writeFileSync(join(folder, 'known.txt'), '#preemptions\n');
  t.like(await runCommand(goStore, edits, run, '--baseline', 'known.txt'), { code: 1 });
});

/** Calls a function with twelve yield points before each of these statements. `STATUS=on` enables it. */
const WITH_STATUS: Edit[] = [
  ['status.go', null, readFileSync(join(packageRoot(), 'test/adapters/go-kit/status/status.go'), 'utf8')],
  ...[
    'l := n.leader\n', 'ctx, stop := l.during(ctx)', ACCEPT, 'if n.leader != l {', 'n.proposalID++', 'return p, nil',
    'defer stopWaiting()', 'return n.awaitResult(ctx, p)', 'return !n.closedByLog()',
  ].map((text) => before('6e2_intake.go', text, 'refreshStatus()')),
];

withGo('bookkeeping neither hides a race nor multiplies its schedules, except in a rerun or with --cells all', async (t) => {
  const { command } = built(preemptibleGoStore, withWindow('', [...RACES['counts a write late'], ...WITH_STATUS]));
  const reportOf = async (status: string, ...flags: string[]) => {
    const adapter = ['env', `STATUS=${status}`, ...command];
    await cutcheck(['run', '--slow', '10', '--out', 'status', ...flags, '--', ...adapter], { cwd: home });
    return reportSchema.parse(JSON.parse(readFileSync(join(home, 'status/report.json'), 'utf8')));
  };
  const race = ['--profile', 'proposal', '--run', 'preempt/write-x-cutover/*'];
  const reports = [await reportOf('off', ...race), await reportOf('on', ...race)];
  reports.push(await reportOf('on', '--last-failed'), await reportOf('on', ...race, '--cells', 'all'));
  for (const { failures } of reports) t.like(failures, [{ problems: ['plaintext'] }]);
  const [plain = 0, limited = 0, repeated = 0] = reports.map(({ schedules }) => schedules?.played);
  t.true(limited < 3 * plain && limited < repeated, `${plain}, ${limited}, ${repeated}`);
  t.deepEqual(reports.map(({ schedules }) => schedules?.left_out !== undefined), [false, true, false, false]);
});

withGo('a panic that kills the process shows its schedule', async (t) => {
  const dies = before('6e2_intake.go', ACCEPT, `n.window()
    if n.leader != l { go func() { panic("the term has ended") }() }`);
  const { causes } = await raced(withWindow('', [dies]), 'write-x-step-down');
  t.regex(causes?.[0]?.schedule ?? '', /preempted before .*window\.go.*Meanwhile the node steps down/);
});

const CORRECT: Record<string, [edits: Edit[], pairs: string, store?: Store]> = {
  'has a gate of atomics, under the race detector':
    [withGate('atomics'), '*-x-{cutover,step-down}', preemptibleRaceGoStore],
  'has a gate of channels': [withGate('channels'), '{write-x-cutover,cutover-x-write,drain-x-write}'],
  "polls its drain on the suite's clock": [pollingDrain(PAUSE_ON_THE_CLOCK), 'drain-x-write'],
  'polls its drain in real time': [pollingDrain('time.Sleep(20 * time.Millisecond)'), 'drain-x-write'],
};

for (const [design, [edits, pairs, store = preemptibleGoStore]] of Object.entries(CORRECT)) {
  withGo(`a store that ${design} passes`, async (t) => {
    const report = await judge(store, edits, [`preempt/${pairs}/*`], { env });
    t.deepEqual([report.verdict, report.failures, report.not_run], ['conformant', [], undefined]);
    t.true((report.schedules?.played ?? 0) > 15);
  });
}
