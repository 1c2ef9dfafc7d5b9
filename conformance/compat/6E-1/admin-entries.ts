/** `cutcheck/6E-1/admin-entries` as released: its functions took the record of operations first. */
import * as now from '../../../src/6E-1/admin-entries.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/6E-1/admin-entries.js';
export const ownRegistration = afterParts(now.ownRegistration);
