/** `cutcheck/node/load-epochs` as released. */

export * from '../../../src/repair/fresh-epoch-at-start.js';
export type { EpochSteps } from '../parts.js';
