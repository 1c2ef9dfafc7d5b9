/** `cutcheck/base/apply-registration` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/apply-registration.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/apply-registration.js';
export type { RowLookup, RegistrationParts } from '../parts.js';
export const findRow = afterParts(now.findRow);
export const registerWriter = afterParts(now.registerWriter);
