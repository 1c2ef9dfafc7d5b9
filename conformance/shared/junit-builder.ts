/**
 * Writes junit.xml. All text passes through `reportText` here, and every case and suite has a `time`: some CI systems
 * show "NaN" without it. The library is large, so a command that writes no such file does not load it.
 */
import { createRequire } from 'node:module';
import type { Builder, TestCase, TestSuite } from 'junit-report-builder';
import { reportText } from './report-text.js';

export interface JunitCase {
  className(name: string): JunitCase;
  name(name: string): JunitCase;
  time(seconds: number): JunitCase;
  failure(message: string, type: string): JunitCase;
  stacktrace(text: string): JunitCase;
  skipped(): JunitCase;
  standardOutput(text: string): JunitCase;
}

/** Its time is the sum of those of its cases. */
export interface JunitSuite { name(name: string): JunitSuite; testCase(): JunitCase }
export interface Junit { testSuite(): JunitSuite; build(): string }

export function newJunit(): Junit {
  const root = (createRequire(import.meta.url)('junit-report-builder') as Builder).newBuilder();
  return { testSuite: () => suiteOf(root.testSuite()), build: () => root.build() };
}

const rounded = (seconds: number): number => Math.round(seconds * 1_000) / 1_000;

/** `]]>` would end a CDATA section. The library splits the section only at the first, so this splits it at the rest. */
function cdataText(text: string): string {
  const [first = '', ...rest] = reportText(text).split(']]>');
  return rest.length === 0 ? first : `${first}]]>${rest.join(']]]]><![CDATA[>')}`;
}

function suiteOf(element: TestSuite): JunitSuite {
  let total = 0;
  const suite: JunitSuite = {
    name: (name) => { element.name(reportText(name)).time(rounded(total)); return suite; },
    testCase: () => caseOf(element.testCase(), (seconds) => { element.time(rounded(total += seconds)); }),
  };
  return suite;
}

function caseOf(element: TestCase, addTime: (seconds: number) => void): JunitCase {
  const one: JunitCase = {
    className: (name) => { element.className(reportText(name)); return one; },
    // The default time follows the name, so that the attributes have their usual order.
    name: (name) => { element.name(reportText(name)).time(0); return one; },
    time: (seconds) => { element.time(rounded(seconds)); addTime(seconds); return one; },
    failure: (message, type) => { element.failure(reportText(message), reportText(type)); return one; },
    stacktrace: (text) => { element.stacktrace(cdataText(text)); return one; },
    skipped: () => { element.skipped(); return one; },
    standardOutput: (text) => { element.standardOutput(cdataText(text)); return one; },
  };
  return one;
}
