/** The second opinion: what `tla-checker` says of a module, held against TLC; and what it is not asked. */
import { join } from 'node:path';
import test from 'ava';
import { explicit } from '../../conformance/models/tlc/explicit.js';
import { flatten } from '../../conformance/models/tlc/flatten.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { runSecond } from '../../conformance/models/tlc/second.js';
import { config, COUNTERS, withTlc, write } from '../support/with-tlc.js';

/** Much of what a text can leave to columns and precedence. */
const GROUPING = `---- MODULE Grouping ----
EXTENDS Naturals, Sequences, Counting \\* (* no comment begins here
(* One (* in *) another. *)
VARIABLE seen
all == <<count, last, seen>>
Odd(n) == n % 2 = 1
Rule(n, m) == Odd(n) => m = 0 \\/ Odd(m)
Both(n) ==
    /\\ count[n] > 1 => last = {n} /\\ seen # <<>>
    /\\ \\/ ~Odd(count[n]) \\/ last = {}
       \\/ \\A m \\in Node : m # n => count[m] <= 2 /\\ Odd(count[m]) <=> Odd(count[n])
Start == Init /\\ seen = <<>>
Mark(n) ==
    /\\ Len(seen) < 2
    /\\ LET next == CASE Both(n) /\\ count[n] = 0 -> "both" [] OTHER -> IF Rule(count[n], Len(seen)) THEN "rule"
                   ELSE "none"
           twice == [seen EXCEPT ![1] = next = "rule" => @ /\\ TRUE]
       IN \\/ /\\ seen = <<>>
             /\\ seen' = <<next = "both">>
          \\/ /\\ seen # <<>> /\\ next # "none" => Odd(count[n]) /\\ FALSE
             /\\ seen' = Append(IF seen = <<>> THEN seen ELSE twice, next = "rule")
    /\\ UNCHANGED <<count, last>>
Next == \\/ \\E n \\in Node : Up(n) /\\ UNCHANGED seen
        \\/ \\E n \\in Node : Mark(n)
Spec == Start /\\ [][Next]_all
Few == \\A n \\in Node : count[n] = 3 => Len(seen) = 0 /\\ last # {n}
====
`;

withTlc('TLC and the second checker see the same in a module, in the flat form of it, and with its grouping written out', async (t, folder) => {
  write(folder, { ...COUNTERS, 'model/Grouping.tla': GROUPING });
  const flat = flatten(join(folder, 'model/Grouping.tla'), [join(folder, 'lib')]);
  write(folder, { 'flat/Grouping.tla': flat, 'explicit/Grouping.tla': explicit(flat) });
  const run = (form: string): ReturnType<typeof runTlc> =>
    runTlc({ module: join(folder, form, 'Grouping.tla'), config: join(folder, 'one.cfg'), include: [join(folder, 'lib')], small: true });
  for (const [rest, expected] of [['INVARIANT Few\nCHECK_DEADLOCK FALSE', 'violated'], ['', 'deadlock'], ['CHECK_DEADLOCK FALSE', 'holds']] as const) {
    const text = config(rest);
    write(folder, { 'one.cfg': text });
    const { verdict, violated, distinct, trace, problem } = await run('model');
    t.deepEqual([verdict, problem], [expected, null]);
    const second = await runSecond({ module: flat, config: text });
    t.like(second, { verdict, violated, problem: null, length: trace?.states.length ?? null });
    if (expected !== 'holds') continue;
    t.is(second.distinct, distinct);
    for (const form of ['flat', 'explicit']) t.like(await run(form), { verdict, distinct });
  }
});

test('the second checker is not asked what it would pass over in silence, and a run without a verdict is broken', async (t) => {
  const module = (body: string): string => `---- MODULE M ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x' = x + 1\n${body}\n====\n`;
  const ask = async (rest: string, body = '', more: object = {}): Promise<string> => {
    const { verdict, problem } = await runSecond({ module: module(body), config: `INIT Init\nNEXT Next\n${rest}\n`, ...more });
    return problem ?? verdict;
  };
  t.is(await ask(''), 'deadlock');
  t.is(await ask('CHECK_DEADLOCK FALSE'), 'holds');
  for (const directive of ['PROPERTY', 'SYMMETRY', 'CONSTRAINT', 'ACTION_CONSTRAINTS', 'VIEW']) t.regex(await ask(`${directive} P`), /^the second checker does not support this/);
  t.regex(await ask('CONSTANT N <- M'), /^the second checker does not support this/);
  for (const [body, what] of [['A == 1\nA == 2', 'A is defined twice'], ['B == x \\in Nat', 'B names Nat'], ['Spec == Init /\\ WF_x(Next)', 'Spec has fairness'], ['TypeOK == x < 2', 'TypeOK is not in the configuration']]) {
    t.true((await ask('', body)).includes(what ?? ''), body);
  }
  t.is(await ask('INVARIANT TypeOK\nCHECK_DEADLOCK FALSE', 'TypeOK == x < 9'), 'holds');
  t.regex(await ask('CHECK_DEADLOCK FALSE', '', { maxStates: 2 }), /^MaxStatesExceeded/);
  t.regex(await ask('CHECK_DEADLOCK FALSE', '', { deadlineMs: 0 }), /gave no answer: it did not finish within 0 ms/);
  t.regex(await ask('INVARIANT Missing'), /Missing/);
});
