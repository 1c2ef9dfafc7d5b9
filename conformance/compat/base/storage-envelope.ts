/** `cutcheck/base/storage-envelope` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/storage-envelope.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/storage-envelope.js';
export type { ValueHeaderEncoder, StorageAad, ValueSealParts, ClearValueParts } from '../parts.js';
export const sealValue = afterParts(now.sealValue);
export const clearValue = afterParts(now.clearValue);
export const encodeValue = afterParts(now.encodeValue);
export const storageAad = afterParts(now.storageAad);
export const deletion = afterParts(now.deletion);
