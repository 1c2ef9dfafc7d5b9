/** TLC as the project runs it: the real one, on small models that are written here. Its other ways to run are in tlc-modes.test.ts. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runDistributed } from '../../conformance/models/tlc/distributed.js';
import { parseDot } from '../../conformance/models/tlc/dot.js';
import { toItf } from '../../conformance/models/tlc/itf.js';
import { tlcResult } from '../../conformance/models/tlc/result.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { parseValue, plain, readState, ValueError } from '../../conformance/models/tlc/values.js';
import { config, COUNTERS, withTlc, write } from '../support/with-tlc.js';

withTlc('a violated invariant comes with its name and the shortest way there, also for the readers of Apalache and Quint', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/small.cfg': config('INVARIANT Small') });
  const result = await runTlc({ module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg/small.cfg'), include: [join(folder, 'lib')], small: true });
  t.like(result, { verdict: 'violated', problem: null, exitCode: 12, violated: { kind: 'invariant', name: 'Small' } });
  t.deepEqual(result.trace?.lasso, null);
  t.deepEqual(result.trace?.states.map(({ action }) => action), [null, 'Up', 'Up']);
  t.deepEqual(result.trace?.states.map(({ variables }) => variables), [
    { count: { a: 0, b: 0 }, last: [] }, { count: { a: 1, b: 0 }, last: ['a'] }, { count: { a: 2, b: 0 }, last: ['a'] },
  ]);
  // The result is what its schema says, and the same after a way through JSON.
  t.deepEqual(tlcResult.parse(JSON.parse(JSON.stringify(result))), result);
  const itf = result.trace && toItf(result.trace, 'Counters.tla');
  t.like(itf, { vars: ['count', 'last'], '#meta': { format: 'ITF', source: 'Counters.tla' } });
  t.is(itf?.loop, undefined);
  t.deepEqual(itf?.states[1], { '#meta': { index: 1, action: 'Up' }, count: { '#map': [['a', { '#bigint': '1' }], ['b', { '#bigint': '0' }]] }, last: { '#set': ['a'] } });
});

withTlc('a whole search tells its counts, how often each action was taken, and its state graph; modules come from other folders', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/whole.cfg': config('CHECK_DEADLOCK FALSE') });
  const dot = join(folder, 'graph.dot');
  const result = await runTlc({
    module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg/whole.cfg'), include: [join(folder, 'lib')], small: true, coverage: true, flags: ['-dump', 'dot,actionlabels', dot],
  });
  t.like(result, { verdict: 'holds', problem: null, exitCode: 0, violated: null, trace: null, generated: 37, distinct: 25, queue: 0, depth: 7, warnings: [] });
  t.deepEqual(result.coverage.map(({ action, generated }) => [action, generated]), [['Up', 36], ['Never', 0]]);
  // Nothing is left beside the module.
  t.deepEqual(readdirSync(join(folder, 'model')), ['Counters.tla']);
  const { states, initial, edges } = parseDot(dot);
  t.is(states.size, result.distinct ?? -1);
  t.deepEqual(initial.map((id) => states.get(id)), [{ count: { a: 0, b: 0 }, last: [] }]);
  t.is(edges.length, (result.generated ?? -1) - initial.length);
  for (const { from, to, action } of edges) {
    const sum = (id: string): number => Object.values(states.get(id)?.['count'] ?? {}).reduce((all, one: number) => all + one, 0);
    t.is(action, 'Up');
    t.is(sum(to), sum(from) + 1);
  }
  // A graph that was cut short is refused.
  writeFileSync(dot, 'strict digraph DiskGraph {\n');
  t.throws(() => parseDot(dot), { message: /complete state graph/ });
});

test('the distributed mode refuses what it would pass over', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'cutcheck-test-tlc-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  write(folder, { ...COUNTERS, 'cfg/done.cfg': config('PROPERTIES Done'), 'cfg/none.cfg': config('') });
  const run = (name: string, ...hosts: string[]): ReturnType<typeof runDistributed> => runDistributed({ module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg', name), hosts });
  await t.throwsAsync(run('done.cfg', 'localhost'), { name: 'InputError', message: /only invariants, and would ignore the PROPERTY Done/ });
  await t.throwsAsync(run('none.cfg'), { name: 'InputError' });
});

test('values are read as TLC writes them', (t) => {
  const read = (text: string): unknown => parseValue(text, plain);
  t.deepEqual(read('[name |-> "q\\"uo\\\\te /\\\\ y = 3", t |-> {}, r |-> << >>, neg |-> {-3, -1}]'), { name: 'q"uo\\te /\\ y = 3', t: [], r: [], neg: [-3, -1] });
  t.deepEqual(read('( n1 :>\n      << [t |-> 2, w |-> FALSE],\n         [t |-> 3, w |-> TRUE] >> @@\n  n2 :> <<>> )'), { n1: [{ t: 2, w: false }, { t: 3, w: true }], n2: [] });
  t.deepEqual(read('(3 :> <<3>> @@ <<1, a>> :> 1..3)'), { 3: [3], '[1,"a"]': [1, 2, 3] });
  // Sets come in one order, also when TLC writes them in another.
  t.deepEqual(read('{b, 10, "a", 9}'), read('{9, 10, "a", b}'));
  t.deepEqual(readState('/\\ x = 1\n/\\ y = <<"a",\n  2>>\n'), { x: 1, y: ['a', 2] });
  t.deepEqual(readState('x = 1'), { x: 1 });
  for (const text of ['', '{1', '[a |-> ]', '1 2', '<<1,>>', '[S -> T]', '(1 :> )']) t.throws(() => read(text), { instanceOf: ValueError }, text);
});
