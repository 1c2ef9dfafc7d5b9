/** Each permission of the spec has a name, and each name has a row in the table of alternatives. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { clauses } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { ROWS, VARIANTS } from '../support/alternatives/table.js';

const read = (...path: string[]): string => readFileSync(join(packageRoot(), ...path), 'utf8');
const named = Object.values(clauses)
  .flatMap(({ id, free, choices }) => [...free, ...choices].map((name) => ({ id, name })));

test('each sentence with a MAY names a free or choice alternative', (t) => {
  const pages = new Set(Object.values(clauses).map(({ page }) => page));
  const permissions = [...pages]
    .flatMap((page) => read('spec', page).split(/\.\s|\|\n|\n\n/).map((sentence) => `${page}: ${sentence}`))
    .filter((sentence) => /\bMAY\b/.test(sentence));
  t.not(permissions.length, 0);
  t.deepEqual(permissions.filter((sentence) => !named.some(({ name }) => sentence.includes(`\`${name}\``))), []);
});

test('the table of alternatives has exactly the names of the spec', (t) => {
  t.deepEqual(ROWS.map(({ id }) => id).sort(), named.map(({ id, name }) => `${id} ${name}`).sort());
});

test('each alternative names code that exists, and each variant a case that shows it', (t) => {
  for (const { id, edits = [], run, history } of VARIANTS) {
    t.truthy(run ?? history, id);
    for (const [file, text] of edits) t.is(read('dist/src', file).split(text ?? '').length - 1, 1, `${id}: ${text}`);
  }
});

test('each row shows its alternative, or says that it is unobserved', (t) => {
  for (const { id, clause, kits, oppositeOf, unobserved } of ROWS) {
    const shownBy = oppositeOf === undefined ? id : `${clause} ${oppositeOf}`;
    t.truthy(kits ?? unobserved ?? VARIANTS.find((variant) => variant.id === shownBy), id);
  }
});

test('each permission about callers, waits or halts is played on the kits, or says why not', (t) => {
  const subjects = /^6E-2\/|leader-role|follower-call|\/gate|outcomes|halt|wait/;
  const unplayed = ROWS.filter(({ id, kits, unobserved }) => subjects.test(id) && (kits ?? unobserved) === undefined);
  t.deepEqual(unplayed.map(({ id }) => id), []);
});
