/** `cutcheck/base/sidecar-file` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar-file.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/sidecar-file.js';
export type { SidecarFileOperations } from '../parts.js';
export const readSidecarFile = afterParts(now.readSidecarFile);
export const sidecarAtPath = afterParts(now.sidecarAtPath);
