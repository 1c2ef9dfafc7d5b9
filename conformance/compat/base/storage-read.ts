/** `cutcheck/base/storage-read` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/storage-read.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/storage-read.js';
export type { ReadParts, ValueOpenParts, GuardParts } from '../parts.js';
export { readValue } from '../values.js';
export const openValue = afterParts(now.openValue);
export const guardRebadged = afterParts(now.guardRebadged);
