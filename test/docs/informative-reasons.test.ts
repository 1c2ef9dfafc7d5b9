/** A reason that the spec marks as informative does not bind (spec/base/notation.md), so no check may ask for it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { withCells } from '../../conformance/suite/tables/cells.js';
import { clauses } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { isReason } from '../../spec/reasons.js';

const MARK = /`([a-z0-9-]+)`(?:\s+\(|,\s+)informative\)/g;

const pages = [...new Set(Object.values(clauses).map(({ page }) => page))]
  .map((page) => ({ page, text: readFileSync(join(packageRoot(), 'spec', page), 'utf8') }));
const marks = pages.flatMap(({ page, text }) => [...text.matchAll(MARK)].map(([, reason = '']) => ({ page, reason })));

/** Every string in what the checks of vectors, scenarios and cells expect. */
function expectedStrings(): Set<string> {
  const { checks, scenarios } = withCells(loadSuite());
  const ofVectors = checks.flatMap(({ cases }) => cases.map(({ expect, alternatives }) => [expect, alternatives]));
  const ofScenarios = scenarios.flatMap(({ scenario }) => scenario.steps.flatMap((step) =>
    ('checks' in step ? step.checks ?? [] : []).map((check) => [check.expect, check.any_of])));
  const strings = new Set<string>();
  JSON.stringify([ofVectors, ofScenarios], (_name, value: unknown) => {
    if (typeof value === 'string') strings.add(value);
    return value;
  });
  return strings;
}

test('every mark of a reason as informative names one reason of the table', (t) => {
  t.true(marks.length > 0);
  t.deepEqual(marks.filter(({ reason }) => !isReason(reason)), []);
  t.deepEqual(pages.filter(({ text }) => /informative\)/.test(text.replace(MARK, ''))).map(({ page }) => page), []);
});

test('no check expects a reason that a page marks as informative', (t) => {
  const expected = expectedStrings();
  t.true(expected.has('member-unreachable') && expected.has('wire-subtag'), 'reasons of scenarios and of vectors');
  t.deepEqual(marks.filter(({ reason }) => expected.has(reason)), []);
});
