/** How the values of a counterexample are shown. Whatever TLC writes, the verdict and the trace stay. */
import test from 'ava';
import { changesOf } from '../../conformance/models/tlc/changes.js';
import { toItf } from '../../conformance/models/tlc/itf.js';
import { ResultReader } from '../../conformance/models/tlc/read.js';
import type { Progress } from '../../conformance/models/tlc/result.js';
import { traceDiagram, traceLines } from '../../conformance/models/tlc/told.js';
import { parseValue, plain, ValueError } from '../../conformance/models/tlc/values.js';

/** The result of a run whose counterexample has these states. */
function violation(...states: string[]) {
  const reader = new ResultReader();
  reader.take({ code: 2110, kind: 1, text: 'Invariant Safe is violated.' });
  reader.take({ code: 2121, kind: 1, text: 'The behavior up to this point is:' });
  for (const state of states) reader.take({ code: 2217, kind: 4, text: `1: <Next line 1>\n${state}` });
  reader.take({ code: 2186, kind: 0, text: 'Finished' });
  const result = reader.result({ exitCode: 12, milliseconds: 1, ended: null, stderr: '' });
  return { ...result, trace: result.trace! };
}

const shown = (value: string) => changesOf(violation(`x = ${value}`).trace.states[0]!, undefined)[0]!.slice(4);
const variable = (value: string) => violation(`x = ${value}`).trace.states[0]!.variables['x'];

test('every name that TLC prints as a field or as a model value is parsed', (t) => {
  for (const name of ['1a', '2_b', '_x', 'größe', '日本', '٣a', 'TRUE', 'IF', '__proto__', '12', 'a-b c']) {
    t.deepEqual(Object.entries(variable(`[${name} |-> 1, z |-> 2]`)!), [[name, 1], ['z', 2]]);
  }
  t.deepEqual(variable('<<1a, nœud, 1, -1>>'), ['1a', 'nœud', 1, -1]);
});

test('a value that cannot be parsed is shown as TLC wrote it, and the verdict stays', (t) => {
  const deep = `${'<<'.repeat(20_000)}${'>>'.repeat(20_000)}`;
  for (const value of ['SUBSET (1..7)', '[{1} -> {2}]', '{1} \\X {2}', '[a: {1}]', 'Seq({1})', '"open', deep]) {
    const { verdict, trace } = violation('/\\ n = 0\n/\\ x = {}', `/\\ n = 1\n/\\ x = ${value}`);
    t.is(verdict, 'violated');
    t.deepEqual(trace.states[1]!.variables, { n: 1, x: value });
    t.deepEqual(traceLines(trace).slice(-2), ['     n: 0 → 1', `     x: {} → ${value}`]);
    t.deepEqual(toItf(trace, 'M').states[1]!['x'], { '#unserializable': value });
    t.regex(traceDiagram(trace), /s1 -->/);
  }
  const { verdict, trace } = violation('no variable');
  t.deepEqual([verdict, traceLines(trace).at(-1)], ['violated', '     state = no variable']);
});

test('numbers sort by value, also inside other values', (t) => {
  t.is(shown('{10, -1, 9, -20, 100}'), '{-20, -1, 9, 10, 100}');
  t.is(shown('{<<1, 10>>, <<1, 9>>}'), '{<<1, 9>>, <<1, 10>>}');
  t.is(shown('{[n |-> {10, 2}], [n |-> {9, 2}]}'), '{[n |-> {2, 9}], [n |-> {2, 10}]}');
  t.deepEqual(variable('{[n |-> 10], [n |-> 9], [n |-> -2]}'), [{ n: -2 }, { n: 9 }, { n: 10 }]);
});

test('a set has not changed if TLC only writes it in another way', (t) => {
  for (const [one, other] of [['1..3', '{3, 1, 2}'], ['3..11', '{11, 3, 4, 5, 6, 7, 8, 9, 10}'], ['1..0', '{}']]) {
    const [before, after] = violation(`x = ${one}`, `x = ${other}`).trace.states;
    t.deepEqual(changesOf(after!, before), []);
  }
  t.is(shown('{1, 2, 3, 4, 5, 6, 7, 8, 10}'), '{1, 2, 3, 4, 5, 6, 7, 8, 10}');
});

test('every form of a value stays in proportion to its text', (t) => {
  t.is(shown('[free |-> 0..2000000000]'), '[free |-> 0..2000000000]');
  t.deepEqual(variable('[free |-> 0..2000000000, used |-> 1..3]'), { free: '0..2000000000', used: [1, 2, 3] });
  const manyIntervals = `<<${Array(5_000).fill('1..9999').join(', ')}>>`;
  const nestedKeys = `${'('.repeat(40)}"a"${' :> 1)'.repeat(40)}`;
  for (const value of [manyIntervals, nestedKeys]) {
    const { trace } = violation(`x = ${value}`);
    t.true(JSON.stringify([trace, traceLines(trace), toItf(trace, 'M')]).length < 100 * value.length);
  }
  t.throws(() => parseValue('0..2000000000', plain), { instanceOf: ValueError, message: /interval 0\.\.2000000000/ });
});

test('progress is read with any separator of thousands', (t) => {
  for (const separator of [',', '.', '’', '\u00a0', '\u202f', '']) {
    const seen: Progress[] = [];
    const text = 'Progress(1_002) at 2025-01-01 10:00:00: 1_234_567 states generated (5 s/min), '
      + '12_345 distinct states found (3 ds/min), 0 states left on queue.';
    new ResultReader((one) => seen.push(one)).take({ code: 2200, kind: 0, text: text.replaceAll('_', separator) });
    t.deepEqual(seen, [{ generated: 1_234_567, distinct: 12_345, queue: 0, depth: 1_002 }]);
  }
});
