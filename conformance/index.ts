/**
 * The conformance suite as a function: `import { runSuite } from 'cutcheck'`.
 *
 * @module cutcheck
 * @primaryExport
 */
export { runSuite } from './runner/run-suite.js';
export type { SuiteOptions } from './runner/options.js';
export type { Progress } from './runner/progress.js';
export type { Report } from './runner/report/schema.js';
