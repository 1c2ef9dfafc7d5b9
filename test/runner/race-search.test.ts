/** The limit on the yield points of a race, what lifts it, and the schedule of a failure that has no answer. */
import test from 'ava';
import type { KnownFailure } from '../../conformance/driver/events.js';
import type { PreemptPair, Schedule } from '../../conformance/protocol/preempt-operations.js';
import { replayScenario } from '../../conformance/runner/replay/replay.js';
import { stage6EExitCode } from '../../conformance/runner/report/report-json.js';
import { scheduleSentence } from '../../conformance/runner/report/schedules.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import { choosePoints } from '../../conformance/runner/scenarios/preempt-choice.js';
import { unansweredSchedule } from '../../conformance/runner/scenarios/preempt-plan.js';
import { suiteOfRun } from '../../conformance/suite/tables/subset.js';
import { runReference, suite } from '../support/reference-run.js';
import { filtered, type Fault, type Fields } from '../support/reply-filter.js';

const NAMED = 'preempt/write-x-cutover';
const CELL = 'preempt/pairs/write/write/rotated/pipelined';

// ── The choice ──────────────────────────────────────────────────────────────────────────────────────────────────

const numbers = (length: number): number[] => Array.from({ length }, (_, at) => at + 1);

/** Each is the only point on its line. */
const ownPoints = (length: number): string[] =>
  numbers(length).map((line) => `n.mu.Lock at store/gate.go:${line} < intake.go:${line % 7}`);

/** A function with 13 points and 12 callers. */
const BOOKKEEPING = numbers(12).flatMap((caller) =>
  numbers(13).map((line) => `s.mu.Lock at store/status.go:${line} < loop.go:${caller}`));

test('a named race gets 64 points, a cell 16, and a small race all', (t) => {
  t.is(choosePoints(NAMED, ownPoints(200)).length, 64);
  t.is(choosePoints(CELL, ownPoints(200)).length, 16);
  t.deepEqual(choosePoints(NAMED, ownPoints(64)), ownPoints(64));
});

test('the choice of points ignores their order and their line numbers', (t) => {
  const points = [...ownPoints(100), ...BOOKKEEPING];
  // The lines get more digits, so their order as text changes.
  const moved = (point: string): string => point.replace(/:(\d+)/g, (_, line: string) => `:${3 * Number(line) + 950}`);
  for (const race of [NAMED, CELL]) {
    const chosen = choosePoints(race, points);
    t.deepEqual(choosePoints(race, points.toReversed()), chosen.toReversed());
    t.deepEqual(choosePoints(race, points.map(moved)), chosen.map(moved));
  }
});

test('bookkeeping displaces no other point, and two races draw different points', (t) => {
  t.deepEqual(choosePoints(CELL, [...BOOKKEEPING, ...ownPoints(16)]), ownPoints(16));
  t.notDeepEqual(choosePoints(NAMED, ownPoints(200)), choosePoints('preempt/write-x-write', ownPoints(200)));
});

// ── The search ──────────────────────────────────────────────────────────────────────────────────────────────────

const DEFAULT_RUN = suiteOfRun(suite);

const POINTS = ownPoints(18);
const CHOSEN = choosePoints(CELL, POINTS);
const [LEFT_OUT] = POINTS.filter((point) => !CHOSEN.includes(point));

const PANIC = { fault: { message: 'panic: nil map', panic: true } };
const HALT = { index: '4', reasons: ['raft-unwrap-failed'] };

type AtSchedule = (schedule: Schedule, ok: Fields) => ReturnType<Fault>;

/** The reference as a store with `POINTS`. It can take one step at each, unless `atSchedule` says otherwise. */
const storeWith = (atSchedule: AtSchedule) => filtered(({ op, args }, ok) => {
  if (op === 'hello') ok['caps'] = [...ok['caps'] as string[], 'preempt'];
  if (op !== 'preempt') return undefined;
  const schedule = args?.['schedule'] as Schedule | undefined;
  if (schedule === undefined) return void Object.assign(ok, { points: POINTS });
  Object.assign(ok, { parked: true, steps: ['a cutover call starts'], more: false });
  return atSchedule(schedule, ok);
});

const haltsWhereLeftOut = storeWith(({ point }, ok) => {
  if (point === LEFT_OUT) ok['halted'] = HALT;
});

async function race(id: string, options: Partial<RunOptions>) {
  const { profile = 'repaired' } = options;
  return (await runReference(['--composition', profile], { run: [`${id}/*`], ...options })).report;
}

test.serial('a default run says what it has left out, and a listed race that it passes is no difference', async (t) => {
  const known: KnownFailure[] = [{ check: `${CELL}/safe`, fails: 'answer', remark: '', problems: ['halt'] }];
  const baseline = { file: 'known.txt', known, version: '0.11.0' };
  const report = await race(CELL, { ...DEFAULT_RUN, start: haltsWhereLeftOut, baseline });
  t.like(report, { failures: [], schedules: { played: 16, left_out: 2 }, baseline: { differing: [] } });
  t.is(stage6EExitCode(report), 0);
  t.regex(scheduleSentence(report), /2 yield points left out \(--cells all/);
});

test.serial('a rerun and a replay play every point', async (t) => {
  const rerun = await race(CELL, { ...suiteOfRun(suite, { isRerun: true }), start: haltsWhereLeftOut });
  t.deepEqual([rerun.failures.length, rerun.schedules], [1, { played: 18, not_reached: 0 }]);
  const loaded = DEFAULT_RUN.library.scenarios.find(({ scenario }) => scenario.id === CELL);
  const replayed = loaded && await replayScenario(loaded, {
    command: ['cutcheck', 'reference', '--virtual'], start: haltsWhereLeftOut, profile: 'repaired', seed: '01',
    slow: 60, digest: '', onEvent: () => {}, pace: () => Promise.resolve(true),
  });
  t.like(replayed, { failed: true });
});

const BREAKDOWNS = { 'a panic': PANIC, 'an exit': 'exit', 'a malformed answer': { ok: {} } } as const;

for (const [what, reply] of Object.entries(BREAKDOWNS)) {
  // `proposal` does not require the second race, so a check of the adapter reports its failure.
  for (const id of [NAMED, 'preempt/rotation-x-cutover']) {
    test.serial(`${what} in ${id} shows its schedule, and runs again alone at every point`, async (t) => {
      const start = storeWith(({ steps }, ok) => steps === 2 ? reply : void Object.assign(ok, { more: true }));
      const { causes = [], failures } = await race(id, { start, profile: 'proposal' });
      t.is(causes.length, 1);
      const schedule = causes[0]?.schedule ?? '';
      t.regex(schedule, /before n\.mu\.Lock at store\/gate\.go:\d+ .* a cutover call starts, Raft appends/);
      // For the adapter's check, the command adds a required check, without which a run has no verdict.
      const required = id === NAMED ? '' : '( --run cutover/recorded/index-recorded)?';
      for (const { again } of [...causes, ...failures]) {
        t.regex(again, new RegExp(`^cutcheck run --run '?${id}/(safe|\\*+)'?${required} --cells all`));
      }
      const ofAdapter = failures.find(({ check }) => check.startsWith('adapter/'));
      if (id !== NAMED) t.regex(ofAdapter?.again ?? '', / --run cutover\/recorded\/index-recorded /);
    });
  }
}

test('an unanswered schedule claims only the steps that are certain', (t) => {
  const pair: PreemptPair = { first: 'write', meanwhile: ['step-down', 'election', 'raft', 'write', 'raft'] };
  const taken = ['the node steps down', 'the node is elected again', 'Raft applies entry 3', 'a write starts'];
  const meanwhile = (steps: number, reported: number): string =>
    unansweredSchedule(pair, { point: 'p', steps }, taken.slice(0, reported)).replace(/.*Meanwhile /, '');
  t.is(meanwhile(1, 0), 'the node steps down, if that is possible.');
  t.is(meanwhile(2, 1), 'the node steps down, the node is elected again.');
  t.regex(meanwhile(4, 3), /entry 3, Raft appends or applies the next entry \(if there is none, a write starts\)\.$/);
  t.regex(meanwhile(5, 4), /entry 3, a write starts, Raft appends or applies the next entry\.$/);
  t.is(meanwhile(4, 4), `${taken.join(', ')}.`);
  t.regex(meanwhile(3, 0), /^the kit takes the first 3 steps of these: the node steps down, /);
  t.is(unansweredSchedule(pair, undefined, []), 'The calls run without a preemption.');
});
