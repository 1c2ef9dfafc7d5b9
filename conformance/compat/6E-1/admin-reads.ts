/** `cutcheck/6E-1/admin-reads` as released: its functions took the record of operations first. */
import * as now from '../../../src/6E-1/admin-reads.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/6E-1/admin-reads.js';
export type { SidecarReaders } from '../parts.js';
export const sidecarState = afterParts(now.sidecarState);
export const resyncSidecar = afterParts(now.resyncSidecar);
