/** More of `cutcheck replay` on scenarios: whole events, scenarios of a user, the waiting before each step, and what is no scenario and no transcript. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { replayScenario, type ReplayEvent } from '../../conformance/runner/replay/replay.js';
import type { ScenarioFile } from '../../conformance/suite/scenarios/schema.js';
import { manyCommands } from '../support/many-commands.js';
import { cutcheck } from '../support/command.js';
import { suite } from '../support/reference-run.js';
import { stepsOf } from '../support/replay-command.js';
import { home, puppet, replica } from '../support/puppet-run.js';

const ndjson = (text: string): unknown[] => text.trim().split('\n').map((line) => JSON.parse(line) as unknown);

test.serial('whole events with --json, and the id of a check stands for its scenario', async (t) => {
  const { code, stdout } = await cutcheck(['replay', 'start/applies-nothing/nothing-applied', '--json', '--profile', 'proposal']);
  t.is(code, 0);
  const events = ndjson(stdout) as ReplayEvent[];
  t.like(events.find(({ type }) => type === 'replay'), { what: 'scenario', id: 'start/applies-nothing', profile: 'proposal' });
  t.is(events.filter(({ type }) => type === 'step').length, 12);
  t.true(events.some((event) => event.type === 'request' && event.op === 'append' && event.step === 2));
  t.deepEqual(events.flatMap((event) => event.type === 'judged' && event.failure !== null ? [[event.check, event.required]] : []), [['invariants/i8-applied-means-sealing', false]]);
  t.deepEqual(events.at(-1), { type: 'replayed', failed: false, quit: false, unable: [] });
});

const toyFile: ScenarioFile = {
  $schema: 'urn:cutcheck:schema:scenario:1', id: 'mine/wrong', title: 'A check that nobody passes', level: 'L1', since: '0.1.0', keys: {}, entries: { a: { plain: { text: 'a' } } },
  steps: [
    { on: 'n1', op: 'open' },
    { on: 'n1', op: 'append', entries: ['a'] },
    { on: 'n1', op: 'state', checks: [{ check: 'never-so', clause: 'base/applied-index', says: 'It is not so.', expect: { ok: { applied: '7' } } }] },
    { on: 'n1', op: 'close' },
  ],
};

test.serial('a scenario of a user fails with exit code 1, and what is not declared is not played', async (t) => {
  const file = join(home, 'wrong.json');
  writeFileSync(file, JSON.stringify(toyFile));
  const failing = await cutcheck(['replay', file]);
  t.is(failing.code, 1, failing.stderr);
  t.regex(failing.stdout, /failed mine\/wrong\/never-so · base\/applied-index\n +It is not so\.\n +at +step 3, n1\.state · applied\n +expected the applied index is 7\n +got +the applied index is 0\n/);
  t.regex(failing.stdout, /^failed · 1 check: 0 passed, 1 failed · invariants: 9 kept$/m);
  const unable = await cutcheck(['replay', file, '--', ...puppet('well')]);
  t.is(unable.code, 5);
  t.regex(unable.stdout, /^not run: the adapter does not declare level L1$/m);
  // One without checks.
  const leading = await cutcheck(['replay', 'leader/dies-at-any-point', '--', ...puppet('well')]);
  t.is(leading.code, 5);
});

test.serial('a wrong chain is explained by one entry of the batch, and the second play is not shown', async (t) => {
  const file = join(home, 'batch.json');
  writeFileSync(file, JSON.stringify({
    ...toyFile, id: 'mine/batch',
    entries: { a: { plain: { text: 'a' } }, b: { plain: { text: 'b' } } },
    steps: [
      { op: 'open' }, { op: 'append', entries: ['a', 'b'] }, { op: 'commit', to: 'last' }, { op: 'apply' },
      ...toyFile.steps.slice(2),
    ].map((step) => ({ on: 'n1', ...step })),
  }));
  const { code, stdout, stderr } = await cutcheck(['replay', file, '--', ...replica('chain-wrong')]);
  t.is(code, 1, stderr);
  t.regex(stdout, /expected the state machine gets the plaintext of entry 1 /);
  t.is(stdout.match(/→ n1 open/g)?.length, 1);
});

test.serial('it waits before each step, when it is asked to', async (t) => {
  const table: [input: string, steps: number, last: RegExp][] = [
    ['\n\nq\n', 3, /^nothing failed · .*stopped early$/m],
    ['\nwhat\n\nc\n', 12, /^nothing failed · 3 checks: 3 passed/m],
    ['', 12, /3 passed/],
  ];
  for (const [input, steps, last] of table) {
    const { code, stdout, stderr } = await cutcheck(['replay', 'start/applies-nothing', '--step'], { input });
    t.deepEqual([code, stderr], [0, ''], 'nobody is prompted who is no terminal');
    t.is(stepsOf(stdout).length, steps, JSON.stringify(input));
    t.regex(stdout, last);
  }
});

test.serial('what cannot be replayed is one sentence', async (t) => {
  const place = (name: string, text: string): string => {
    const file = join(home, name);
    writeFileSync(file, text);
    return file;
  };
  const table: [args: string[], code: number, sentence: RegExp][] = [
    [['no/such'], 2, /^cutcheck: expected a scenario file, the transcript of a failing case or the id of a scenario, got "no\/such", which is none of them$/m],
    [[home], 2, /expected a file that can be read, got a directory$/m],
    [[place('torn.json', '{')], 2, /line 1: expected JSON, got the end/],
    [[place('other.json', '{}')], 2, /other\.json: /],
    [[place('empty.ndjson', '')], 2, /empty\.ndjson: expected the head of a transcript, .* got an empty file$/m],
    [[place('events.ndjson', '{"type":"run"}\n')], 2, /line 1: expected the head of a transcript, .* got the type "run"$/m],
    [[place('newer.ndjson', '{"type":"transcript","schema":2}\n')], 2, /line 1: expected a transcript of schema 1, got schema 2$/m],
    [['--', process.execPath], 2, /expected a scenario or a transcript before "--"/],
    [['start/applies-nothing', process.execPath], 2, /was not expected here/],
    [['start/applies-nothing', '--aead', 'noble', '--', process.execPath], 2, /--aead is an option of the bundled reference/],
    [['start/applies-nothing', '--', join(home, 'nobody')], 4, /could not be started/],
  ];
  const [help, ...others] = await manyCommands([['--help'], ...table.map(([args]) => args)].map((args) => ['replay', ...args]), home);
  for (const [at, [args, code, sentence]] of table.entries()) {
    const { code: ended, stderr = '' } = others[at] ?? {};
    t.is(ended, code, args.join(' '));
    t.regex(stderr, sentence);
    t.is(stderr.trim().split('\n').length, 1, stderr);
  }
  t.regex(help?.stdout ?? '', /--step[\s\S]*Exit codes:\n {2}0[\s\S]*could not be driven/);
});

// A replay asks for the state after every step, so at level L1 its invariants see more than those of a run.
test.serial('the reference passes the replay of each written scenario of level L1', async (t) => {
  const written = suite.scenarios
    .filter(({ scenario }) => scenario.level === 'L1' && !scenario.id.startsWith('tables/'));
  const failing = [];
  for (const loaded of written) {
    const { failed } = await replayScenario(loaded, {
      command: baseCommand('repaired'), start: startsInProcess(servedInProcess), profile: 'repaired', seed: '01',
      slow: 60, digest: suite.digest, pace: () => Promise.resolve(true), onEvent() {},
    });
    if (failed) failing.push(loaded.scenario.id);
  }
  t.true(written.some(({ scenario }) => scenario.id === 'disk/log'));
  t.deepEqual(failing, []);
});
