/**
 * The conformance suite as a function: `import { runSuite } from 'cutcheck'`.
 *
 * @module cutcheck
 * @primaryExport
 */
export { runSuite } from './run-suite.js';
export { testStage6E } from './runner/stage-6e-tests.js';
export type { SuiteOptions } from './driver/options.js';
export type { Progress } from './driver/options.js';
export type { Report } from './driver/report-schema.js';

// The profile `safety`: any store, whatever its design.
export type { Entry, NodeAdapter, NodeContext, Raft, StoreNode } from './adapters/safety/node-adapter.js';
export type { Generation, NodeWithoutCutover } from './adapters/safety/node-adapter.js';
export type { SafetyReport } from './safety/report/report.js';
export { testSafety } from './safety/tests.js';
export { serveAdapter } from './adapters/safety/kit.js';
