/**
 * Replays: a scenario played step by step, what a run leaves in `fail/`, and what is no transcript. More scenarios are in
 * replay-scenarios.test.ts, transcripts that are sent again in kept-cases.test.ts.
 */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { InputError } from '../../spec/common/errors.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { readTranscript, Transcripts } from '../../conformance/driver/transcripts.js';
import { ReplayedIds } from '../../conformance/runner/replay/ids.js';
import { changes } from '../../conformance/shared/changes.js';
import { cutcheck } from '../support/command.js';
import { stepsOf } from '../support/replay-command.js';
import { home } from '../support/puppet-run.js';

// ── Scenarios ───────────────────────────────────────────────────────────────────────────────────────────────────

test.serial('a scenario of the suite is shown step by step: requests, answers, what changed, checks', async (t) => {
  const { code, stdout, stderr } = await cutcheck(['replay', 'start/applies-nothing']);
  t.deepEqual([code, stderr], [0, '']);
  t.regex(stdout, /^scenario start\/applies-nothing\n.+\ncutcheck reference .* · profile repaired · disk dir · seed [0-9a-f]{16}\n/);
  t.regex(stdout, /^step 3 · n1 learns the commit index\.\n {4}→ n1 commit \{to: "5"\}\n {4}← ok \{\} [\d.]+ ms\n {4}~ n1 log\.commit "0" → "5"$/m);
  t.regex(stdout, /^ {4}passed start\/applies-nothing\/nothing-applied · base\/start$/m);
  t.regex(stdout, /^nothing failed · 3 checks: 3 passed · invariants: 9 kept$/m);
  t.notRegex(stdout, /reset|\u001b/);
  t.deepEqual(stepsOf(stdout), [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
  t.false(stdout.split('\n').some((line) => /[0-9a-f]{40}/.test(line)), 'long values are cut');
});

// ── What is kept ────────────────────────────────────────────────────────────────────────────────────────────────

test('a few failing cases are kept, under safe names, and what nobody demands takes not all the places', (t) => {
  const out = join(home, 'kept');
  mkdirSync(join(out, 'fail'), { recursive: true });
  for (const name of ['old.ndjson', 'mine.txt']) writeFileSync(join(out, 'fail', name), '');
  const transcripts = new Transcripts(out, (id) => id === 'unknown/one' ? null : { title: 'a title', steps: ['n1 open'] });
  t.deepEqual(readdirSync(join(out, 'fail')), ['mine.txt'], 'what a former run left is gone, and nothing else');
  const kept: string[] = [];
  const see = (event: RunEvent): void => {
    const event_ = transcripts.see(event);
    if (event_ !== null) kept.push(event_.case);
  };
  let id = 0;
  const play = (of: string, check: string | null): void => {
    id += 1;
    see({ type: 'request', process: 1, id, op: 'open', args: { disk: 'virtual' }, node: 'n1', case: of, step: 1 });
    see({ type: 'reply', process: 1, id, ms: 1, reply: { id, ok: {} } });
    see({ type: 'verdict', check: 'x/y/passes', case: of, verdict: 'passed' });
    if (check !== null) see({ type: 'verdict', check, case: of, verdict: 'failed', failure: { kind: 'answer', expected: 'a', got: 'b' } });
  };
  see({
    type: 'run', schema: 1, suite: '1', digest: 'd', profile: 'repaired', seed: 'ab', slow: 1, at: 'now', command: ['x'], again: { options: [], command: null }, selection: { run: [], skip: [], fail_fast: false },
  });
  const planned = (check: string, required: boolean) => ({ id: check, clause: 'base/applied-index', kind: 'scenario' as const, cases: 1, required, run: 'sent' as const });
  see({ type: 'plan', level: 'L1', checks: [planned('x/y/demanded', true), planned('x/y/beside', false)], required_clauses: [], unjudged: [], not_ours: 0, notes: [] });
  play('x/passes', null);
  play('unknown/one', 'x/y/demanded');
  play('x/y@once-more', 'x/y/demanded');
  play('x/y@virtual:a b/../c#1+power', 'x/y/demanded');
  play('x/y@virtual:a b/../c.1+power', 'x/y/demanded');
  for (let nth = 0; nth < 30; nth += 1) play(`x/beside-${nth}`, 'x/y/beside');
  for (let nth = 0; nth < 60; nth += 1) play(`x/demanded-${nth}`, 'x/y/demanded');
  see({ type: 'end', ms: 1, problem: null, stopped: null });
  t.is(kept.length, 50);
  t.is(kept.filter((each) => each.startsWith('x/beside')).length, 20);
  t.deepEqual(kept.slice(0, 2), ['x/y@virtual:a b/../c#1+power', 'x/y@virtual:a b/../c.1+power']);
  const names = readdirSync(join(out, 'fail')).filter((name) => name.endsWith('.ndjson'));
  t.is(names.length, 50);
  t.true(names.every((name) => /^[\w.+-]+$/.test(name)));
  t.deepEqual(names.filter((name) => name.startsWith('x_y')), ['x_y.virtual.a.b_.._c.1+power-2.ndjson', 'x_y.virtual.a.b_.._c.1+power.ndjson']);
  t.false(existsSync(join(out, 'c.1+power.ndjson')));
});

test('a transcript that is none says which line', (t) => {
  const head = JSON.stringify({
    type: 'transcript', schema: 1, suite: '0', digest: 'd', scenario: 's/t', title: 't', case: 's/t', profile: 'repaired', seed: 'ab', slow: 1, disk: 'dir', sync: false, crash: [], steps: [],
    failures: [{ check: 'c', clause: 'x', required: true, kind: 'answer', expected: 'a', got: 'b' }],
  });
  const request = '{"type":"request","process":1,"id":1,"op":"open","args":{},"node":"n1"}';
  const table: [text: string, sentence: RegExp][] = [
    ['{"type":"transcript","schema":1}', /^f: line 1: expected the head .*, got a head that is none \(suite: /],
    [`${head}\nno`, /^f: line 2: expected JSON, got "no"$/],
    [`${head}\n\n{"type":"end","ms":1,"problem":null,"stopped":null}`, /^f: line 3: expected a request, a reply, .*, got "end"$/],
    [`${head}\n{"type":"request"}`, /^f: line 2: expected a request, .*, got "request" \(process: /],
    [`${head}\n{"type":"reply","process":1,"id":1,"ms":1}`, /^f: line 2: expected the answer to an earlier request, got one to 1$/],
    [`${head}\n${request.replace('"n1"', '"../n1"')}`, /^f: line 2: expected the name of a node, got "\.\.\/n1"$/],
  ];
  for (const [text, sentence] of table) t.throws(() => readTranscript('f', text), { instanceOf: InputError, message: sentence });
  t.is(readTranscript('f', `${head}\n${request}\n`).exchanges.length, 1);
});

test('differences are told member by member', (t) => {
  t.deepEqual(changes({ a: 1 }, { a: 1 }), []);
  t.deepEqual(changes({ a: { b: '1' }, gone: true }, { a: { b: '2' }, came: null }), [
    { member: 'a.b', before: '1', after: '2' }, { member: 'gone', before: true }, { member: 'came', after: null },
  ]);
  t.deepEqual(changes({ keys: [{ id: 1, epoch: 0 }] }, { keys: [{ id: 1, epoch: 1 }] }), [{ member: 'keys[0].epoch', before: 0, after: 1 }]);
  t.deepEqual(changes({ rows: ['a', 'b'] }, { rows: ['b', 'c', 'd'] }), [{ member: 'rows[0]', before: 'a' }, { member: 'rows[1]', after: 'c' }, { member: 'rows[2]', after: 'd' }]);
  t.deepEqual(changes([1, 1], [1]), [{ member: '', before: [1, 1], after: [1] }]);
});

test('a replay keeps the ids of tickets, cutover calls and admin calls apart', (t) => {
  const ids = new ReplayedIds();
  const request = (op: string) => ({ type: 'request', process: 1, id: 1, op, node: 'n1', args: {} } as const);
  ids.learn(request('admin'), { call: '7', next: { cutover: '7' } }, { call: 'a', next: { cutover: 'c' } });
  ids.learn(request('state'), { tickets: [{ ticket: '7' }] }, { tickets: [{ ticket: 't' }] });
  t.deepEqual(ids.translate(request('admin.poll'), { call: '7' }), { call: 'a' });
  t.deepEqual(ids.translate(request('cutover.step'), { call: '7' }), { call: 'c' });
  t.deepEqual(ids.translate(request('state'), { cutover: '7', tickets: [{ ticket: '7' }] }),
    { cutover: '7', tickets: [{ ticket: 't' }] });
});
