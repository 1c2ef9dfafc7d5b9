/** Traces against the model: what the reference does is explained. What is not, trace-rules.test.ts shows of each rule. */
import test from 'ava';
import { readRecording, seenIn, verifyRecording } from '../../conformance/models/recording.js';
import { verifyTraces, type Seen } from '../../conformance/models/trace.js';
import { baseCommand } from '../../conformance/driver/process/bundled.js';
import { known, played } from '../support/recorded.js';
import { withTlc } from '../support/with-tlc.js';

const SOME = ['barrier/six-steps', 'barrier/second-call', 'holes/h3', 'leader/crashed-behind-the-append', 'entries/leases', 'halt/again-after-restart'];

withTlc('what the reference does, the model explains; what it has no word for is told', async (t) => {
  const text = await played(baseCommand('repaired'), [...SOME, 'barrier/stale-key']);
  const { verified, outside, problem, design } = await verifyRecording({ name: 'events.ndjson', text }, known);
  t.deepEqual([design, problem], ['repaired', null]);
  t.deepEqual(verified.map(({ scenario, refused }) => [scenario, refused]).sort(), SOME.map((id) => [id, null]).sort());
  t.true(verified.every(({ events }) => events > 10));
  t.deepEqual(outside, [{ scenario: 'barrier/stale-key', why: 'a scenario that is not marked with a model' }]);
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

test('a file that is no recording is refused with its line', (t) => {
  t.throws(() => readRecording('x.ndjson', '{"type":"hello'), { message: 'x.ndjson: line 1: expected JSON, got the end after "o"' });
  t.throws(() => readRecording('x.ndjson', ''), { message: /does not name its profile/ });
  const safety = '{"type":"start","process":1,"pid":7}\n'
    + '{"type":"stop","process":1,"code":0,"signal":null,"stderr_bytes":0,"stderr":null}\n';
  t.throws(() => readRecording('x.ndjson', safety), { message: /of the profile "safety"\. .* 6E adapters only/ });
});
