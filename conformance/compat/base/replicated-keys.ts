/** `cutcheck/base/replicated-keys` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/replicated-keys.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/replicated-keys.js';
export type { KeyEntryDecoders } from '../parts.js';
export const keysAfter = afterParts(now.keysAfter);
