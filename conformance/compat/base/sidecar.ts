/** `cutcheck/base/sidecar` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/sidecar.js';
export type { SidecarChecks } from '../parts.js';
export const checkSidecarEntries = afterParts(now.checkSidecarEntries);
export const readSidecar = afterParts(now.readSidecar);
