/** `cutcheck/node/load-epochs` as released. */

export * from '../../../src/node/load-epochs.js';
export type { EpochSteps } from '../parts.js';
