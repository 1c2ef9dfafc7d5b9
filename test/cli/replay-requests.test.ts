/** `cutcheck replay --requests` shows what the suite and an adapter of the profile `safety` exchange. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { manyCommands } from '../support/many-commands.js';
import { served } from '../support/safety-command.js';
import { withStrace } from '../support/strace.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-requests-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const STORE = served('safety-small-stores', 'sessionStore');
const ELECTION = { title: 'An election', steps: [{ on: 'n1', op: 'elect' }] };

/** Writes a scenario. @returns a function from flags to the arguments of its replay */
function replayOf(name: string, scenario: object): (...flags: string[]) => string[] {
  const file = join(home, name);
  writeFileSync(file, JSON.stringify(scenario));
  return (...flags) => ['replay', file, '--slow', '5', ...flags, '--', ...STORE];
}

test('replay plays a scenario without $schema, and prints requests and replies only if asked', async (t) => {
  const replay = replayOf('elect.json', ELECTION);
  const commands = [replay(), replay('--requests'), replay('--requests', '--json')];
  const [plain, text, json] = await manyCommands(commands, home);
  t.regex(plain!.stdout, /^An election\n {2}1\. n1 /);
  t.notRegex(plain!.stdout, /→/);
  t.regex(text!.stdout, /^ {4}→ hello .*\n {4}← ok /);
  t.regex(text!.stdout, /→ n1 role .*leader.*\n {4}← ok .*\n {2}1\. n1 /);

  const events = json!.stdout.trim().split('\n').map((line) => JSON.parse(line) as { type: string; id?: number });
  const idsOf = (wanted: string) => events.filter(({ type }) => type === wanted).map(({ id }) => id);
  t.like(events[0], { type: 'request', op: 'hello' });
  t.deepEqual(idsOf('reply'), idsOf('request'));
  t.is(events.at(-1)?.type, 'replayed');
});

withStrace('a scenario with a crash shows the traced process, and then the restart', async (t) => {
  const replay = replayOf('crash.json', { ...ELECTION, crash: { on: 'n1', kind: 'process-crash', during: 'append' } });
  const [ran] = await manyCommands([replay('--requests')], home);
  t.regex(ran!.stdout, /adapter process 2:\n.*→ n1 role .*adapter process 1:\n {4}→ n1 log\.load .*n1 crashes /s);
});
