/** `cutcheck/6E-1/cutover-entry` as released: its functions took the record of operations first. */
import * as now from '../../../src/6E-1/cutover-entry.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/6E-1/cutover-entry.js';
export const isCutoverPayload = afterParts(now.isCutoverPayload);
export const cutoverPayload = afterParts(now.cutoverPayload);
