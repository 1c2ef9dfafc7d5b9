/** Every writer of JUnit gives XML that a strict parser reads, whatever text a store, a model or a user supplies. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseXml, XmlElement } from '@rgrove/parse-xml';
import test from 'ava';
import fc from 'fast-check';
import { writeJunit } from '../../conformance/cli/check.js';
import { runSuite } from '../../conformance/index.js';
import type { TlcResult } from '../../conformance/models/tlc/result.js';
import { writeReports } from '../../conformance/rehearse/report/report.js';
import { junitOf } from '../../conformance/runner/output/junit.js';
import { safetyJunit } from '../../conformance/safety/report/page.js';
import { newJunit } from '../../conformance/shared/junit-builder.js';
import { reportText } from '../../conformance/shared/report-text.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { runs } from '../long.js';
import { runReference } from '../support/reference-run.js';
import { byTag } from '../support/safety-designs.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-junit-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const MARKUP = [']]>', ']]', ']', '>', '<![CDATA[', '<', '&', '&amp;', '&#0;', '"', "'", '-->', '<?', '$&'];
const CHARACTERS = ['\0', '\x1b', '\r', '\n', '\t', '\x85', '\ud800', '\udfff', '\ufffe', '\uffff', '\u{10ffff}', '😀'];
const codeUnit = fc.nat(0xffff).map((unit) => String.fromCharCode(unit));
const anyText = fc.array(fc.oneof(fc.constantFrom(...MARKUP), fc.constantFrom(...CHARACTERS), codeUnit), { size: 'medium' })
  .map((parts) => parts.join(''));
const examples: [string][] = [['<<[a |-> [b |-> 0]]>> ]]]]>]]>'], [[...MARKUP, ...CHARACTERS].join(' ')]];

const descendants = (element: XmlElement): XmlElement[] =>
  [element, ...element.children.filter((child) => child instanceof XmlElement).flatMap(descendants)];

/** The text and the attributes of each element. Throws if the XML is not well-formed. */
const textsIn = (xml: string): string[] => parseXml(xml).children.filter((child) => child instanceof XmlElement)
  .flatMap(descendants).flatMap(({ attributes, text }) => [...Object.values(attributes), text]);

/** The text must arrive too: a writer that drops it would be well-formed. */
function holdsForAnyText(write: (text: string) => string, numRuns: number): void {
  const arrives = (text: string): boolean =>
    textsIn(write(`(${text})`)).some((read) => read.includes(reportText(`(${text})`)));
  fc.assert(fc.property(anyText, arrives), { numRuns: runs(numRuns), examples });
}

test('each attribute and element of JUnit gives any text back, with its control characters escaped', (t) => {
  fc.assert(fc.property(anyText, (inner) => {
    const text = `(${inner})`;
    const root = newJunit();
    root.testSuite().name(text).testCase().className(text).name(text).failure(text, text).stacktrace(text)
      .standardOutput(text);
    return textsIn(root.build()).filter((read) => read.trim() === reportText(text)).length >= 7;
  }), { numRuns: runs(1_000), examples });
  t.pass();
});

test('the JUnit of Stage 6E is well-formed for any text', async (t) => {
  const { tallied } = await runReference(['--composition', 'proposal'], { run: ['holes/h1/no-replica-halts'] });
  const failed = tallied.checks.filter(({ verdict }) => verdict === 'failed');
  t.not(failed.length, 0);
  holdsForAnyText((text) => junitOf({
    ...tallied, diagnoses: new Map(), end: { ...tallied.end, problem: text },
    checks: failed.map((each) => ({
      ...each, cases: each.cases.map((one) => ({ ...one, failure: { kind: 'answer', expected: text, got: text } })),
    })),
  }), 100);
});

test('the JUnit of the profile safety is well-formed for any text', async (t) => {
  const report = await runSuite({ adapter: byTag('new-leader-does-not-wait'), run: ['safety/leader/unapplied'] });
  t.not(report.failures.length, 0);
  const cases = report.cases.filter(({ verdict }) => verdict === 'failed');
  holdsForAnyText((text) => safetyJunit({
    ...report, cases, problem: text, strict_failures: [text],
    failures: report.failures.map((failure) => ({ ...failure, got: text, steps: [text] })),
  }), 100);
});

test('the JUnit of a rehearsal is well-formed for any text', (t) => {
  holdsForAnyText((text) => {
    const checks = (['failed', 'undecided'] as const).map((verdict) => ({ check: 'history' as const, verdict, what: text }));
    writeReports(home, {
      schema: 1, version: '1', started: '2026-01-01T00:00:00Z', duration_ms: 1, name: text, seed: 1,
      verdict: 'not-driven', problem: text, not_tested: [],
      rounds: [{
        fault: 'none', seed: 1, steps: [], verdict: 'nonconformant', checks, events: [], longest_gap_ms: null, again: text,
      }],
    }, []);
    return readFileSync(join(home, 'junit.xml'), 'utf8');
  }, 100);
  t.pass();
});

test('the JUnit of TLC is well-formed for any text', (t) => {
  holdsForAnyText((text) => {
    const result: TlcResult = {
      verdict: 'broken', problem: text, exitCode: 1, violated: null, trace: null, generated: null, distinct: null,
      queue: null, depth: null, milliseconds: 1, coverage: [], branches: [], warnings: [text], tlc: text,
    };
    writeJunit(join(home, 'tlc.xml'), [{ name: text, result, problem: text }]);
    return readFileSync(join(home, 'tlc.xml'), 'utf8');
  }, 100);
  t.pass();
});

test('no writer of JUnit bypasses the builder', (t) => {
  const folder = join(packageRoot(), 'conformance');
  const writers = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
    .filter((file) => /junit-report-builder|<testsuite/.test(readFileSync(join(folder, file), 'utf8')));
  t.deepEqual(writers, [join('shared', 'junit-builder.ts')]);
});
