/** `cutcheck/base/sidecar-epochs` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar-epochs.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/sidecar-epochs.js';
export const bumpSidecarEpoch = afterParts(now.bumpSidecarEpoch);
