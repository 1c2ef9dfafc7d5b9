/** `cutcheck/base/writer-registry` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/writer-registry.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/writer-registry.js';
export const encodeRegistryKey = afterParts(now.encodeRegistryKey);
