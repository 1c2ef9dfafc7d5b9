/** `cutcheck/node/sealing` as released. */

export * from '../../../src/node/sealing.js';
export type { SealingSteps } from '../parts.js';
