/** An error of the store fails `trace verify` wherever it is in the run, unless the run has excused it by name. */
import test from 'ava';
import { baseCommand } from '../../conformance/driver/process/bundled.js';
import { readRecording, seenIn, type Outside } from '../../conformance/models/recording.js';
import { known, played } from '../support/recorded.js';

const MARKED = 'barrier/six-steps';
const UNMARKED = 'append/rotated-key';

type Line = Readonly<Record<string, unknown>>;

async function logOf(id: string): Promise<Line[]> {
  const text = await played(baseCommand('proposal'), [id], 'proposal');
  return text.split('\n').map((line) => JSON.parse(line) as Line);
}

/** The log with other events in the place of the first reply to `op`. */
function injected(log: readonly Line[], op: string, ...answers: Line[]): Line[] {
  const { process, id } = log.find((line) => line['op'] === op) ?? {};
  const at = log.findIndex((line) => line['type'] === 'reply' && line['process'] === process && line['id'] === id);
  if (at === -1) throw new Error(`expected a reply to "${op}" in the log, found none`);
  return log.toSpliced(at, 1, ...answers.map((answer) => ({ process, id, ms: 1, ...answer })));
}

const outsideOf = (log: readonly Line[]): readonly Outside[] =>
  seenIn(readRecording('events', log.map((line) => JSON.stringify(line)).join('\n')), known).outside;
const failedIn = (log: readonly Line[]): string[] =>
  outsideOf(log).filter(({ fault }) => fault).map(({ scenario }) => scenario);

const reply = (outcome: Line): Line => ({ type: 'reply', reply: outcome });
const EXCEPTION = reply({ fault: { message: 'boom' } });
const UNSUPPORTED = reply({ unsupported: { what: 'this' } });
const exit = (blamed?: string): Line => ({ type: 'breakdown', kind: 'exited', detail: 'exited', case: blamed });

for (const id of [MARKED, UNMARKED]) {
  test(`each error at each kind of request fails the validation of ${id}`, async (t) => {
    const log = await logOf(id);
    t.deepEqual(failedIn(log), []);
    const anywhere = [
      EXCEPTION, exit(id), { type: 'reply', malformed: 'two outcomes' },
      { type: 'breakdown', kind: 'timed-out', detail: 'hung' },
      { type: 'breakdown', id: null, kind: 'garbage', detail: '?' },
    ];
    const ofNode = [UNSUPPORTED, reply({ unknown: {} }), reply({ ok: { applied: true } })];
    const ofCleanUp = [reply({ refused: { reasons: ['not-leader'] } })];
    for (const [op, more] of Object.entries({ open: [UNSUPPORTED], state: ofNode, reset: ofCleanUp, bye: ofCleanUp })) {
      for (const error of [...anywhere, ...more]) {
        t.deepEqual(failedIn(injected(log, op, error)), [id], `${op}: ${JSON.stringify(error)}`);
      }
    }
  });
}

test('an error that only its event reports fails the validation, also in a vector', async (t) => {
  const log = await logOf(MARKED);
  const error = { type: 'error', case: 'sidecar/one', kind: 'malformed', got: 'no outcome' };
  t.deepEqual(failedIn(log.toSpliced(-1, 0, error)), ['sidecar/one']);
});

test('what the protocol allows is no error', async (t) => {
  const log = await logOf(MARKED);
  for (const [op, answer] of [['reset', UNSUPPORTED], ['bye', exit()], ['open', exit()], ['hello', exit()]] as const) {
    t.deepEqual(failedIn(injected(log, op, answer)), [], op);
  }
});

test('--skip and an old kit excuse their own error, and the profile none', async (t) => {
  const log = await logOf(MARKED);
  const stop = { case: MARKED, what: 'step', kind: 'fault', got: 'boom' };
  const excusedBy = (excuse: string): Line[] => injected(log, 'apply', EXCEPTION)
    .map((line) => line['type'] === 'scenario' ? { ...line, excused: [{ ...stop, excuse }] } : line);
  t.like(outsideOf(excusedBy('skip')), [{ excuse: 'skip', fault: undefined }]);
  for (const excuse of ['profile', 'run', 'milestone']) t.deepEqual(failedIn(excusedBy(excuse)), [MARKED], excuse);
  t.deepEqual(failedIn(injected(excusedBy('skip'), 'bye', exit(MARKED))), [MARKED]);

  const ofOldKit = injected(log, 'apply', EXCEPTION, { type: 'excused', excused: { ...stop, excuse: 'old-kit' } });
  t.like(outsideOf(ofOldKit), [{ excuse: 'old-kit', fault: undefined }]);
  for (const op of ['open', 'reset']) t.deepEqual(failedIn(injected(ofOldKit, op, EXCEPTION)), [MARKED], op);

  // A log of today reports the same exception three times.
  const exception = { message: 'boom', stack: [], stderr: [] };
  const told = [{ type: 'fault', case: MARKED, exception }, { ...stop, type: 'error' }];
  const excused = { type: 'excused', excused: { ...stop, excuse: 'old-kit' } };
  t.deepEqual(failedIn(injected(log, 'apply', EXCEPTION, ...told, excused)), []);
});
