/** `cutcheck/repair/no-early-index` as released. */
export * from '../../../src/repair/no-early-index.js';
export { refusesEarlyIndex } from '../constant-rules.js';
