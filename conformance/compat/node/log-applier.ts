/** `cutcheck/node/log-applier` as released. */

export * from '../../../src/node/log-applier.js';
export type { ApplySteps } from '../parts.js';
