/** `cutcheck/6E-1/apply-cutover-entry` as released. */
import * as now from '../../../src/6E-1/apply-cutover-entry.js';
import { withGivenKek } from '../given-kek.js';

export * from '../../../src/6E-1/apply-cutover-entry.js';
export { keyOfSidecar } from '../../adapters/reference/designs/as-proposed.js';
export const applyCutoverEntry = withGivenKek(now.applyCutoverEntry);
