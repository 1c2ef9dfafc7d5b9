/** `cutcheck/base/sidecar-text` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar-text.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/sidecar-text.js';
export const serialiseSidecar = afterParts(now.serialiseSidecar);
