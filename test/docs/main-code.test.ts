/** Each clause declares the code that performs it, with `@main`. */
import test from 'ava';
import { symbolsOf } from '../../conformance/cli/source-symbols.js';
import { shownCode } from '../../docs/book/code/shown.js';
import { clauseTags } from '../../docs/book/code/traceability.js';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { repairedRules } from '../../src/node/rules.js';

const tags = clauseTags(packageRoot());
const ids = (Object.keys(clauses) as ClauseId[]).filter((id) => !id.startsWith('safety/'));
const codeOf = (id: ClauseId) => tags.filter((tag) => tag.clauses.includes(id));
const mainOf = (id: ClauseId) => tags.filter((tag) => tag.main.includes(id));

test('a clause has exactly one @main in src/, unless it is of base and has only one declaration', (t) => {
  const needsMain = (id: ClauseId): boolean => !id.startsWith('base/') || codeOf(id).length !== 1;
  t.deepEqual(ids.filter((id) => needsMain(id) && mainOf(id).length !== 1), []);
});

test('no @main is on a rule that returns a constant: it belongs on the caller', (t) => {
  const returnsLiteral = /^[^)]*\) (=> |(=> )?\{\s*(\/\/.*\s*)*return )(true|false|null|\d+n?|'[^']*')[;\s}]*$/;
  const constants = Object.entries(repairedRules).filter(([, rule]) => returnsLiteral.test(String(rule)))
    .map(([name]) => name);
  t.true(constants.includes('switchAfterApply'));
  t.deepEqual(tags.filter(({ symbol, main }) => main.length > 0 && constants.includes(symbol)), []);
});

test('explain finds the declarations that the book finds, and has the main one first', (t) => {
  for (const id of ids) {
    const ordered = [...new Set([...mainOf(id), ...codeOf(id)])];
    t.deepEqual(symbolsOf(id), ordered.map(({ symbol, file, line }) => ({ name: symbol, file, line })), id);
  }
});

test('the code that the comment of the main declaration names comes right after it', (t) => {
  const { code } = shownCode('repair/gate', codeOf('repair/gate'), 'src/repair/gate.ts');
  t.deepEqual(code.map(({ symbol }) => symbol), ['gateStops', 'holdAfter', 'mayBegin', 'passGate']);
});
