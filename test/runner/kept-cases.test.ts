/** The failing cases that a run keeps in `fail/`, and what comes when they are sent again: to the same adapter, to a sound one, and with their deaths. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readTranscript, transcriptLine } from '../../conformance/driver/transcripts.js';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import type { ReplayEvent, ReplayOptions } from '../../conformance/runner/replay/replay.js';
import { replayTranscript } from '../../conformance/runner/replay/resend.js';
import { mutantCommand as mutant } from '../support/bundled-adapters.js';
import { cutcheck } from '../support/command.js';
import { stepsOf } from '../support/replay-command.js';
import { home, judged, replica, suiteOf, type Small } from '../support/puppet-run.js';
import { runReference } from '../support/reference-run.js';
import { filtered } from '../support/reply-filter.js';
import { boot, keys } from '../support/small-scenarios.js';

test.serial('a failing case is kept, and its replay fails in the same way with the mutant, and not with the reference', async (t) => {
  // On a virtual disk, and on real files that the scenario edits.
  const table: [id: string, more: string[], scenario: string, differs: RegExp][] = [
    ['commit-survives-restart', ['--virtual'], 'start/applies-nothing', /^ {4}differs from the recording: ok\.applied "5" → "3"/m],
    ['foreign-log-opens', [], 'identity/identity-file', /^ {4}differs from the recording: ok \{\} → gone, refused \{reasons: \["log-identity-differs"\]/m],
  ];
  for (const [id, more, scenario, differs] of table) {
    const out = join(home, `fail-${id}`);
    const command = mutant(id, ...more);
    const ran = await cutcheck(['run', '--run', `${scenario}/*`, '--out', out, '--', ...command]);
    t.is(ran.code, 1, ran.stderr);
    const [name = ''] = readdirSync(join(out, 'fail'));
    t.is(name, `${scenario.replace('/', '_')}.ndjson`);
    const file = join(out, 'fail', name);
    const report = reportSchema.parse(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')));

    const [head, ...lines] = readFileSync(file, 'utf8').trim().split('\n');
    t.like(JSON.parse(head ?? ''), { type: 'transcript', schema: 1, scenario, case: scenario, profile: 'repaired', seed: report.seed, crash: [] });
    t.true([head ?? '', ...lines].every((line) => transcriptLine.safeParse(JSON.parse(line)).success));
    const log = readFileSync(join(out, 'events.ndjson'), 'utf8').split('\n').filter((line) => lines.includes(line));
    t.deepEqual(lines, log, 'line for line as in the log');

    const same = await cutcheck(['replay', file, '--', ...command]);
    t.is(same.code, 1, same.stdout + same.stderr);
    t.regex(same.stdout, /^Failures in the recording:\n {4}same again /m);
    t.regex(same.stdout, /^failed · 0 of \d+ answers differ from the recording$/m);
    const other = await cutcheck(['replay', file]);
    t.is(other.code, 0, other.stdout + other.stderr);
    t.regex(other.stdout, differs);
    t.regex(other.stdout, /^ {4}different now /m);

    const early = await cutcheck(['replay', file, '--step', '--', ...command], { input: '\nq\n' });
    t.is(early.code, 0);
    t.deepEqual(stepsOf(early.stdout), [1, 2]);
    t.regex(early.stdout, /^ {4}not reached /m);
  }
  // The next run into the same place leaves nothing of it.
  const out = join(home, 'fail-commit-survives-restart');
  t.is((await cutcheck(['run', '--run', 'start/applies-nothing/*', '--out', out])).code, 0);
  t.deepEqual(readdirSync(join(out, 'fail')), []);
});

const dying: Small = {
  id: 'toy/dying', crashable: true, keys,
  entries: {
    ...boot,
    cut: { plain: { cutover: { key: 'raft-1', proposer: { node: 'n1', epoch: 0 } } } },
  },
  steps: [
    { on: 'n1', op: 'open' },
    { on: 'n1', op: 'append', entries: ['boot', 'cut'] },
    { on: 'n1', op: 'commit', to: 'last' },
    { on: 'n1', op: 'apply' },
    { on: 'n1', op: 'state', checks: [{ check: 'applied', clause: 'base/applied-index', says: 'Both are applied.', expect: { ok: { applied: '2' } } }] },
  ],
};

async function resent(text: string, command: readonly string[], more: Partial<ReplayOptions> = {}): Promise<{ failed: boolean; events: ReplayEvent[] }> {
  const transcript = readTranscript('kept.ndjson', text);
  const { profile, seed, digest } = transcript.head;
  const events: ReplayEvent[] = [];
  const { failed } = await replayTranscript(transcript, { command, profile, seed, digest, slow: 4, onEvent: (event) => events.push(event), pace: () => Promise.resolve(true), ...more });
  return { failed, events };
}

test.serial('the case of a crash is sent again with its deaths', async (t) => {
  const out = join(home, 'crashes');
  const { report, events } = await judged(replica('third-state'), suiteOf(dying), { out, crash: 'fsm', slow: 4, profile: 'proposal' });
  const kept = events.flatMap((event) => event.type === 'kept' ? [event] : []);
  const deadly = kept.filter(({ file }) => readFileSync(file, 'utf8').includes('exited with code 86'));
  t.true(kept.length > 0 && deadly.length > 0, kept.map((each) => each.case).join(' '));
  t.true(report.failures.filter(({ case: id }) => kept.some((each) => each.case === id)).every(({ replay }) => replay !== undefined));
  for (const { file, case: id } of [...kept.slice(0, 3), ...deadly.slice(0, 2)]) {
    const text = readFileSync(file, 'utf8');
    const { head } = readTranscript(file, text);
    t.is(head.case, id);
    t.like(head.crash[0], { node: 'n1', point: 'fsm' });
    const same = await resent(text, replica('third-state'));
    t.deepEqual([...new Set(same.events.flatMap((event) => event.type === 'again' ? [event.came] : []))], ['again'], id);
    t.is(same.failed, head.failures.some(({ required }) => required));
    t.is(same.events.filter(({ type }) => type === 'differs').length, 0, id);
    const sound = await resent(text, replica('well'));
    t.true(sound.events.some(({ type }) => type === 'differs'), id);
  }
});

test.serial('an adapter that breaks down where it answered ends the replay', async (t) => {
  const out = join(home, 'broken');
  const { events } = await judged(replica('chain-wrong'), suiteOf(dying), { out, slow: 4 });
  const file = events.flatMap((event) => event.type === 'kept' ? [event.file] : [])[0] ?? '';
  const { failed, events: told } = await resent(readFileSync(file, 'utf8'), replica('apply-exits'));
  t.true(failed);
  const stopped = told.find((event) => event.type === 'stopped');
  t.regex(stopped?.type === 'stopped' ? stopped.got : '', /exited with code 3.*, but it answered in the recording/);
});

test.serial('an adapter that dies where it hung in the recording fails the replay', async (t) => {
  const { events } = await judged(replica('apply-exits'), suiteOf(dying), { out: join(home, 'hung'), slow: 4 });
  const file = events.flatMap((event) => event.type === 'kept' ? [event.file] : [])[0] ?? '';
  const hung = readFileSync(file, 'utf8').replace(/("type":"breakdown".*?"kind":)"exited"/, '$1"timed-out"');
  const { failed, events: told } = await resent(hung, replica('apply-exits'));
  t.true(failed);
  t.true(told.some((event) => event.type === 'stopped' && event.got.endsWith('unlike in the recording')));
});

test.serial('behind a failure that came out in another way nothing counts as the same again', async (t) => {
  const out = join(home, 'led-away');
  t.is((await cutcheck(['run', '--run', 'barrier/six-steps/*', '--out', out, '--', ...mutant('without-gate-users', '--virtual')])).code, 1);
  const file = join(out, 'fail', 'barrier_six-steps.ndjson');
  const same = await cutcheck(['replay', file, '--', ...mutant('without-gate-users', '--virtual')]);
  t.regex(same.stdout, /^failed · 0 of \d+ answers differ from the recording$/m);
  const other = await cutcheck(['replay', file]);
  t.is(other.code, 0, other.stdout);
  t.regex(other.stdout, /^ {4}different now barrier\/six-steps\/holds-users · /m);
  t.regex(other.stdout, /^ {4}different before it barrier\/six-steps\/all-equal · /m);
});

test.serial('a fault that the recording lacks fails a replay, unless a repair invalidates the request', async (t) => {
  const out = join(home, 'faults');
  await runReference(['--composition', 'proposal'], { run: ['holes/{h7,h11}/*'], out });
  for (const name of ['holes_h7', 'holes_h11']) {
    const text = readFileSync(join(out, 'fail', `${name}.ndjson`), 'utf8');
    const withFaultAt = (faulty: string) => resent(text, ['cutcheck', 'reference', '--virtual'],
      { start: filtered(({ op }) => op === faulty ? { fault: { message: 'a new bug' } } : undefined) });
    const repaired = await withFaultAt('none');
    t.true(repaired.events.some((event) => event.type === 'reply' && event.reply?.['fault'] !== undefined));
    t.false(repaired.failed);
    for (const op of ['commit', 'reset']) t.true((await withFaultAt(op)).failed, `${name} ${op}`);

    // A repair excuses the faults of the requests that it invalidates, but no panic.
    const invalid = repaired.events.find((event) => event.type === 'reply' && event.reply?.['fault'] !== undefined);
    const panic = { fault: { message: 'a new bug', panic: true } };
    const requests = repaired.events.flatMap((event) => event.type === 'request' ? event : []);
    const at = requests.findIndex(({ id }) => invalid?.type === 'reply' && id === invalid.id);
    const op = requests[at]?.op;
    const nth = requests.slice(0, at + 1).filter((one) => one.op === op).length;
    const panics = filtered((request, _ok, earlier) =>
      request.op === op && earlier.filter((one) => one.op === op).length === nth ? panic : undefined);
    t.true((await resent(text, ['cutcheck', 'reference', '--virtual'], { start: panics })).failed, `${name} panic`);
  }
});

test('a ticket is asked for under the name that the node gives it now', async (t) => {
  const head = {
    type: 'transcript', schema: 1, suite: '0', digest: 'd', scenario: 's/t', title: 't', case: 's/t', profile: 'repaired', seed: 'ab', slow: 1, disk: 'virtual', sync: false, crash: [], steps: ['one', 'two'],
    failures: [{ check: 's/t/c', clause: 'base/read-context', required: true, kind: 'answer', expected: 'a', got: 'b', step: { number: 2, node: 'n1', op: 'admit' } }],
  };
  const node = join(home, 'tickets.cjs');
  writeFileSync(node, `require('readline').createInterface({ input: process.stdin }).on('line', (text) => {
    const { id, op, args } = JSON.parse(text);
    const say = (outcome) => process.stdout.write(JSON.stringify({ id, ...outcome }) + '\\n');
    if (op === 'hello') say({ ok: { protocol: 1, implementation: { name: 'tickets' }, level: 'L2', profile: 'repaired', formats: {} } });
    else if (op === 'propose') say({ ok: { ticket: 'new' } });
    else if (op === 'admit') say(args.ticket === 'new' ? { ok: { index: '1' } } : { refused: { reasons: ['unknown'] } });
    else if (op === 'bye') { say({ ok: {} }); process.exit(0); }
    else say({ unsupported: { what: op } });
  });`);
  const text = [
    head,
    { type: 'request', process: 3, id: 1, op: 'propose', args: {}, node: 'n1', case: 's/t', step: 1 }, { type: 'reply', process: 3, id: 1, ms: 1, reply: { id: 1, ok: { ticket: 'old' } } },
    { type: 'request', process: 3, id: 5, op: 'admit', args: { ticket: 'old' }, node: 'n1', case: 's/t', step: 2 }, { type: 'reply', process: 3, id: 5, ms: 1, reply: { id: 5, ok: { index: '1' } } },
  ].map((line) => JSON.stringify(line)).join('\n');
  const { failed, events } = await resent(text, [process.execPath, node]);
  t.true(failed);
  t.deepEqual(events.filter(({ type }) => type === 'differs' || type === 'stopped'), []);
});
