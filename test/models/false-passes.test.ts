/** `check` and `trace verify --module` pass nothing that they have not checked, and say how a search was narrowed. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { eventsOf } from '../../conformance/models/tlc/own-trace.js';
import { ResultReader } from '../../conformance/models/tlc/read.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { cutcheck } from '../support/command.js';
import { withTlc, write } from '../support/with-tlc.js';

const tla = String.raw;
const moduleOf = (name: string, body: string) => ({ [`${name}.tla`]: `---- MODULE ${name} ----\n${body}\n====\n` });

async function run(cwd: string, command: string, env = {}): Promise<string> {
  const { code, stdout, stderr } = await cutcheck(command.split(' '), { cwd, env: { GITHUB_ACTIONS: '', ...env } });
  return `${stdout}${stderr}exit ${code}`;
}

const COUNT = {
  ...moduleOf('Limits', 'EXTENDS Naturals\nVARIABLE x\nSmall == x < 2'),
  ...moduleOf('Count', tla`EXTENDS Limits, TLC
CONSTANT Node
Init == x = 0
Next == x' = (x + 1) % 3
Spec == Init /\ [][Next]_x
Other == INSTANCE Limits
Named == LET limit == 2 IN x < limit
Instantiated == Other!Small
Always == [](x < 3)
Replaced == Always
Positive == x > 0
Grows == x' > x
Shown == x
Swaps == Permutations(Node)`),
};
const SPEC = 'SPECIFICATION Spec CONSTANT Node = {a, b}';

withTlc('a state predicate under PROPERTY is reported as checked in the initial states only', async (t, folder) => {
  write(folder, { ...COUNT, 'Count.cfg': `${SPEC} PROPERTIES Small Named Instantiated Always Spec` });
  const result = await runTlc({ module: join(folder, 'Count.tla'), config: join(folder, 'Count.cfg'), small: true });
  t.like(result, { verdict: 'holds', initialOnly: ['Small', 'Named', 'Instantiated'], narrowedBy: [] });

  write(folder, { 'other/Count.tla': COUNT['Count.tla'] ?? '',
    'other/Count.cfg': `${SPEC} Replaced <- Small PROPERTY Replaced` });
  const output = await run(folder, 'check other/Count.tla --lib .');
  t.regex(output, /^warning: PROPERTY Replaced is a state predicate.* under INVARIANT$/m);
  t.regex(output, /\nchecked: Replaced \(in the initial states only\)\nchecker: TLC \d.*\nexit 0$/);
});

withTlc('a search without a state has no result, and a narrowed one says so', async (t, folder) => {
  write(folder, {
    ...COUNT, 'none.cfg': `${SPEC} CONSTRAINT Positive INVARIANT Small`,
    'narrow.cfg': `${SPEC} CONSTRAINT Small ACTION_CONSTRAINT Grows VIEW Shown SYMMETRY Swaps`,
  });
  t.regex(await run(folder, 'check Count.tla --config none.cfg'), /no result: no initial state satisfies[^]*exit 6$/);
  t.regex(await run(folder, 'check Count.tla --config narrow.cfg'),
    /holds .*\n.*\nnarrowed by: CONSTRAINT Small, ACTION_CONSTRAINT Grows, VIEW Shown, SYMMETRY Swaps\n/);
});

withTlc('a search that a deadlock has stopped is called incomplete, with the remedy', async (t, folder) => {
  write(folder, {
    ...moduleOf('Ends', tla`EXTENDS Naturals
VARIABLE x
Init == x \in {0, 9}
Next == x < 9 /\ x' = x + 1
Small == x # 5`),
    'Ends.cfg': 'INIT Init NEXT Next INVARIANT Small',
  });
  const incomplete = /Small \(only until TLC stopped\)\n.*the search is incomplete.* CHECK_DEADLOCK FALSE /;
  t.regex(await run(folder, 'check Ends.tla'), incomplete);
  t.regex(await run(folder, 'check expected.json --record'), incomplete);
});

withTlc('a missing module and a later keyword name the option that helps', async (t, folder) => {
  write(folder, {
    ...COUNT, 'Count.cfg': `${SPEC} POSTCONDITION Small`, ...moduleOf('Folds2', 'EXTENDS SequencesExt'),
    'Folds2.cfg': '',
  });
  t.regex(await run(folder, 'check Count.tla'), /POSTCONDITION needs TLC 1\.8: try --tlc 1\.8[^]*exit 6$/);
  t.regex(await run(folder, 'check Folds2.tla'), /SequencesExt is a community module, try --with community[^]*exit 6$/);
});

test('a file after --config gets the command that runs it', async (t) => {
  for (const args of ['barrier --config my.cfg', '--config my.cfg barrier']) {
    t.regex(await run('.', `model ${args}`), /cutcheck check \S*Barrier\.tla --config my\.cfg\nexit 2$/);
  }
  t.regex(await run('.', 'model barrier cutover'), /expected one name, got 2[^]*exit 2$/);
});

const traceModule = (extended: string, allowed: string) => ({
  'Steps.cfg': 'INIT Init NEXT Next',
  ...moduleOf('Steps', tla`EXTENDS Naturals, Sequences, TLC, ${extended}
VARIABLE at
Int == "a name that Integers has too"
Init == at = 1
Next == at <= Len(Trace) /\ at' = at + 1 /\ (${allowed}) /\ PrintT(<<"explained", at>>)`),
});
const VERIFY = 'trace verify events.ndjson --module Steps.tla';
const STUB = 'Trace == <<[count |-> 1], [count |-> 2]>>';

withTlc('the events are validated, and no other definition of Trace', async (t, folder) => {
  const counts = 'Trace[at].count = at';
  write(folder, {
    'events.ndjson': '{"count":1}\n{"count":3}\n', ...moduleOf('TraceData', STUB),
    ...moduleOf('Events', 'EXTENDS TraceData\nOwn == <<[count |-> 1], [count |-> 2]>>'),
    ...traceModule('Events', counts),
  });
  t.regex(await run(folder, VERIFY), /does not allow event 2 of 2[^]*checker: TLC[^]*exit 1$/);
  write(folder, { 'Steps.cfg': 'INIT Init NEXT Next CONSTANT Trace <- Own' });
  t.regex(await run(folder, VERIFY), /Steps\.cfg: it overrides Trace[^]*exit 2$/);
  write(folder, { ...moduleOf('Events', STUB), ...traceModule('Events', counts) });
  t.regex(await run(folder, VERIFY), /expected a module that extends TraceData[^]*exit 2$/);
});

withTlc('every value that is accepted arrives as it was written', async (t, folder) => {
  const event = { low: -(2 ** 31), one: -1, none: {}, IF: 1, WF_x: 2, 'a-b': { '': 3 }, acute: 'é', grave: 'è',
    text: '"\\\n' };
  write(folder, {
    'events.ndjson': JSON.stringify(event),
    ...traceModule('TraceData', tla`\E e \in {Trace[at]} : e.low + 2147483647 + 1 = 0 /\ e.one + 1 = 0 /\ DOMAIN e.none = {}`
      + tla` /\ e["IF"] + e["WF_x"] = e["a-b"][""] /\ e.acute # e.grave /\ e.text = "\"\\\n"`),
  });
  t.regex(await run(folder, VERIFY, { LC_ALL: 'C' }), /allows all 1 events[^]*exit 0$/);
});

test('a value that TLC cannot hold is refused with its line and field', (t) => {
  for (const [event, message] of Object.entries({
    '{"stamp":2147483648}': /stamp: expected a whole number/, '{"a":[{"b":0.5}]}': /a\.0\.b: expected a whole number/,
    '{"a":{"b":null}}': /a\.b: .* got null/, '{"name":"日"}': /name: .* got U\+65E5/,
    '{"sql":"`"}': /sql: .* got U\+0060/,
    '{"\\u0000":1}': /got U\+0000/, '[1]': /expected a JSON object/,
    [`{"a":${'['.repeat(60)}${']'.repeat(60)}}`]: /levels/,
  })) {
    const error = t.throws(() => eventsOf('events', `{}\n\n${event}`), { message }, event);
    t.regex(error.message, /^events: line 3: /);
  }
});

test('a simulation that is stopped before its first state gives no result', (t) => {
  const verdictAfter = (code: number, text: string): string => {
    const reader = new ResultReader();
    reader.take({ code, kind: 0, text });
    return reader.result({ exitCode: null, milliseconds: 1, ended: null, stderr: '', stopped: true }).verdict;
  };
  t.is(verdictAfter(2185, 'Starting...'), 'broken');
  t.is(verdictAfter(2269, 'Computed 0 initial states...'), 'broken');
  t.is(verdictAfter(2269, 'Computed 10 initial states...'), 'nothing-found');
});

withTlc('a simulation that is stopped inside its first invariant gives no result', async (t, folder) => {
  const slow = tla`EXTENDS Naturals VARIABLE x Init == x = 0 Next == x' = x
Never == \E a, b, c \in 1..100000 : a + b + c = x`;
  write(folder, { ...moduleOf('Slow', slow), 'Slow.cfg': 'INIT Init NEXT Next INVARIANT Never' });
  t.regex(await run(folder, 'check Slow.tla --for 3s'), /no result: [^]*exit 6$/);
});

withTlc('the run that confirms a short simulation is silent, and keeps the limit on sets', async (t, folder) => {
  // TLC enumerates this set, which is above its default limit of a million elements.
  const large = tla`EXTENDS Naturals VARIABLE x ASSUME {0 : n \in 0..1000001} = {0} Init == x = 0 Next == x' = x`;
  write(folder, { ...moduleOf('Large', large), 'Large.cfg': 'INIT Init NEXT Next' });
  const simulate = async (deadlineMs: number) => {
    const lines: string[] = [];
    const { verdict, generated } = await runTlc({
      module: join(folder, 'Large.tla'), config: join(folder, 'Large.cfg'), onPrinted: (line) => lines.push(line),
      flags: ['-simulate', '-maxSetSize', '2000000'], endless: true, deadlineMs,
    });
    return { verdict, generated, parses: lines.filter((line) => /^Parsing file .*Large\.tla/.test(line)).length };
  };
  const short = await simulate(8_000);
  // A busy machine needs longer to start TLC.
  const result = short.verdict === 'broken' ? await simulate(50_000) : short;
  t.deepEqual(result, { verdict: 'nothing-found', generated: null, parses: 1 });
});

withTlc('a linked module extends the modules beside the link, and prints to stderr', async (t, folder) => {
  const start = (x: number) => tla`EXTENDS TLC VARIABLE x Init == x = ${x} /\ PrintT(<<x>>) Next == x' = x No == x = 0`;
  write(join(folder, 'shared'), { ...moduleOf('MC', 'EXTENDS Start'), ...moduleOf('Start', start(0)) });
  write(folder, { ...moduleOf('Start', start(1)), 'MC.cfg': 'INIT Init NEXT Next INVARIANT No' });
  symlinkSync('shared/MC.tla', join(folder, 'MC.tla'));
  const { stdout, stderr } = await cutcheck(['check', 'MC.tla', '--json'], { cwd: folder });
  t.like(JSON.parse(stdout), { verdict: 'violated' });
  t.is(stderr, '<<1>>\n');
});

withTlc('advice names the copy of a model, and the bundled one does not run in its place', async (t, folder) => {
  write(folder, { ...moduleOf('Barrier', 'EXTENDS Invariants'), 'QuiescenceBarrier.tla': '', 'LeaderChange.cfg': '' });
  const advice = {
    'model QuiescenceBarrier.tla': /check QuiescenceBarrier\.tla --config \S+\/tla\/QuiescenceBarrier\.cfg/,
    'model LeaderChange.cfg': /check QuiescenceBarrier\.tla --config LeaderChange\.cfg/,
    'model NoExemption --module Mine.tla': /check Mine\.tla --config \S+\/tla\/NoExemption\.cfg/,
    'model Barrier.tla --config my.cfg': /check Barrier\.tla --config my\.cfg --lib/,
    'model ./Barrier.tla': /model barrier --module \.\/Barrier\.tla/,
    'model ./QuiescenceBarrier': /check \.\/QuiescenceBarrier\.tla --config/,
    'model QuiescenceBarrier --config': /^INVARIANT/m,
    'model Barrier.tla --drop drain': /model barrier --module Barrier\.tla --drop drain\n/,
    'model --module Barrier.tla': /model barrier --module Barrier\.tla/,
    'check Barrier.tla --config LeaderChange.cfg': /cutcheck's module Invariants, add --lib /,
  };
  for (const [command, expected] of Object.entries(advice)) t.regex(await run(folder, command), expected);
});
