/** `cutcheck/6E-2/cold-start` as released. */

export * from '../../../src/6E-2/cold-start.js';
export type { WalkParts } from '../parts.js';
export { neverDoneBefore } from '../../adapters/reference/designs/as-proposed.js';
