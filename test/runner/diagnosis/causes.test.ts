/** What a run says of a store: one cause for all that it has failed, and the capabilities that a scenario really needs. */
import test from 'ava';
import { CAPABILITIES, hasCapability, isOperation, operations, type Capability } from '../../../conformance/protocol/operations.js';
import { causesOf } from '../../../conformance/runner/report/causes.js';
import type { Failure } from '../../../conformance/driver/events.js';
import type { TalliedCheck } from '../../../conformance/runner/report/tally.js';
import { helloReply } from '../../../conformance/protocol/messages.js';
import { Client } from '../../../conformance/driver/process/client.js';
import type { StartAdapter } from '../../../conformance/driver/process/process.js';
import { processorWait } from '../../../conformance/driver/process/processor-wait.js';
import { checkIds, planFor } from '../../../conformance/runner/plan/plan.js';
import { loadScenarios } from '../../../conformance/suite/scenarios/load.js';
import { watchForHangs } from '../../../conformance/cli/hang-notices.js';
import { shapeOf } from '../../../conformance/runner/report/symptoms.js';
import { knownFaults } from '../../../conformance/cli/known-faults.js';
import { meaningOf } from '../../../conformance/cli/lookup.js';
import { looksLike } from '../../../conformance/runner/report/likeness.js';
import { loadSuite, needsOf } from '../../../conformance/suite/scenarios/library.js';

const failed = (id: string, step: number, got: string, more: Partial<Failure> = {}): TalliedCheck => {
  const scenario = id.slice(0, id.lastIndexOf('/'));
  return {
    check: { id, clause: 'base/applied-index', kind: 'scenario', scenario, cases: 1, required: true, run: 'sent' }, verdict: 'failed', exercised: true,
    cases: [{ id: scenario, verdict: 'failed', failure: { kind: 'answer', answer: { result: 'ok', reasons: [] }, expected: 'another', got, step: { number: step, node: 'n1', op: 'apply' }, ...more } }],
  };
};

const idsOf = (checks: readonly TalliedCheck[]): string[] => checks.map(({ check }) => check.id);
const causes = (...checks: TalliedCheck[]) => causesOf(checks, { checks, diagnoses: new Map(), end: {} });
const ofClause = (clause: string, each: TalliedCheck): TalliedCheck => ({ ...each, check: { ...each.check, clause } });

test('checks are grouped by the first step that differed, and the same difference elsewhere is the same cause', (t) => {
  const found = causes(
    ofClause('base/compaction', failed('c/other/alone', 2, 'ok')),
    ofClause('base/lease-entry', failed('a/one/late', 9, 'halted: ["key-not-loaded"]')),
    failed('a/one/early', 4, 'halted before "4" (envelope-too-short)', { unexpected: 'halted' }),
    failed('b/two/early', 7, 'halted before "6" (envelope-too-short)', { unexpected: 'halted' }),
    ofClause('base/start',
      failed('d/three/early', 3, 'halted before "2" (envelope-too-short)', { unexpected: 'halted' })),
    ofClause('base/lease-entry', failed('b/two/late', 8, 'chain: "00aa"')),
  );
  t.deepEqual(found.map(({ symptom, checks }) => [symptom?.check, checks.length]), [['a/one/early', 5], ['c/other/alone', 1]]);
});

test('a clause that fails in several scenarios comes before one that fails once after a shorter set-up', (t) => {
  const late = ['b/one/x', 'b/two/x'].map((id) => ofClause('base/start', failed(id, 14, 'on')));
  t.is(causes(failed('a/one/x', 3, 'off'), ...late)[0]?.symptom?.clause, 'base/start');
});

test('a hang comes first, but an invalid answer comes after the wrong state that may have led to it', (t) => {
  const firstBeside = (kind: Failure['kind']) =>
    causes(failed('a/one/x', 3, 'no entry', { kind, answer: undefined }), failed('b/two/x', 4, 'off'))[0]?.shown.id;
  t.deepEqual([firstBeside('timed-out'), firstBeside('malformed')], ['a/one', 'b/two']);
});

test('three checks of one wrong step count less than two scenarios', (t) => {
  const ofOneStep = ['a/one/x', 'a/one/y', 'a/one/z'].map((id) => failed(id, 4, 'off'));
  const ofTwoScenarios = ['b/one/x', 'b/two/x'].map((id) => ofClause('base/start', failed(id, 4, 'on')));
  t.is(causes(...ofOneStep, ...ofTwoScenarios)[0]?.symptom?.clause, 'base/start');
});

test('starts that had to be refused for different reasons are different causes', (t) => {
  const started = (id: string, expected: string): TalliedCheck => failed(id, 4, 'ok', { expected, step: { number: 4, node: 'n1', op: 'open' } });
  const found = causes(
    started('a/one/log', 'refused (log-unreadable)'), started('b/two/log', 'refused (log-unreadable)'),
    ofClause('6E-3/kek-mismatch', started('c/three/kek', 'refused (kek-mismatch)')),
  );
  t.deepEqual(found.map(({ checks }) => idsOf(checks)), [['a/one/log', 'b/two/log'], ['c/three/kek']]);
});

test('checks that a stop has kept from being reached have one cause', (t) => {
  const stopped = (id: string): TalliedCheck => failed(id, 3, 'n1.open came to refused', { kind: 'setup' });
  const found = causes(stopped('a/one/first'), ofClause('base/start', stopped('a/one/second')));
  t.deepEqual(found.map(({ checks }) => idsOf(checks)), [['a/one/first', 'a/one/second']]);
});

test('a wrong value is one cause only within its clause, and vectors are not grouped by their format', (t) => {
  const value = (id: string): TalliedCheck => failed(id, 2, '"4"', { member: 'applied' });
  t.is(causes(value('a/one/x'), value('a/two/x'), ofClause('base/start', value('a/three/x'))).length, 2);
  const vector = (clause: string, id: string): TalliedCheck => {
    const each = failed(id, 1, 'result valid');
    return { ...each, check: { id, clause, format: 'toy', group: 'scan', cases: 1, required: true, run: 'sent' } };
  };
  t.is(causes(vector('base/start', 'toy/scan/a'), vector('base/compaction', 'toy/scan/b')).length, 2);
});

test('messages are compared without their numbers, node names and paths', (t) => {
  t.is(shapeOf('n1: epoch 3 in /tmp/a/keys.json is old'), shapeOf('n2: epoch 0x1f in data/b/keys.json is old'));
  t.not(shapeOf('the raft epoch 3 is old'), shapeOf('the storage epoch 3 is old'));
});

test('a failure for a surplus reason says so, and one for a missing reason does not', (t) => {
  const got = (expected: string, named: string): string =>
    causes(failed('a/b/c', 1, named, { expected, other_reasons: true }))[0]?.symptom?.got ?? '';
  t.regex(got('apply-refused', 'kek-unwrap-failed + apply-refused'), /; kek-unwrap-failed is a surplus reason/);
  t.regex(got('reasons a + b or c', 'reasons c + d + e'), /; d, e are surplus reasons/);
  t.is(got('a + b', 'a + c'), 'a + c');
});

test('a run says that it waits for its adapter, and where', async (t) => {
  const keepAlive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(keepAlive));
  const notice = await new Promise<string>((resolve) => {
    const watch = watchForHangs(resolve, 8);
    t.teardown(watch.stop);
    watch.onEvent({ type: 'request', process: 1, id: 1, op: 'apply', args: {}, case: 'a/b' });
  });
  t.regex(notice, /^waiting for the adapter for \d+ s: no answer to "apply" in a\/b\.$/);
});

test('a scenario needs the capability of every operation in its steps, or lists it as optional', (t) => {
  const asked = new Set<string>();
  for (const { scenario } of loadScenarios()) {
    const needs = new Set<string>([...needsOf(scenario), ...scenario.optional ?? []]);
    for (const step of scenario.steps) {
      if (!('op' in step) || !isOperation(step.op)) continue;
      const need = step.op === 'preempt' && step.at === 'io' ? 'interleave' : operations[step.op].needs;
      if (!Object.hasOwn(CAPABILITIES, need)) continue;
      asked.add(step.op);
      t.true(hasCapability([...needs], need as Capability), `${scenario.id} has ${step.op}, and does not need ${need}`);
    }
  }
  for (const op of ['admin', 'members', 'members.add', 'capability', 'admin.poll', 'admin.expire', 'sidecar.resync', 'snapshot.take', 'compact']) t.true(asked.has(op), op);
});

test('a guess at the fault is right more often than not on mutants that the record does not have, and silent where it is not sure', (t) => {
  const known = knownFaults();
  let [said, right] = [0, 0];
  for (const one of known) {
    const guess = looksLike(one.caught, known.filter(({ id }) => id !== one.id));
    if (guess === null) continue;
    said += 1;
    if (guess.clause === one.clause) right += 1;
  }
  t.true(said > 100);
  t.true(right / said > 0.75, `${right} of ${said}`);
  t.is(looksLike(new Set(['a/b valid', 'a/c valid', 'a/d valid']), known), null);
});

test('explain knows every name that a run prints', (t) => {
  for (const name of ['H2', 'n1', 'I8', 'raft-unwrap-failed', 'without-strict-greater']) t.truthy(meaningOf(name), name);
  t.regex(meaningOf('H2')?.join('\n') ?? '', /holes\/h2\/\*/);
  t.notRegex(meaningOf('H2')?.join('\n') ?? '', /holes\/h21/);
  t.is(meaningOf('nothing'), null);
});

test('a declared class that is judged at a higher level is named as not tested', (t) => {
  const suite = loadSuite();
  const hello = helloReply.parse({ protocol: 1, implementation: { name: 'toy' }, level: 'L0', profile: 'repaired', formats: { 'kek-wrap': ['codec', 'file'] } });
  const { event } = planFor(suite, hello, 'repaired', new Set(checkIds(suite)));
  const files = event.checks.filter(({ format, class: of }) => format === 'kek-wrap' && of === 'file');
  t.true(files.length > 0);
  t.deepEqual([...new Set(files.flatMap(({ required, lacks = [] }) => [required, ...lacks]))], [false, 'level L1']);
});

test('a scenario without checks is played only where its level and capabilities are declared', (t) => {
  const suite = loadSuite();
  const planned = (level: string, ...caps: readonly string[]): readonly string[] => {
    const hello = helloReply.parse({ protocol: 1, implementation: { name: 'toy' }, level, profile: 'repaired', formats: {}, caps: ['disk.dir', 'crash.points', ...caps], crashPoints: ['x'] });
    return planFor(suite, hello, 'repaired', new Set(checkIds(suite)), 'all').scenarios.map(({ loaded: { scenario: { id } } }) => id).filter((id) => id.includes('/dies-'));
  };
  t.deepEqual(planned('L1', 'snapshot'), []);
  t.deepEqual(planned('L2'), ['leader/dies-at-any-point']);
  t.deepEqual(planned('L2', 'snapshot'), ['leader/dies-at-any-point', 'snapshot/dies-on-the-way']);
});

test('time in which nobody gave the adapter a processor is not held against it', async (t) => {
  const request = async (starved: boolean, stallMs = 0): Promise<string> => {
    const began = performance.now();
    const never = new Promise<never>(() => {});
    const start: StartAdapter = (_, listener) => Promise.resolve({
      pid: 0, exited: never, stdoutRead: Promise.resolve(), closeInput: () => {}, end: () => Promise.resolve(), exitedWithin: () => Promise.resolve(null), stderrRead: () => Promise.resolve(),
      write: (line) => {
        const { id } = JSON.parse(line) as { id: number };
        if (starved) setTimeout(() => listener.onStdout(Buffer.from(`${JSON.stringify({ id, ok: {} })}\n`)), 200);
      },
      waited: () => starved ? performance.now() - began : 0,
    });
    const client = await Client.start({ command: ['toy'], start });
    const pending = client.request('state', {}, 50);
    // The runner is held up, so its timers are late.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
    const answer = await pending;
    await client.end();
    return answer.kind;
  };
  t.is(await request(true), 'reply');
  t.is(await request(true, 60), 'reply');
  t.is(await request(false), 'breakdown');
  t.true(processorWait('self') >= 0);
});
