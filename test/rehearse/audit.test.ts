/** `cutcheck audit`: what it finds in the logs, sidecars and calls that a cluster has left behind. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { COMMAND } from '../tools/kills/process.js';
import { audit } from '../../conformance/rehearse/audit.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

type Row = readonly [index: number, form: string, term?: number, nonce?: string];
const log = (...rows: readonly Row[]): string => rows.map(([index, form, term = 1, nonce]) => JSON.stringify({ index, term, form, ...form === 'sealed' && { nonce: nonce ?? `a${index}` } })).join('\n');
const SOUND = [[1, 'plain'], [2, 'cutover'], [3, 'sealed'], [4, 'sealed']] as const;

let count = 0;
/** Writes the files into a directory and judges it: `passed`, or what has not passed. */
function found(files: Readonly<Record<string, string | Buffer>>): string {
  const directory = join(home, `${count += 1}`);
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const wrong = audit([directory]).checks.filter(({ verdict }) => verdict !== 'passed');
  return wrong.length === 0 ? 'passed' : wrong.map(({ check, verdict, what }) => `${verdict} ${check}: ${what.replaceAll(`${directory}/`, '')}`).join('\n');
}

test('sound logs pass, and each mistake is named with its node and place', (t) => {
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n2.jsonl': log(...SOUND.slice(0, 3)) }), 'passed');
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n2.jsonl': log([1, 'plain'], [2, 'cutover'], [3, 'plain']) }), 'failed encrypted-after: n2.jsonl has a plaintext entry at 3, after the cutover at 2');
  t.is(found({ 'n1.jsonl': log([1, 'sealed'], ...SOUND.slice(1)) }), 'failed plaintext-before: n1.jsonl has an encrypted entry at 1, before the cutover at 2');
  t.is(found({ 'n1.jsonl': log(...SOUND, [5, 'cutover']) }), 'failed one-cutover: n1.jsonl has 2 cutover entries: at 2, 5');
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n2.jsonl': log([2, 'sealed'], [3, 'cutover'], [4, 'sealed']) }), 'failed one-cutover: n2.jsonl has the cutover entry at 3, but another node has it at 2');
  t.is(found({ 'n1.jsonl': log(...SOUND, [9, 'sealed', 1, 'a3']) }), 'failed no-nonce-twice: n1.jsonl at 3 and n1.jsonl at 9 have the nonce a3: reusing a nonce under one key leaks plaintext');
  t.is(found({ 'n1.jsonl': log([1, 'plain']) }), 'undecided one-cutover: no log has a cutover entry\nnot-tested no-nonce-twice: no entry has a nonce');
});

test('an entry that a later leader has replaced is nobody\'s mistake', (t) => {
  // n2 led in term 1, and was away when n1 cut over in term 2.
  t.is(found({ 'n1.jsonl': log([1, 'plain'], [2, 'cutover', 2], [3, 'sealed', 2]), 'n2.jsonl': log([1, 'plain'], [2, 'plain'], [3, 'plain']) }), 'passed');
});

test('a log without the cutover entry is judged by that of a sidecar, and a sidecar that knows of none fails', (t) => {
  const sidecar = (index: number): string => JSON.stringify({ version: 2, raft_envelope_cutover_index: index }, null, 2);
  t.is(found({ 'n1.jsonl': log([7, 'sealed'], [8, 'plain']), 'keys.json': sidecar(2) }), 'failed encrypted-after: n1.jsonl has a plaintext entry at 8, after the cutover at 2');
  t.is(found({ 'n1.jsonl': log(...SOUND), 'keys.json': sidecar(0) }), 'failed sidecars: keys.json records no cutover, but the cutover is at index 2');
});

/** The same entries in a Raft group. */
const inGroup = (group: string | number, ...rows: readonly Row[]): string => log(...rows).replaceAll('{"index"', `{"group":${JSON.stringify(group)},"index"`);

test('each Raft group is judged by itself: by its own index, and with its own nonces', (t) => {
  const [a, b] = [inGroup('a', ...SOUND), inGroup('b', [1, 'plain'], [2, 'plain'], [3, 'plain'], [4, 'plain'], [5, 'cutover'], [6, 'sealed', 1, 'a3'])];
  t.is(found({ 'n1.jsonl': `${a}\n${b}`, 'n2.jsonl': `${b}\n${a}` }), 'passed');
  t.is(found({ 'n1.jsonl': `${a}\n${inGroup(7, ...SOUND)}\n${b}\n${inGroup('b', [7, 'plain'])}` }), 'failed encrypted-after: group b: n1.jsonl has a plaintext entry at 7, after the cutover at 5');
  t.is(found({ 'n1.jsonl': `${a}\n${inGroup('b', [1, 'plain'], [9, 'cutover'], [10, 'sealed'], [11, 'cutover'])}` }), 'failed one-cutover: group b: n1.jsonl has 2 cutover entries: at 9, 11');
  t.is(found({ 'n1.jsonl': `${a}\n${inGroup('b', [1, 'plain'])}` }), 'undecided one-cutover: group b: no log has a cutover entry\nnot-tested no-nonce-twice: group b: no entry has a nonce');
  t.is(found({ 'n1.jsonl': `${a}\n${log(...SOUND, [5, 'plain'])}` }), 'failed encrypted-after: without a group: n1.jsonl has a plaintext entry at 5, after the cutover at 2');
});

test('a sidecar is compared with the log of its own Raft group', (t) => {
  const sidecar = (index: number, group?: string): string => JSON.stringify({ raft_envelope_cutover_index: index, group });
  const logs = `${inGroup('a', ...SOUND)}\n${inGroup('b', [4, 'plain'], [5, 'cutover'], [6, 'sealed'])}`;
  t.is(found({ 'n1.jsonl': logs, 'keys-a.json': sidecar(2, 'a'), 'keys-b.json': sidecar(5, 'b') }), 'passed');
  t.is(found({ 'n1.jsonl': logs, 'keys-a.json': sidecar(2, 'a'), 'keys-b.json': sidecar(2, 'b') }), 'failed sidecars: group b: keys-b.json records the cutover at index 2, but the cutover is at index 5');
  t.is(found({ 'n1.jsonl': logs, 'keys-b.json': sidecar(5) }), 'not-tested sidecars: keys-b.json does not say to which group it belongs: add "group"');
});

const call = (does: string, value: string | null, start: number, end: number | null): string => JSON.stringify({ key: 'k', does, value, start, end });

test('calls in several files are one history', (t) => {
  const writes = [call('write', 'a', 1, 2), call('write', 'b', 3, null)].join('\n');
  t.is(found({ 'c1.jsonl': writes, 'c2.jsonl': call('read', 'b', 4, 5) }), 'passed');
  t.regex(found({ 'c1.jsonl': writes, 'c2.jsonl': call('read', null, 4, 5) }), /^failed history: a value is lost: k had no value at 5, though [ab] was already stored at 2, and it did not come back$/);
});

test('files come as they come: an array, other line ends, empty rows, a mark at the start, UTF-16', (t) => {
  const bad = log([1, 'plain'], [2, 'cutover'], [3, 'plain']);
  const expected = /^failed encrypted-after: n1.json has a plaintext entry at 3/;
  const indented = bad.split('\n').map((line) => JSON.stringify(JSON.parse(line), null, 2));
  for (const text of [bad, bad.replaceAll('\n', '\r'), indented.join('\n'), `[${indented.join(',\n')}]\n`, bad.replaceAll('\n', ',\n'), bad.replaceAll('plain', 'Plain'), `[${bad.replaceAll('\n', ',')}]`, `\ufeff${bad.replaceAll('\n', '\r\n\r\n')}\r\n`, Buffer.from(`\ufeff${bad}`, 'utf16le')]) t.regex(found({ 'n1.json': text }), expected);
});

test('a log is read in any order, and with what a later leader has replaced in it', (t) => {
  // n1 has lost the beginning of its log. What n2 had at 9 was replaced.
  const n1 = log([9, 'sealed', 2, 'aa02'], [10, 'sealed', 2, 'aa04']);
  const n2: readonly Row[] = [[7, 'cutover', 1], [8, 'plain', 1], [9, 'sealed', 1, 'aa03']];
  const leak = 'failed encrypted-after: n2.jsonl has a plaintext entry at 8, after the cutover at 7';
  for (const rows of [n2, n2.toReversed()]) t.is(found({ 'n1.jsonl': n1, 'n2.jsonl': log(...rows), 'n3.jsonl': log([7, 'cutover']) }), leak);
  // All that the files of n2 still hold, in the order in which it was written.
  const files: readonly Row[] = [[7, 'cutover', 1], [8, 'sealed', 1, 'b1'], [9, 'sealed', 1, 'b2'], [8, 'sealed', 2, 'b3'], [9, 'plain', 2], [10, 'sealed', 2, 'b4']];
  t.is(found({ 'n1.jsonl': log([7, 'cutover'], [8, 'sealed', 2, 'b3']), 'n2.jsonl': log(...files) }), 'failed encrypted-after: n2.jsonl has a plaintext entry at 9, after the cutover at 7');
  t.is(found({ 'n1.jsonl': log([7, 'cutover'], [8, 'plain'], [9, 'plain'], [8, 'sealed', 2, 'b3']) }), 'passed', 'the plaintext was replaced');
});

test('the newest log tells what was committed, and not the highest term at an index', (t) => {
  // A leader of term 3 left an entry at 5 and went away; then one of term 4 committed the cutover of term 2 there (the Raft paper, figure 8).
  const sound: readonly Row[] = [[4, 'plain'], [5, 'cutover', 2], [6, 'sealed', 4], [7, 'sealed', 4]];
  const left = log([4, 'plain'], [5, 'plain', 3]);
  t.is(found({ 'n1.jsonl': log(...sound), 'n2.jsonl': log(...sound), 'n3.jsonl': left }), 'passed');
  const leaking = log(...sound, [8, 'plain', 4]);
  t.is(found({ 'n1.jsonl': leaking, 'n2.jsonl': leaking, 'n3.jsonl': left }), 'failed encrypted-after: n1.jsonl has a plaintext entry at 8, after the cutover at 5');
  t.is(found({ 'n1.jsonl': log(...sound), 'n2.jsonl': log(...sound), 'n3.jsonl': left, 'keys.json': '{"raft_envelope_cutover_index": 5}' }), 'passed', 'and with a sidecar');
  // The newest log begins late. That of n2 has an entry of it, so both agree on all before.
  t.is(found({ 'n1.jsonl': log(...sound.slice(3)), 'n2.jsonl': log(...sound), 'n3.jsonl': left }), 'passed');
});

test('a nonce is the same in capitals, with 0x and in groups; other text is compared as it is', (t) => {
  const used = (other: string): string => found({ 'n1.jsonl': log([2, 'cutover'], [3, 'sealed', 1, 'd4c0000000000000000000a1'], [4, 'sealed', 1, other]) });
  for (const same of ['D4C0000000000000000000A1', '0xd4c0000000000000000000a1', 'd4c0 0000 00000000000000a1', 'D4:C0:00:00:00:00:00:00:00:00:00:A1']) t.regex(used(same), /^failed no-nonce-twice: n1.jsonl at 3 and n1.jsonl at 4 have the nonce d4c0000000000000000000a1/, same);
  t.is(found({ 'n1.jsonl': log([2, 'cutover'], [3, 'sealed', 1, 'qrvM3e7/ABEiM0RV'], [4, 'sealed', 1, 'QRvM3e7/ABEiM0RV']) }), 'passed', 'base64 needs its capitals');
});

test('what was not read is named, and how much was judged', (t) => {
  const bad = log([1, 'plain'], [2, 'cutover'], [3, 'plain']);
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n2.jsonl': '' }), 'not-tested files: n2.jsonl is empty');
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n2.jsonl.txt': bad }), 'failed encrypted-after: n2.jsonl.txt has a plaintext entry at 3, after the cutover at 2');
  t.is(found({ 'n1.jsonl': log(...SOUND), 'n3.log': bad, '._n1.jsonl': Buffer.from([0, 5, 22, 7]) }), 'not-tested files: n3.log was not read: in a directory, only .json, .jsonl and .ndjson files are read');
  const place = join(home, 'counted');
  mkdirSync(place);
  writeFileSync(join(place, 'n1.jsonl'), log(...SOUND));
  writeFileSync(join(place, 'keys.json'), '{"raft_envelope_cutover_index": 2}');
  t.deepEqual(audit([place, join(place, 'n1.jsonl')]).judged, { logs: 1, sidecars: 1, calls: 0 });
});

test('many groups are counted, and three of them named', (t) => {
  const groups = Array.from({ length: 9 }, (_, at) => inGroup(`g${at}`, [2, 'cutover'], [3, 'plain']));
  t.regex(found({ 'n1.jsonl': groups.join('\n') }), /^failed encrypted-after: group g0: .*; group g1: .*; group g2: .*; the same check in 6 other groups$/m);
});

test('more than the memory holds is refused with a sentence', (t) => {
  writeFileSync(join(home, 'many.jsonl'), `${log(...SOUND)}\n`.repeat(100_000));
  const { status, stderr } = spawnSync(process.execPath, ['--max-old-space-size=64', COMMAND, 'audit', join(home, 'many.jsonl')], { encoding: 'utf8' });
  t.is(status, 2);
  t.regex(stderr, /many\.jsonl: expected up to \d+ entries and calls in all files, got more\. For more, give Node more memory: NODE_OPTIONS=/);
});

test('what is no such file gets a sentence that names the place', (t) => {
  const said = (text: string | Buffer): string => t.throws(() => found({ 'x.json': text }))?.message.replace(/^.*x\.json/, '') ?? '';
  t.regex(said('{"a": 1}'), /^: expected log entries \(with "form"\), client calls/);
  t.regex(said(`${log(...SOUND)}\n{"index"`), /^: line 5: expected JSON, got the end after '"'$/);
  t.regex(said(log([1, 'plain'], [2, 'clear'])), /^: line 2: form: expected one of "plain"\|"sealed"\|"cutover", got "clear"$/);
  t.is(said(call('write', 'a', 2, 1)), ': line 1: expected an end after the start');
  t.regex(said([call('write', 'a', 1, 2), call('write', 'a', 3, 4)].join('\n')), /^the value a was written twice/);
  t.regex(said([call('write', 'a', 1, 2), call('write', null, 3, 4), call('read', null, 5, 6)].join('\n')), /^: line 2: expected the value that was written, got null: a key that was deleted/);
  t.is(said(`[${log(...SOUND).replaceAll('\n', ',\n')}`), ': line 4: expected "]" after the last entry, got the end of the file: is it truncated?');
  t.is(said('{\n  "version": 1,\n  "raft_envelope_cutover_index": 7,\n}'), ': line 4: expected JSON, got "}" after ","');
  t.is(said(`${log(...SOUND)}\n${call('write', 'a', 1, 2)}`), ': line 5: index: expected a whole number, got nothing');
  t.is(said('{"index": "8.0", "form": "plain"}'), ': line 1: index: expected a whole number, got "8.0"');
  t.regex(said(Buffer.from([0x7b, 0xff, 0x00])), /^: expected text in UTF-8/);
});

test('a history of any length is judged', (t) => {
  const calls = Array.from({ length: 130_000 }, (_, at) => call(at === 0 ? 'write' : 'read', 'a', at, at + 1));
  writeFileSync(join(home, 'long.jsonl'), calls.join('\n'));
  // In a process of its own: a thread, as tests have it, may hand over more arguments.
  const { status, stdout } = spawnSync(process.execPath, [COMMAND, 'audit', join(home, 'long.jsonl')], { encoding: 'utf8' });
  t.deepEqual([status, stdout], [0, 'judged: 0 logs, 130000 client calls\npassed     history: 1 writes and 129999 reads are linearizable\nconformant\n']);
});
