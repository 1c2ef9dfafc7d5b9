/** The counts and stories of a run come from its events, and not from its plan. */
import test from 'ava';
import pc from 'picocolors';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { testedPart } from '../../../conformance/runner/output/tested.js';
import type { RunOptions } from '../../../conformance/runner/run.js';
import { storyOf } from '../../../conformance/runner/diagnosis/story.js';
import { labelWords } from '../../../conformance/suite/scenarios/label-words.js';
import type { Step } from '../../../conformance/suite/scenarios/schema.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { delaying, refusal, replying } from '../../support/alternatives/admin-wrappers.js';
import { CUTOVER_RPC, elect, may, on, start, sync } from '../../support/alternatives/histories.js';
import { playHistory } from '../../support/alternatives/variant.js';
import { runReference, suite } from '../../support/reference-run.js';

async function printedRun(flags: readonly string[], run: readonly string[], options: Partial<RunOptions> = {}) {
  const ran = await runReference(flags, { ...suiteOfRun(suite, { run }), run, ...options });
  const printed = consoleOf(ran.tallied, ran.report, null, pc.createColors(false), { figures: true });
  return { ...ran, printed: printed.replace(/\s+/g, ' ') };
}

// ── Counts ──────────────────────────────────────────────────────────────────────────────────────────────────

test('a selection counts the generated scenarios that it has played', async (t) => {
  const { report, tallied, printed } = await printedRun([], ['clause:repair/no-transfer']);
  const played = tallied.scenarios.filter(({ scenario }) => scenario.startsWith('tables/')).length;
  t.true(played > 0 && played < (tallied.plan?.cells?.played ?? 0));
  t.is(report.cells?.played, played);
  t.true(printed.includes(`Generated scenarios: ${played} of`), printed);
});

test('--fail-fast counts nothing that it has not reached', async (t) => {
  const { report, tallied, printed } =
    await printedRun(['--composition', 'proposal'], ['holes/h{1,2,5}/*'], { failFast: true, crash: 'all' });
  t.is(report.scenarios.run, 1);
  t.regex(printed, /\d+ not selected or not reached/);
  const page = testedPart(tallied, report, new Map(), false).join('');
  t.deepEqual([...new Set(page.match(/(?<=<code>invariants\/[\w-]+<\/code>: )\d+/g))], ['1']);
});

test('a scenario in which only an invariant fails has not passed', async (t) => {
  const { report } = await printedRun(['--composition', 'upstream'], ['tables/second-rpc/stale/early-join/*']);
  t.deepEqual(report.failures.map(({ check }) => check), ['invariants/i18-sidecar-covers-the-cut']);
  t.like(report.scenarios, { run: 1, passed: 0 });
});

test('--crash says which scenarios it covers', async (t) => {
  const generated = await printedRun([], ['tables/waits/call-proposed/restart/**'], { crash: 'all' });
  t.regex(generated.printed, /No crash was tested: --crash repeats only the scenarios that are marked crashable/);
  const written = await printedRun([], ['entries/rotation/**'], { crash: 'sidecar.renamed' });
  t.regex(written.printed, /survived \d+ of \d+ crashes, in 1 crashable scenario\./);
});

// ── Causes ──────────────────────────────────────────────────────────────────────────────────────────────────

test('a cause names every finding whose scenario it fails', async (t) => {
  const { report } = await printedRun(['--composition', 'upstream'], ['holes/{h2,h7-storage}/*']);
  t.deepEqual(report.causes?.map(({ finding }) => finding?.match(/\bH\d+/g)?.sort()), [['H2', 'H7']]);
});

test('the second RPC is not blamed for a first one that cuts over or has no time limit', async (t) => {
  const run = ['tables/second-rpc/{refused,expired}/**', 'holes/h15/*'];
  const { report } = await printedRun(['--composition', 'upstream'], run);
  // The first RPC does cut over without the report of a member that has joined.
  const others = report.failures.filter(({ check }) => check !== 'invariants/i28-capability-check');
  t.deepEqual([...new Set(others.map((failure) => failure.case))], ['holes/h15']);
});

// ── Stories ─────────────────────────────────────────────────────────────────────────────────────────────────

test('a story does not say that a leader probes the learner that it has left out', async (t) => {
  const { printed } = await printedRun(['--mutant', 'asks-voters-alone'], ['admin/stale-member/incapable-learner']);
  t.regex(printed, /scenario: .*the members are n1, n2 and n3 \(learner\).*n1 probes n2\..*awaits no report from n3/);
  t.notRegex(printed, /n3 reports/);
});

const lead: Step[] = [...start, elect('first'), ...sync()];
const cancel: Step = { on, op: 'admin.expire', call: 'call' };
const poll: Step = { on, op: 'admin.poll', call: 'call' };
const tick: Step = { on, op: 'tick', ms: 1000 };
const waitingWrite: Step =
  { on, op: 'propose', source: 'client-write', payload: { text: 'w' }, ticket: 'w', keep_waiting: true };

/** A history, and the end of its story if the last step fails. */
const ENDINGS: Readonly<Record<string, readonly [readonly Step[], RegExp]>> = {
  'omits steps on a call that has returned':
    [[...CUTOVER_RPC, cancel, poll, cancel, tick], /in the barrier\. The operator cancels [^.]*\. 1 second/],
  'keeps such a step if the check fails there': [[...CUTOVER_RPC, cancel, poll], /call has already returned [^.]*\.$/],
  'does not call a waiting write accepted': [[...lead, waitingWrite], /gets a client write, and lets it wait\.$/],
  'says that an armed fault has hit no write':
    [[...start, { on, op: 'disk.fail', what: 'sidecar' }, { on, op: 'disk.heal' }], /No write has failed\.$/],
  'sends no log to a node that has it':
    [[...start, { on: 'n2', op: 'open' }, { on: 'n2', op: 'replicate', from: on }, tick,
      { on: 'n2', op: 'replicate', from: on, apply: true }], /on n1\. n2 applies entries up to 2\.$/],
  'says on which nodes the set-up has applied entries':
    [[{ on, op: 'open' }, { on: 'n2', op: 'open' }, elect('first'), ...sync(), tick], /up to 1 are applied on n1\./],
  'does not fold a refused start into the set-up':
    [[{ on, op: 'open' }, elect('first'), ...sync(), { on: 'n2', op: 'open', as: { kek: 'none' }, may }, tick],
      /^Set-up: n1 runs,.* n2 refuses to start with no KEK/],
  'stops no node that has not started':
    [[{ on, op: 'open', as: { kek: 'none' }, may }, { on, op: 'close' }, { on, op: 'open' }], /-kek\. n1 starts\.$/],
};

for (const [title, [steps, ending]] of Object.entries(ENDINGS)) {
  test.serial(`a story ${title}`, async (t) => {
    const { followed, played } = await playHistory([{ wrap: delaying((source) => source === 'client-write') }], steps);
    t.regex(storyOf(followed, played, steps.length).map(({ says }) => says).join(' '), ending);
  });
}

test.serial('a story does not say that a member reports if it replies with an error', async (t) => {
  const wrap = replying((next, rpc) => rpc === 'GetCapability' ? refusal('not-leader') : next);
  const steps: Step[] = [
    ...lead, { on: 'n2', op: 'open' }, { on, op: 'members', voters: [on, 'n2'] }, ...CUTOVER_RPC.slice(-1),
    { on, op: 'capability', call: 'call' },
  ];
  const { followed, played } = await playHistory([{ wrap }], steps);
  t.regex(storyOf(followed, played, steps.length).at(-1)?.says ?? '', /^n1 probes n2\. n2 replies with an error/);
});

test('calls of different kinds never share a letter', (t) => {
  const calls = ['a', 'b', 'c', 'd', 'e'];
  const name = labelWords(calls.map((call, at): Step =>
    ({ on, op: 'admin', call, rpc: at === 4 ? 'GetCapability' : at % 2 === 0 ? 'RotateDEK' : 'ResyncSidecar' })));
  t.deepEqual(calls.map((call) => name(call)), [
    'RotateDEK call A', 'ResyncSidecar call B', 'RotateDEK call C', 'ResyncSidecar call D', 'the GetCapability call',
  ]);
});
