/** `cutcheck/base/cipher` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/cipher.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/cipher.js';
export type { CipherParts, Seal, Open } from '../parts.js';
export const open = afterParts(now.open);
export const seal = afterParts(now.seal);
