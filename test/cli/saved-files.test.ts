/** Files as people save them: in another encoding, with another ending, in a folder, or with one mistake. */
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import { InputError } from '../../spec/common/errors.js';
import { parseJson } from '../../conformance/shared/read-json.js';
import { readText } from '../../conformance/shared/read-text.js';
import { loadScenarios } from '../../conformance/suite/scenarios/load.js';
import { importDirectory } from '../../conformance/suite/vectors/import.js';
import { goodScenario } from '../support/good-scenario.js';
import { manyCommands } from '../support/many-commands.js';
import { spoiled } from '../support/golden-files.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

let count = 0;
function folderOf(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = join(home, `${count += 1}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test('a mistake in JSON is named with its line, and what stands there', (t) => {
  const said = (text: string, line?: number): string => t.throws(() => parseJson('f', text, line), { instanceOf: InputError })?.message ?? '';
  t.is(said('{\n  "a": 1,\n}'), 'f: line 3: expected JSON, got "}" after ","');
  t.is(said('{\r\n  "a": 1\r\n  "b": 2\r\n}'), 'f: line 3: expected JSON, got \'"\' after "1"');
  t.is(said('{"a": yes}'), 'f: line 1: expected JSON, got "yes" after ":"');
  t.is(said('{"a": [1, 2', 7), 'f: line 7: expected JSON, got the end after "2"');
  t.is(said('{"a": "x\ty"}'), 'f: line 1: expected JSON, got "\\x09" after "x"');
  t.is(said('{\n "a": {"b": "\\\\", "c": 1},\n "a": 2\n}'), 'f: line 3: expected each member once, got "a" twice');
  t.deepEqual(parseJson('f', '[{"a": "\\": ", "b" : {"a": "\\\\"}}, {"a": ""}]'), [{ a: '": ', b: { a: '\\' } }, { a: '' }]);
});

test('a text file above the limit is refused by its size, whatever it holds', (t) => {
  const file = join(folderOf({ large: Buffer.from([0xc3, 0x28]) }), 'large');
  truncateSync(file, (512 << 20) + 1);
  t.throws(() => readText(file), { instanceOf: InputError, message: /large: expected a file of up to 512 MB/ });
});

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

test('scenarios are read with any ending and encoding, and one in a deeper folder is refused, not left out', (t) => {
  const named = (id: string): string => JSON.stringify({ ...goodScenario(), id });
  const own = (files: Readonly<Record<string, string | Buffer>>): string[] => loadScenarios({ extra: folderOf(files) }).flatMap(({ scenario: { id } }) => id.startsWith('extra/') ? [id] : []);
  t.deepEqual(own({ 'mine/one.json': named('mine/one'), 'mine/two.JSON': utf16(named('mine/two')), 'three.Json': `\ufeff${named('any/three')}\r\n`, 'notes.txt': '', 'mine/._one.json': 'x' }), ['extra/any/three', 'extra/mine/one', 'extra/mine/two']);
  t.throws(() => own({ 'mine/one.json': named('mine/one'), 'mine/sub/two.json': named('mine/two') }), { instanceOf: InputError, message: /mine\/sub\/two\.json: expected it in .* or a folder there, got it in a deeper folder, where it is not read: move it$/ });
});

test('the same holds for vectors, and a member that stands twice is refused', (t) => {
  const text = JSON.stringify(spoiled(() => {}));
  t.is(importDirectory(folderOf({ 'mine.JSON': utf16(text) })).length, 1);
  t.throws(() => importDirectory(folderOf({ 'mine.json': text, 'sub/more.json': text })), { instanceOf: InputError, message: /sub\/more\.json: expected it in .*\d, got it in a deeper folder/ });
  t.throws(() => importDirectory(folderOf({ 'mine.json': text.replace('"input":', '"input":{},\n"input":') })), { instanceOf: InputError, message: /mine\.json: line 2: expected each member once, got "input" twice$/ });
});

test('recordings, expected results and events give the same result in any encoding', async (t) => {
  const head = JSON.stringify({
    type: 'transcript', schema: 1, suite: '0', digest: 'd', scenario: 's/t', title: 't', case: 's/t', profile: 'repaired', seed: 'ab', slow: 1, disk: 'dir', sync: false, crash: [], steps: [],
    failures: [{ check: 'c', clause: 'x', required: true, kind: 'answer', expected: 'a', got: 'b' }],
  });
  const table: readonly (readonly [args: (file: string) => readonly string[], name: string, text: string, says: RegExp])[] = [
    [(file) => ['replay', file], 'one.ndjson', `${head}\n`, /^failing case s\/t\n/],
    [(file) => ['trace', 'verify', file], 'one.ndjson', `${head}\n`, /^not covered: .*\(s\/t\)\n/],
    [(file) => ['check', file], 'expected.json', '{"configurations": []}\n', /configurations: Too small/],
  ];
  for (const [args, name, text, says] of table) {
    const folder = folderOf({ 'clean': '', [`0/${name}`]: text, [`1/${name}`]: `\ufeff${text.replaceAll('\n', '\r\n')}`, [`2/${name}`]: utf16(text) });
    for (const { stdout, stderr } of await manyCommands(['0', '1', '2'].map((place) => args(join(folder, place, name))), home)) t.regex(stdout + stderr, says);
  }
  const deep = `{"a": ${'['.repeat(10_000)}${']'.repeat(10_000)}}`;
  const wrong = folderOf({ 'expected.json': '{"configurations": [],}', 'deep.ndjson': `{"a": 1}\n${deep}`, 'a.tla': '' });
  const said = await manyCommands([['check', join(wrong, 'expected.json')], ['check', join(wrong, 'nothing.json')], ['trace', 'verify', join(wrong, 'deep.ndjson'), '--module', join(wrong, 'a.tla')]], home);
  t.deepEqual(said.map(({ code, stderr }) => [code, stderr.replaceAll(`${wrong}/`, '')]), [
    [2, 'cutcheck: expected.json: line 1: expected JSON, got "}" after ","\n'],
    [2, 'cutcheck: nothing.json: expected a JSON file with expected results, and there is none; --record writes one\n'],
    [2, 'cutcheck: deep.ndjson: expected at most 64 levels of nesting, got more\n'],
  ]);
});
