/** Which replies to `preempt` are hangs, which no profile excuses. */
import test from 'ava';
import type { PreemptReply } from '../../conformance/protocol/preempt-operations.js';
import { problemsOfSchedule } from '../../conformance/runner/scenarios/preempt-problems.js';
import { expandScenario } from '../../conformance/suite/scenarios/expand.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';

const LAST_WRITE = '0061';
const AT_REST: PreemptReply = {
  points: [], parked: true, steps: [], more: false, random: false, entries: [], acknowledged: [], refused: [],
  cutover_indexes: [], stalled: [], timed_out: false, deadlocked: false, gate_closed: false, in_flight: 0,
};

function hangsIn(race: string, fields: Partial<PreemptReply>): string[] {
  const loaded = loadSuite().scenarios.find(({ scenario }) => scenario.id === `preempt/${race}`);
  if (loaded === undefined) throw new Error(`expected the race ${race}`);
  const expanded = expandScenario(loaded.scenario, { kek: new Uint8Array(32) });
  const setting = { log: [], texts: new Map<string, string>(), lastWrite: LAST_WRITE, install: undefined, expanded };
  return problemsOfSchedule({ ...AT_REST, ...fields }, setting).filter(({ isHang }) => isHang).map(({ found }) => found);
}

test('a timeout is a hang if a probe has had neither a success nor a refusal', (t) => {
  const timedOut = (fields: Partial<PreemptReply>) => hangsIn('write-x-write', { timed_out: true, ...fields }).join();
  t.regex(timedOut({ acknowledged: [LAST_WRITE] }), /^the last cutover call expires/);
  t.regex(timedOut({ cutover_indexes: ['3'] }), /^the last write expires/);
  t.is(timedOut({ cutover_indexes: ['3'], acknowledged: [LAST_WRITE] }), '');
  t.is(timedOut({ cutover_error: 'cutover-in-progress', acknowledged: [LAST_WRITE] }), '');
});

test('a gate that a failed call has left closed is no hang, whoever waits at it', (t) => {
  const closed = (fields: Partial<PreemptReply>) => hangsIn('cutover-x-step-down', { gate_closed: true, ...fields });
  t.deepEqual(closed({ timed_out: true }), []);
  t.deepEqual(closed({ stalled: [{ call: 'write', data: '0062', end: 'never' }] }), []);
  t.deepEqual(closed({ stalled: [{ call: 'cutover', end: 'never' }] }), []);
});

test('a cutover call that is stuck for another cause is a hang', (t) => {
  const stuck = { call: 'cutover', end: 'never' } as const;
  t.is(hangsIn('cutover-x-step-down', { gate_closed: true, stalled: [{ ...stuck, has_gated: true }] }).length, 1);
  const second = [stuck, { ...stuck, has_gated: true }];
  t.is(hangsIn('cutover-x-step-down', { gate_closed: true, stalled: second }).length, 1);
  t.is(hangsIn('cutover-x-step-down', { stalled: [stuck] }).length, 1);
  t.is(hangsIn('cutover-x-cutover', { gate_closed: true, stalled: [stuck] }).length, 1);
  t.regex(hangsIn('cutover-x-step-down', { gate_closed: true, in_flight: 1, stalled: [stuck] }).join(), /its drain/);
});
