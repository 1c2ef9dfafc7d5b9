/** `cutcheck/base/pre-registration` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/pre-registration.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/pre-registration.js';
export const preRegistrations = afterParts(now.preRegistrations);
