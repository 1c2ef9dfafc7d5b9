/** `cutcheck/repair/replicated-verdict` as released. */
export * from '../../../src/repair/replicated-verdict.js';
export { judgedKey as keyOfLog } from '../../../src/repair/replicated-verdict.js';
