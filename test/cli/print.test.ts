/** What commands print: text from outside stays text on a terminal, in every place, and colours of our own stay colours. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { jsonText, printable } from '../../spec/common/text.js';
import { manyCommands } from '../support/many-commands.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** Colours, a bell, the control character of eight bits that begins a command, another direction, and a line of its own. */
const EVIL = '\u001b[31mred\u0007 \u009b2J \u202egnp.exe\u2066\nconformant';
const OBEYED = /[^\P{Cc}\n]|[\u202a-\u202e\u2066-\u2069]/u;

test('all that a terminal obeys is made visible', (t) => {
  t.is(printable(EVIL), '\\x1b[31mred\\x07 \\x9b2J \\x202egnp.exe\\x2066\\x0aconformant');
  t.deepEqual(JSON.parse(jsonText({ [EVIL]: [EVIL] }, 2)), { [EVIL]: [EVIL] });
  t.notRegex(jsonText({ [EVIL]: [EVIL] }, 2), OBEYED);
});

test('no command sends text of a user to the terminal as it is', async (t) => {
  const file = (name: string, ...objects: readonly object[]): string => {
    writeFileSync(join(home, name), objects.map((one) => JSON.stringify(one)).join('\n'));
    return join(home, name);
  };
  const calls = file('calls.jsonl', { key: EVIL, does: 'write', value: `a${EVIL}`, start: 1, end: 2 }, { key: EVIL, does: 'write', value: `b${EVIL}`, start: 3, end: 4 }, { key: EVIL, does: 'read', value: `a${EVIL}`, start: 5, end: 6 });
  const twice = file('twice.jsonl', { key: 'k', does: 'write', value: EVIL, start: 1, end: 2 }, { key: 'k', does: 'write', value: EVIL, start: 3, end: 4 });
  const log = file('log.jsonl', { index: 7, term: 2, form: 'cutover', group: EVIL }, { index: 8, form: 'sealed', nonce: EVIL, group: EVIL }, { index: 9, form: 'sealed', nonce: EVIL, group: EVIL });
  const scenario = {
    $schema: 'urn:cutcheck:schema:scenario:1', id: 'mine/evil', title: EVIL, level: 'L1', since: '0.1.0', keys: { storage: 7, raft: 8 }, entries: { poison: { plain: { text: EVIL } } },
    steps: [{ on: 'n1', op: 'open' }, { on: 'n1', op: 'append', entries: ['poison'], checks: [{ check: 'one', clause: 'base/log-append', says: EVIL, expect: { ok: {} } }] }],
  };
  mkdirSync(join(home, 'own/mine'), { recursive: true });
  file('own/mine/evil.json', scenario);
  writeFileSync(join(home, 'no.json'), EVIL);
  const lines = [
    ['audit', calls], ['audit', '--json', calls], ['audit', twice], ['audit', log], ['audit', join(home, 'no.json')], ['audit', EVIL],
    ['show', 'extra/mine/evil', '--scenarios', join(home, 'own')], ['show', 'extra/mine/evil', '--json', '--scenarios', join(home, 'own')], ['list', `--${EVIL}`], [EVIL], ['admin', EVIL], ['explain', EVIL], ['log', EVIL],
    ['replay', join(home, 'own/mine/evil.json')], ['trace', 'verify', join(home, 'no.json')], ['check', join(home, 'no.json')], ['admin', 'put', 'k', 'v', '--endpoint', EVIL],
  ];
  for (const [at, { stdout, stderr }] of (await manyCommands(lines, home)).entries()) {
    t.true(stdout.length + stderr.length > 0, lines[at]?.join(' '));
    t.notRegex(stdout + stderr, OBEYED, lines[at]?.join(' '));
  }
});
