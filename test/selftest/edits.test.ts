/** The mutants that are edits: the build names those that are broken, and one process serves many of them. */
import test from 'ava';
import { switches } from '../../conformance/selftest/mutants/switches.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { drive, vectorsAlone } from '../../conformance/selftest/drive.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { unknownProperties } from '../tools/missing-names.js';
import { withEdits } from '../tools/with-edits.js';

/** What a module says whose functions have edits, with one of them on. */
async function runs(text: string, edits: Parameters<typeof withEdits>[1], on: string, call: string): Promise<unknown> {
  const { built, problems } = withEdits(text, edits, `const [$edited, $passed, $value] = [(id) => id === '${on}', () => {}, (of) => of()];`);
  if (problems.length > 0) return problems;
  return await (await import(`data:text/javascript,${encodeURIComponent(`${built}\nexport const came = ${call};`)}`) as { readonly came: unknown }).came;
}

test('an edit holds while it is on, wherever its function stands', async (t) => {
  const text = `
    export const isLess = (one: number, other: number): boolean => one < other;
    export function* counts(to: number): Generator<number> { for (let at = 0; at < to; at += 1) yield at; }
    export class Sum { all = 0; add(list: readonly number[]): this { list.forEach((one) => { this.all += one; }); return this; } }`;
  const edits = [
    { mutant: 'more', text: 'one < other', instead: 'one > other' }, { mutant: 'most', text: 'one < other', instead: 'one <= other' },
    { mutant: 'up-to', text: 'at < to', instead: 'at <= to' }, { mutant: 'twice', text: '+= one', instead: '+= 2 * one' },
    // Two texts of one mutant, of which one stands around the other.
    { mutant: 'both', text: '+= one', instead: '-= one' }, { mutant: 'both', text: 'return this;', instead: 'this.all -= 1; return this;' },
  ];
  const call = '[isLess(1, 2), isLess(2, 2), [...counts(1)].length, new Sum().add([1, 2]).all]';
  t.deepEqual(await runs(text, edits, 'none', call), [true, false, 1, 3]);
  t.deepEqual(await runs(text, edits, 'more', call), [false, false, 1, 3]);
  t.deepEqual(await runs(text, edits, 'most', call), [true, true, 1, 3]);
  t.deepEqual(await runs(text, edits, 'up-to', call), [true, false, 2, 3]);
  t.deepEqual(await runs(text, edits, 'twice', call), [true, false, 1, 6]);
  t.deepEqual(await runs(text, edits, 'both', call), [true, false, 1, -4]);
});

test('what is right notes an edit where its value would be another one, or where its statement is reached', async (t) => {
  const text = `export const limited = (one: number): number => { if (one < 5) return one; one -= 5; return one; }; export const came = (one: number): readonly string[] => { noted.clear(); limited(one); return [...noted]; };`;
  const { built, problems } = withEdits(text, [{ mutant: 'value', text: 'one < 5', instead: 'one <= 5' }, { mutant: 'statement', text: 'one -= 5;', instead: '' }], `
    const [noted, $edited] = [new Set(), () => false], $passed = (id) => { noted.add(id); }, $value = (of, id, other) => { const value = of(); if (value !== other()) noted.add(id); return value; };`);
  t.deepEqual(problems, []);
  const { came } = await import(`data:text/javascript,${encodeURIComponent(built)}`) as { came: (one: number) => readonly string[] };
  t.deepEqual([came(4), came(5), came(6)], [[], ['value', 'statement'], ['statement']]);
});

test('a text that stands elsewhere, or more than once, is told with its mutant', async (t) => {
  const text = 'export const limit = 3; export const twice = (one: number) => one + one;';
  const told = (of: string): Promise<unknown> => runs(text, [{ mutant: 'm', text: of, instead: '0' }], 'm', '0');
  t.deepEqual(await told('limit = 3'), ['m: "limit = 3" stands in no function']);
  t.deepEqual(await told('one + two'), ['m: "one + two" stands there 0 times, expected once']);
  t.deepEqual(await told('one'), ['m: "one" stands there 3 times, expected once']);
  // More of the text than the function holds finds its place.
  t.is(await runs(text, [{ mutant: 'm', text: 'twice = (one: number) => one + one', instead: 'twice = (one: number) => one - one' }], 'm', 'twice(2)'), 0);
});

test('after a rename, exactly the mutants that use the old name are named', (t) => {
  const text = 'class Sum { #all = 0; add(next: number) { return next + 1; } other(old: number) { return old + 2; } }';
  const { problems } = withEdits(text, [
    { mutant: 'variable', text: '+ 1', instead: '+ old' },
    { mutant: 'shorthand', text: '+ 1', instead: '+ Number({ old })' },
    { mutant: 'field', text: '+ 1', instead: '+ this.#total' },
    { mutant: 'in-scope', text: '+ 2', instead: '+ Math.abs(old) + this.#all' },
    { mutant: 'declares-it', text: 'return next', instead: 'const old = 3; return old' },
  ], '');
  t.deepEqual(problems.map((problem) => /^(\S+): .*?"(.+?)"/.exec(problem)?.slice(1)),
    [['variable', 'old'], ['shorthand', 'old'], ['field', '#total']]);
  t.deepEqual(withEdits(text, [{ mutant: 'm', text: '+ 1', instead: '+ old' }], '').problems,
    ['m: it uses "old", which is not declared there']);
});

test('a property is unknown unless the reference, JavaScript or the edit itself has it', (t) => {
  const code = "node.seen ??= [...rest]; node.seen.toReversed(); node.kept?.renamed('file.tmp')";
  t.deepEqual(unknownProperties(code, new Set(['kept'])), ['renamed']);
});

test('one process serves one mutant after the other, and the reference beside them', async (t) => {
  const suite = vectorsAlone(loadSuite().checks.filter(({ format }) => format === 'proposal-envelope'));
  const start = startsInProcess(servedInProcess);
  const failing = async (command: readonly string[]): Promise<readonly string[]> => (await drive(command, { suite, crash: null }, 'repaired', { start })).failures.map(({ check }) => check);
  const [first, second] = [await failing(mutantCommand('proposal-id-little-endian')), await failing(mutantCommand('proposal-version-ignored'))];
  t.true(first.length > 0 && second.length > 0);
  t.notDeepEqual(first, second);
  // The reference may be served beside a mutant: its switch stays.
  t.deepEqual(await failing(baseCommand('repaired')), []);
  t.is(switches.on, 'proposal-version-ignored');
  t.deepEqual(await failing(mutantCommand('proposal-id-little-endian')), first);
});
