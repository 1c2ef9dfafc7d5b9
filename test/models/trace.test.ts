/** Traces against the model: what the reference does is explained. What is not, trace-rules.test.ts shows of each rule. */
import test from 'ava';
import { readRecording, seenIn, verifyRecording } from '../../conformance/models/recording.js';
import { verifyTraces, type Seen } from '../../conformance/models/trace.js';
import { baseCommand } from '../../conformance/driver/process/bundled.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { known, played } from '../support/recorded.js';
import { withTlc } from '../support/with-tlc.js';

const SOME = ['barrier/six-steps', 'barrier/second-call', 'holes/h3', 'leader/crashed-behind-the-append', 'entries/leases', 'halt/again-after-restart'];

withTlc('what the reference does, the model explains; what it has no word for is told', async (t) => {
  const text = await played(baseCommand('repaired'), [...SOME, 'append/rotated-key']);
  const { verified, outside, problem, design } = await verifyRecording({ name: 'events.ndjson', text }, known);
  t.deepEqual([design, problem], ['repaired', null]);
  t.deepEqual(verified.map(({ scenario, refused }) => [scenario, refused]).sort(), SOME.map((id) => [id, null]).sort());
  t.true(verified.every(({ events }) => events > 10));
  t.deepEqual(outside, [{ scenario: 'append/rotated-key', why: 'a scenario that is not marked with a model' }]);
});

withTlc('a wrong word in an answer is refused at its own event', async (t) => {
  const text = await played(baseCommand('repaired'), ['barrier/six-steps']);
  const { seen } = seenIn(readRecording('events.ndjson', text), known);
  const [whole] = seen;
  const at = whole?.events.findLastIndex(({ event }) => event.does === 'says') ?? -1;
  const changed = (whole?.events ?? []).map((observed, number) => number !== at ? observed : { ...observed, event: { ...observed.event, own: { applied: 1 } } });
  const { verified: [verified] } = await verifyTraces([{ ...whole as Seen, events: changed }], { design: 'repaired' });
  t.is(verified?.refused?.number, at + 1);
  t.deepEqual(verified?.refused?.differences, [{ what: 'applied', model: '6' }]);
});

test('a breakdown of the store in a marked scenario is a fault, and an interrupted run is none', async (t) => {
  const lines = (await played(baseCommand('repaired'), ['barrier/six-steps'])).split('\n');
  const at = lines.findIndex((line) => line.includes('"op":"apply"'));
  const { process, id } = JSON.parse(lines[at] ?? '') as { process: number; id: number };
  const faultsAfter = (...answers: object[]): string[] => {
    const text = [...lines.slice(0, at + 1), ...answers.map((one) => JSON.stringify({ process, id, ms: 1, ...one }))];
    return seenIn(readRecording('events', text.join('\n')), known).outside.flatMap(({ fault, why }) => fault ? [why] : []);
  };
  t.regex(faultsAfter({ type: 'reply', reply: { id, fault: { message: 'unwrap' } } }).join(), /"apply" .* fault: unwrap/);
  t.regex(faultsAfter({ type: 'breakdown', kind: 'exited', detail: 'code 2' }).join(), /did not answer "apply".*code 2/);
  t.regex(faultsAfter({ type: 'reply', malformed: 'no outcome' }).join(), /malformed/);
  t.regex(faultsAfter({ type: 'reply', reply: { id, unknown: {} } }).join(), /"unknown", which it cannot have/);
  t.deepEqual(faultsAfter(), []);
});

withTlc('leader-not-ready is allowed only until the leader has applied its no-op', async (t) => {
  const { seen } = seenIn(readRecording('events', await played(baseCommand('repaired'), ['barrier/six-steps'])), known);
  const [whole] = seen as [Seen];
  const refusalAfter = (does: string, notReady: boolean): Seen => {
    const events = whole.events.slice(0, whole.events.findIndex(({ event }) => event.does === does) + 1);
    const on = events.at(-1)?.event.on ?? '';
    const event = { does: 'refuses proposal', caller: 'lease9', registered: true, notReady, on };
    const extent = { ...whole.extent, callers: [...whole.extent.callers, 'lease9'] };
    return { ...whole, extent, events: [...events, { event, op: 'propose', step: null }] };
  };
  const traces = [refusalAfter('leads', true), refusalAfter('leads', false), refusalAfter('takes', true)];
  const { verified } = await verifyTraces(traces, { design: 'repaired' });
  t.deepEqual(verified.map(({ refused }) => refused?.observed.event.does),
    [undefined, 'refuses proposal', 'refuses proposal']);
});

withTlc('under proposal, a barrier after a recorded cutover has no excuse, with or without the repairs', async (t) => {
  const verifiedOn = async (command: readonly string[]) => {
    const text = await played(command, ['barrier/six-steps', 'append/call-behind-the-cutover'], 'proposal');
    const { design, verified, outside } = await verifyRecording({ name: 'events.ndjson', text }, known);
    const refused = verified.filter((one) => one.refused !== null).map(({ scenario }) => scenario);
    return { design, refused, excuses: outside.map(({ excuse }) => excuse) };
  };
  for (const base of ['proposal', 'repaired'] as const) {
    const { refused } = await verifiedOn(mutantCommand('without-retry-finds-cutover', base));
    t.deepEqual(refused, ['append/call-behind-the-cutover'], base);
  }
  // This reference claims the profile `repaired` in its handshake.
  t.deepEqual(await verifiedOn(baseCommand('repaired')),
    { design: 'proposal', refused: [], excuses: ['repaired-design', 'repaired-design'] });
});

test('a file that is no recording is refused with its line', (t) => {
  t.throws(() => readRecording('x.ndjson', '{"type":"hello'), { message: 'x.ndjson: line 1: expected JSON, got the end after "o"' });
  t.throws(() => readRecording('x.ndjson', ''), { message: /does not name its profile/ });
  const safety = '{"type":"start","process":1,"pid":7}\n'
    + '{"type":"stop","process":1,"code":0,"signal":null,"stderr_bytes":0,"stderr":null}\n';
  t.throws(() => readRecording('x.ndjson', safety), { message: /of the profile "safety"\. .* 6E adapters only/ });
});
