/** The mutations of `npm run mutate`: what is changed, and that it still is a program. */
import test from 'ava';
import { mutationsOf, withMutations } from '../tools/mutate/mutations.js';
import { shareLines } from '../tools/mutate/shares.js';

const SOURCE = `import { log } from './log.js';
interface Entry { readonly last: number }
export function apply(entry: Entry | null, to: number): number {
  log(to);
  if (entry === null || !(to > entry.last)) return 0;
  return to < 3 ? to : 3;
}
`;

test('each comparison, condition and call is another, one at a time, and types are left alone', (t) => {
  const all = mutationsOf('src/apply.ts', SOURCE);
  t.deepEqual(all.map(({ line, from, to }) => `${line} ${from} → ${to}`), [
    '4 log(to) → undefined', '5 entry === null || !(to > entry.last) → true', '5 entry === null || !(to > entry.last) → false', '5 || → &&', '5 === → !==', '5 entry === null → true', '5 entry === null → false',
    '5 !(to > entry.last) → ((to > entry.last))', '5 > → >=', '5 to > entry.last → true', '5 to > entry.last → false', '6 to < 3 → true', '6 to < 3 → false', '6 < → <=',
  ]);
  const text = withMutations(SOURCE, all, '', (one) => all.indexOf(one));
  for (const [number] of all.entries()) t.regex(text, new RegExp(`\\$(?:mutated|differs)\\(${number}\\)`));
  t.true(text.includes('to >= entry.last') && !text.includes('interface'));
});

test('the share is reported for the code of clauses, apart from plumbing and ports', (t) => {
  const caught = ['src/base/a.ts', 'src/6E-2/b.ts', 'src/repair/c.ts', 'src/node/d.ts'].map((file) => ({ file, caught: true }));
  const missed = ['src/6E-3/e.ts', 'conformance/adapters/reference/designs/f.ts'].map((file) => ({ file, caught: false }));
  t.deepEqual(shareLines([...caught, ...missed]), ['  clauses: 3 of 4 caught: 75 %', '  plumbing: 1 of 2 caught: 50 %']);
  t.deepEqual(shareLines([{ file: 'src/ports/g.ts', caught: false }]), ['  ports: 0 of 1 caught: 0 %']);
});
