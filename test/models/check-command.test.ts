/** `cutcheck check`, and `trace verify` with a module of one's own: specs of the test's own, in the shapes that people's specs have. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { withTlc, write } from '../support/with-tlc.js';
import { cutcheck } from '../support/command.js';

const LOGS = `---- MODULE Logs ----
EXTENDS Naturals, Sequences
VARIABLES log, lead
Node == {"n1", "n2"}
Init == log = [n \\in Node |-> [last |-> 0, data |-> <<>>]] /\\ lead = "n1"
Put(n) == log[n].last < 3 /\\ log' = [log EXCEPT ![n].last = @ + 1, ![n].data = Append(@, lead)] /\\ UNCHANGED lead
Lead(n) == lead # n /\\ lead' = n /\\ UNCHANGED log
Next == \\E n \\in Node : Put(n) \\/ Lead(n)
Small == log["n2"].last < 2
====
`;
const SPECS = {
  'Logs.tla': LOGS, 'Logs.cfg': 'INIT Init\nNEXT Next\nINVARIANT Small\n',
  'Ring.tla': "---- MODULE Ring ----\nEXTENDS Naturals\nVARIABLE x\nSpec == x = 0 /\\ [][x' = (x + 1) % 3]_x\nLive == []<>(x = 2)\n====\n", 'Ring.cfg': '\ufeffSPECIFICATION Spec\r\nPROPERTY Live\r\n',
  'Sums.tla': '---- MODULE Sums ----\nEXTENDS Naturals\nASSUME 1 + 1 = 2\n====\n', 'Sums.cfg': '',
  'Halves.tla': '---- MODULE Halves ----\nEXTENDS Naturals\nASSUME 1 + 1 = 3\n====\n', 'none.cfg': '', 'wide.cfg': Buffer.from('\ufeffINIT Init', 'utf16le').toString('latin1'),
  'Wrong.tla': '---- MODULE Wrong ----\nEXTENDS Logs\nOther == Nowhere\n====\n',
};

async function run(t: ExecutionContext, cwd: string, args: readonly string[], code: number, env = {}): Promise<string> {
  const { code: status, stdout, stderr } = await cutcheck(args, { cwd, env: { GITHUB_ACTIONS: '', ...env } });
  t.is(status, code, stdout + stderr);
  return code === 2 ? stderr : args[0] === 'trace' ? stdout.replace(/^checker: .*\n/m, '') : stdout;
}

withTlc('a counterexample shows what each step changed, and the verdict is one line', async (t, folder) => {
  write(folder, SPECS);
  const told = await run(t, folder, ['check', 'Logs.tla', '--itf', 'trace.itf.json', '--junit', 'junit.xml'], 1, { GITHUB_ACTIONS: 'true' });
  t.regex(told, /^ {2}3\. Put\n {5}log\.n2\.last: 1 → 2\n {5}log\.n2\.data: <<"n1">> → <<"n1", "n1">>\nLogs\.tla: breaks Small after 2 steps · 8 distinct states · [\d.]+ s\nchecked: Small\nchecker: TLC .*\n::error file=Logs\.tla,line=9::breaks Small\n$/m);
  t.like(JSON.parse(readFileSync(join(folder, 'trace.itf.json'), 'utf8')), { vars: ['lead', 'log'] });
  t.regex(readFileSync(join(folder, 'junit.xml'), 'utf8'), /<testcase classname="TLC" name="Logs\.cfg".*\n.*<failure/);
  t.regex(await run(t, folder, ['check', 'Logs.tla', '--mermaid'], 1), /^flowchart TD\n(.*\n){3} {2}s1 -->\|"Put"\| s2\n/);
  t.regex(await run(t, folder, ['check', 'Ring.tla'], 1), /Then nothing more happens\.\nRing\.tla: breaks Live/);
  t.regex(await run(t, folder, ['check', 'Wrong.tla', '--config', 'Logs.cfg', '--annotations'], 6), /Unknown operator: `Nowhere'[^]*::error file=Wrong\.tla,line=3::no result/);
  t.regex(await run(t, folder, ['check', 'None.tla'], 2), /None\.tla: expected a module of TLA\+, and there is no such file/);
  t.regex(await run(t, folder, ['check', 'Halves.tla', '--config', 'none.cfg'], 1), /^Halves\.tla: breaks an assumption: .*line 3/);
  t.regex(await run(t, folder, ['check', 'Logs.tla', '--config', 'wide.cfg'], 2), /wide\.cfg: expected a configuration of TLC in UTF-8/);
  t.regex(await run(t, folder, ['check', 'Logs.tla', '--junit', '.'], 2), /--junit: expected a file, got the directory \./);
  write(folder, { 'Logs.cfg': 'INIT Init\nNEXT Next\n' });
  // A busy machine needs longer to reach the first state.
  const simulate = async (seconds: number): ReturnType<typeof cutcheck> => {
    const ended = await cutcheck(['check', 'Logs.tla', '--for', `${seconds}s`], { cwd: folder });
    return ended.code === 6 && seconds < 60 ? await simulate(2 * seconds) : ended;
  };
  const { code, stdout } = await simulate(2);
  t.regex(`${code} ${stdout}`, /^0 Logs\.tla: nothing found · /);
});

withTlc('a file says what all configurations come to, and one command shows what is different', async (t, folder) => {
  write(folder, SPECS);
  t.regex(await run(t, folder, ['check', 'expected.json', '--record'], 0), /3 results written to expected\.json/);
  const file = join(folder, 'expected.json');
  const recorded = readFileSync(file, 'utf8');
  t.deepEqual((JSON.parse(recorded) as { configurations: unknown }).configurations, [
    { module: 'Logs.tla', result: 'breaks Small', steps: 2 }, { module: 'Ring.tla', result: 'breaks Live' }, { module: 'Sums.tla', result: 'holds', states: 0 },
  ]);
  t.regex(await run(t, folder, ['check', 'expected.json'], 0), /3 configurations: 3 as expected, 0 not/);
  write(folder, { 'expected.json': `\ufeff${recorded.replace('breaks Small', 'holds').replaceAll('\n', '\r\n')}` });
  t.regex(await run(t, folder, ['check', 'expected.json'], 1), /^DIFFERS {2}Logs\.cfg: expected "holds", got "breaks Small"$/m);
  write(folder, { 'expected.json': '{ "configurations": [{ "modul": "Logs.tla" }] }' });
  t.regex(await run(t, folder, ['check', 'expected.json'], 2), /expected\.json: configurations\.0/);
  t.true(existsSync(file));
});

const TEMPORAL = `---- MODULE Temporal ----
EXTENDS Integers, Sequences
VARIABLES x, calls
Init == x \\in BOOLEAN /\\ calls = <<[phase |-> "new", on |-> 1], [phase |-> "new", on |-> 2]>>
Next == x' \\in BOOLEAN /\\ calls' = [calls EXCEPT ![2].phase = "over"]
Spec == Init /\\ [][Next]_<<x, calls>>
Grows == [](Len(calls) = 2)
Settles == [](x => [](~x => []~x))
Open == calls[2].phase = "new"
====
`;

withTlc('several workers miss no temporal property, and the one that is violated is named', async (t, folder) => {
  write(folder, { 'Temporal.tla': TEMPORAL, 'Temporal.cfg': 'SPECIFICATION Spec\nPROPERTIES Grows Settles\n', 'open.cfg': 'SPECIFICATION Spec\nINVARIANT Open\n' });
  // With two workers, TLC 2.18 misses it in every second run.
  for (let time = 0; time < 3; time += 1) {
    t.regex(await run(t, folder, ['check', 'Temporal.tla', '--workers', '2'], 1), /\nwarning: TLC ran with one worker, .*\nTemporal\.tla: breaks Settles after /);
  }
  t.regex(await run(t, folder, ['check', 'Temporal.tla', '--config', 'open.cfg', '--workers', '2'], 1), /\n {5}calls\[2\]\.phase: "new" → "over"\n(?: {5}x: .*\n)?Temporal\.tla: breaks Open after 1 /);
  // A file of an earlier version does not have the name.
  write(folder, { 'expected.json': '{ "configurations": [{ "module": "Temporal.tla", "result": "breaks a temporal property" }] }' });
  await run(t, folder, ['check', 'expected.json'], 0);
});

withTlc('what cannot be evaluated is no result, and is never expected', async (t, folder) => {
  write(folder, { 'Empty.tla': '---- MODULE Empty ----\nEXTENDS Sequences\nASSUME Head(<<>>) = 1\n====\n', 'Empty.cfg': '' });
  t.regex(await run(t, folder, ['check', 'Empty.tla'], 6), /^Empty\.tla: no result: .*Head/);
  t.regex(await run(t, folder, ['check', 'expected.json', '--record'], 6), /NOT RECORDED {2}Empty\.cfg: no result: .*\n0 results written/);
  t.deepEqual(JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')), { configurations: [{ module: 'Empty.tla' }] });
  t.regex(await run(t, folder, ['check', 'expected.json'], 6), /DIFFERS {2}Empty\.cfg: no result: /);
  t.regex(await run(t, folder, ['check', 'Empty.tla', '--jar', 'none.jar'], 102), /^$/);
  t.regex(await run(t, folder, ['check', 'Empty.tla', '--tlc', '2'], 2), /--tlc: expected "1\.8", got "2"/);
});

withTlc('events of one\'s own are held against a trace module of one\'s own', async (t, folder) => {
  write(folder, {
    'Count.tla': `---- MODULE Count ----
EXTENDS Naturals, Sequences, TLC, TraceData
VARIABLES count, at, ends
Init == count = 0 /\\ at = 1 /\\ ends = FALSE
Next == /\\ at <= Len(Trace) /\\ ~ends /\\ ends' \\in BOOLEAN /\\ count' = count + 1 /\\ at' = at + 1
        /\\ IF count' = Trace[at].count THEN TRUE ELSE PrintT(<<"differs", at, "count", count'>>) /\\ FALSE
        /\\ PrintT(<<"explained", at>>)
Small == count < 3
====
`,
    'Count.cfg': 'INIT Init\nNEXT Next\n', 'small.cfg': 'INIT Init\nNEXT Next\nINVARIANT Small\n', 'good.ndjson': '{"count":1}\r\n\r\n{"count":2}\n{"count":3}', 'bad.ndjson': '{"count":1}\n{"count":3}\n', 'odd.ndjson': '{"count":1.5}\n',
  });
  t.is(await run(t, folder, ['trace', 'verify', 'good.ndjson', '--module', 'Count.tla'], 0), 'Count.tla allows all 3 events\n');
  t.is(await run(t, folder, ['trace', 'verify', 'good.ndjson', '--module', 'Count.tla', '--config', 'small.cfg'], 1), 'Count.tla: the events violate Small\n');
  t.is(await run(t, folder, ['trace', 'verify', 'bad.ndjson', '--module', 'Count.tla'], 1), 'Count.tla does not allow event 2 of 2: {"count":3}\n  the model has: count = 2\n');
  t.regex(await run(t, folder, ['trace', 'verify', 'odd.ndjson', '--module', 'Count.tla'], 2), /odd\.ndjson: line 1: count: expected a whole number/);
});

withTlc('what the model has is told whole, also where TLC breaks it over lines', async (t, folder) => {
  write(folder, {
    'Log.tla': `---- MODULE Log ----
EXTENDS Naturals, Sequences, TLC, TraceData
VARIABLES log, at
Init == log = [n \\in 1..6 |-> [term |-> n, value |-> "a [value] >>"]] /\\ at = 1
Next == /\\ at <= Len(Trace) /\\ log' = log /\\ at' = at + 1
        /\\ IF Len(log) = Trace[at].length THEN TRUE ELSE PrintT(<<"differs", at, "log", log>>) /\\ PrintT(<<"differs", at, "length", Len(log)>>) /\\ FALSE
        /\\ PrintT(<<"explained", at>>)
====
`,
    'Log.cfg': 'INIT Init\nNEXT Next\n', 'short.ndjson': '{"length":6}\n{"length":5}\n',
  });
  const log = Array.from({ length: 6 }, (_, n) => `[term |-> ${n + 1}, value |-> "a [value] >>"]`).join(', ');
  t.is(await run(t, folder, ['trace', 'verify', 'short.ndjson', '--module', 'Log.tla'], 1), `Log.tla does not allow event 2 of 2: {"length":5}\n  the model has: log = << ${log} >>\n  the model has: length = 6\n`);
});

withTlc('a question to the models is searched where the rule can matter, and says how far', async (t, folder) => {
  const told = await run(t, folder, ['model', 'cutover', '--drop', 'startup-init'], 1);
  t.regex(told, /breaks I8 in 7 steps\nI8 requires: the wrap switch .*\nsearched: nodes=2 terms=2 calls=2 proposals=1 crashes=1 rotations=1 snapshots=false stepdowns=false tails=false callers=write\nchecker: TLC .*\n$/);
  t.regex(await run(t, folder, ['model', 'members', '--drop', 'asked-when-they-join'], 1), /5\. n2 does not support the cutover, and halts at the cutover entry\.\n.*breaks I2 in 5 steps\n/);
  t.regex(await run(t, folder, ['model', 'members', '--drop', 'strict-greater'], 2), /the model members does not have the rule strict-greater; it has: yes-attests/);
  t.regex(await run(t, folder, ['model', 'cutover', '--drop', 'yes-attests'], 2), /does not have the rule yes-attests, but "members" does/);
  // If there is only one node, it has no other to ask.
  t.regex(await run(t, folder, ['model', 'members', '--drop', 'yes-attests', '--bound', 'nodes=1'], 0), /holds in all .*\n(.*\n){4}never happened: Add, Join, Leave, Wipe\nyes-attests needs other bounds/);
  // With two nodes, no leader could step down.
  t.regex(await run(t, folder, ['model', 'cutover', '--bound', 'stepdowns=true', '--config'], 0), /Node = \{n1, n2, n3\}/);
});

const COUNTDOWN = `---- MODULE Countdown ----
EXTENDS Naturals
VARIABLE left
Step == left' = IF left = 0 THEN 0 ELSE left - 1
Spec == left = 5 /\\ [][Step]_left /\\ WF_left(Step)
Empties == <>[](left = 0)
Positive == left > 0
Grows == [][left' > left]_left
====
`;

withTlc('a simulation gives no verdict on liveness, but does on invariants and action properties', async (t, folder) => {
  const check = (asked: string, code: number, ...flags: string[]) => {
    write(folder, { 'Countdown.tla': COUNTDOWN, 'Countdown.cfg': `SPECIFICATION Spec ${asked}` });
    return run(t, folder, ['check', 'Countdown.tla', ...flags], code);
  };
  t.regex(await check('PROPERTY Empties', 0), /: holds/);
  t.regex(await check('PROPERTY Empties', 6, '--for', '2m'), /left: 1 → 0\n[^]*: no result: .*check exhaustively/);
  t.regex(await check('INVARIANT Positive', 1, '--for', '2m'), /breaks Positive/);
  t.regex(await check('PROPERTY Grows', 1, '--for', '2m'), /breaks Grows/);

  const idle = '---- MODULE Idle ----\nEXTENDS Keys\nEmpties == <>(log = <<>>)\n====\n';
  write(folder, { 'Idle.tla': idle });
  const model = 'model keys --module Idle.tla --property Empties --simulate 100 --seed 1'.split(' ');
  t.regex(await run(t, folder, model, 6), /^ {2}1\. [^]*: no result: .*check exhaustively/);
});
