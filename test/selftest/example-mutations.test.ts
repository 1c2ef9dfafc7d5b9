/** `npm run mutate -- example`: its mutations, its list of survivors, and a few of its trials. */
import test from 'ava';
import { exampleMutations } from '../tools/mutate/example/bundle.js';
import { mutationsOf } from '../tools/mutate/example/mutations.js';
import { scoreExample, type Selection } from '../tools/mutate/example/score.js';
import { outdatedIn, readSurvivors } from '../tools/mutate/example/survivors.js';

const list = readSurvivors();

async function score(selection: Selection, survivors = list.survivors): Promise<{ code: number; text: string }> {
  const lines: string[] = [];
  const code = await scoreExample(selection, { ...list, survivors }, (line) => lines.push(line));
  return { code, text: lines.join('\n') };
}

test('conditions and statements are dropped, and comparisons keep one direction', (t) => {
  const names = mutationsOf('a.ts', 'function f() { if (a !== b && c <= d) save(); save(); }').map(({ name }) => name);
  t.deepEqual(names, [
    ...['true', 'false', 'a !== b', 'c <= d'].map((after) => `f: a !== b && c <= d → ${after}`),
    'f: a !== b → a < b', 'f: a !== b → a > b', 'f: c <= d → c < d', 'f: c <= d → c === d',
    'f: save() → undefined', 'f: save() → undefined (2)',
  ]);
});

test("the list of survivors is of today's example", (t) => {
  const names = exampleMutations().map(({ name }) => name);
  t.deepEqual(outdatedIn(list, names), [], 'run "npm run mutate -- example", and update the list');
  t.is(new Set(names).size, names.length);
  t.is(outdatedIn(list, names.filter((name) => name !== list.survivors[0]?.mutation)).length, 2);
});

test.serial('mistakes at the boundaries of guards are killed, and a listed survivor passes', async (t) => {
  const { code, text } = await score({
    only: ['inSidecar < inSnapshot', 'raft < lastSeen', 'compactedThrough → false', 'key.epoch >= MAX_EPOCH'],
    run: ['guards/cutover-divergence/*', 'guards/raft-epoch-rolled-back/*', 'guards/missed-and-compacted/*'],
  });
  t.is(code, 0, text);
  t.regex(text, /^3 of 4 mutations killed$/m);
  t.regex(text, /inSidecar < inSnapshot\n +guards\/cutover-divergence\/higher-cutover:/);
});

test.serial('an unlisted survivor fails the command, and so does a listed mutation that is killed', async (t) => {
  const mutation = 'checkBeforeStart: checkSingleGroup(node) → undefined';
  const selection = { only: [mutation, 'raft < lastSeen'], run: ['guards/groups/*'] };
  const { code, text } = await score(selection, [{ mutation, reason: 'A wrong reason.' }]);
  t.is(code, 1);
  t.regex(text, /^FAIL .*checkSingleGroup.* is killed; remove it/m);
  t.regex(text, /^FAIL .*raft < lastSeen" survives; add a check/m);
  await t.throwsAsync(score({ only: ['no such function'], run: [] }), { message: /^--only: expected/ });
});
