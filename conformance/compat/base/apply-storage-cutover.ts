/** `cutcheck/base/apply-storage-cutover` as released. */
import * as now from '../../../src/base/apply-storage-cutover.js';
import { withGivenKek } from '../given-kek.js';

export * from '../../../src/base/apply-storage-cutover.js';
export const applyStorageCutover = withGivenKek(now.applyStorageCutover);
