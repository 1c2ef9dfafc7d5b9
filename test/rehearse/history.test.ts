/** The parts that runs with faults share: histories are judged as by trying every order, timetables come from seeds, and lists are reduced to what matters. */
import test from 'ava';
import fc from 'fast-check';
import { Draws } from '../../conformance/shared/faults/draws.js';
import { firstUnexplained, judgeHistory, type ClientCall } from '../../conformance/shared/faults/history.js';
import { shrink } from '../../conformance/shared/faults/shrink.js';
import { drawTimetable, timetableText } from '../../conformance/shared/faults/timetable.js';
import { longestGap } from '../../conformance/rehearse/report/timeline.js';

/** Is there an order of the calls that explains the answers? Tries them all. */
function explained(left: readonly ClientCall[], value: string | null = null): boolean {
  if (left.every(({ end }) => end === null)) return true;
  return left.some((call) => {
    // Every call that was over before this one began comes first.
    if (left.some((other) => other.end !== null && other.end < call.start)) return false;
    if (call.does === 'read' && call.value !== value) return false;
    return explained(left.filter((other) => other !== call), call.does === 'write' ? call.value : value);
  });
}

/** Histories of one key as clients have them: each end after its start, no two moments the same, each write with a value of its own. */
const histories = fc.array(fc.record({ writes: fc.boolean(), reads: fc.nat(4), known: fc.integer({ min: 0, max: 3 }), start: fc.nat(40), takes: fc.integer({ min: 1, max: 20 }) }), { maxLength: 7 })
  .map((drawn) => drawn.map(({ writes, reads, known, start, takes }, at): ClientCall => {
    const [from, to] = [start + at / 100, start + takes + at / 100 + 0.5];
    if (writes) return { key: 'k', does: 'write', value: `v${at}`, start: from, end: known === 0 ? null : to };
    const written = drawn.flatMap((one, index) => one.writes ? [`v${index}`] : []);
    return { key: 'k', does: 'read', value: written[reads] ?? null, start: from, end: to };
  }));

test('a history is judged as by trying every order', (t) => {
  const seen = { explained: 0, not: 0 };
  fc.assert(fc.property(histories, (calls) => {
    const expected = explained(calls);
    seen[expected ? 'explained' : 'not'] += 1;
    return (judgeHistory(calls) === null) === expected;
  }), { numRuns: 3_000 });
  t.true(seen.explained > 300 && seen.not > 300, JSON.stringify(seen));
});

test('the first answer without an explanation is found: what came before it has one', (t) => {
  let found = 0;
  fc.assert(fc.property(histories, (calls) => {
    const first = firstUnexplained(calls);
    if (first === null) return judgeHistory(calls) === null;
    found += 1;
    // Without that answer: a write may still have happened.
    const until = (call: ClientCall): ClientCall[] => call.end !== null && call.end < first.at ? [call] : call.does === 'write' && call.start < first.at ? [{ ...call, end: null }] : [];
    return explained(calls.flatMap(until)) && !explained(calls.flatMap((call) => call.end === first.at ? [call] : until(call)));
  }), { numRuns: 1_000 });
  t.true(found > 100);
});

test('a lost write, a value of nobody, and a value from later are named', (t) => {
  const write = (value: string, start: number, end: number | null): ClientCall => ({ key: 'k', does: 'write', value, start, end });
  const read = (value: string | null, start: number, end: number): ClientCall => ({ key: 'k', does: 'read', value, start, end });
  const why = (...calls: readonly ClientCall[]): string | undefined => judgeHistory(calls)?.why;
  t.is(why(write('a', 1, 2), write('b', 3, 4), read('b', 5, 6)), undefined);
  t.is(why(write('a', 1, 2), read(null, 3, 4)), 'nothing and a cannot be linearized: each would have to precede the other');
  t.is(why(write('a', 1, 2), write('b', 3, 4), read('a', 5, 6)), 'a and b cannot be linearized: each would have to precede the other');
  t.is(why(read('a', 1, 2)), 'a was read, but never written');
  t.is(why(read('a', 1, 2), write('a', 3, 4)), 'a was read before it was written');
  // It is not known when the first write took effect, if it did.
  t.is(why(write('a', 1, null), write('b', 3, 4), read('b', 5, 6), read('a', 7, 8)), undefined);
  t.throws(() => why(write('a', 1, 2), write('a', 3, 4)), { instanceOf: RangeError });
});

test('a list is reduced to the steps that matter', async (t) => {
  await fc.assert(fc.asyncProperty(fc.uniqueArray(fc.nat(200), { minLength: 1, maxLength: 40 }), fc.nat(), fc.nat(), async (steps, one, other) => {
    const needed = new Set([steps[one % steps.length], steps[other % steps.length]]);
    const left = await shrink(steps, (fewer) => Promise.resolve([...needed].every((step) => fewer.some((kept) => kept === step))));
    t.deepEqual(left, steps.filter((step) => needed.has(step)));
  }), { numRuns: 200 });
  let tried = 0;
  await shrink([1, 2, 3, 4, 5, 6, 7, 8], () => Promise.resolve((tried += 1) < 0), 3);
  t.is(tried, 3);
});

test('a seed decides a timetable', (t) => {
  const drawn = (seed: number): string => timetableText(drawTimetable(new Draws(seed), {
    kinds: { kill: { weight: 2, to: ['leader', 'n1'], lasts: [100, 200] }, isolate: { weight: 1, to: ['n2'], lasts: [0, 0] } }, steps: 20, within: 5_000, moments: [1_000],
  }));
  t.is(drawn(1), drawn(1));
  t.not(drawn(1), drawn(2));
  t.regex(drawn(1), /^ +\d\.\d{3} s {2}(kill (leader|n1) for 1\d\d ms|isolate n2)$/m);
});

test('the longest time without a write ends with the clients', (t) => {
  const writes = [1_000, 1_200, 2_000, 2_100, 9_000].map((end): ClientCall => ({ key: 'k', does: 'write', value: `${end}`, start: end - 1, end }));
  const gap = (from: number, until: number): readonly number[] | null => { const found = longestGap(writes, from, until); return found && [found.from, found.until]; };
  t.deepEqual(gap(1_100, 2_200), [1_200, 2_000]);
  t.deepEqual(gap(1_100, 3_500), [2_100, 3_500]);
  t.deepEqual(gap(3_000, 4_000), [3_000, 4_000]);
  t.is(gap(Infinity, 4_000), null);
});
