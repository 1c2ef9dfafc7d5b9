/** `cutcheck/base/sidecar-write` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/sidecar-write.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/sidecar-write.js';
export type { TemporarySteps, DurableWrite } from '../parts.js';
export const writeTemporary = afterParts(now.writeTemporary);
export const writeSidecarFile = afterParts(now.writeSidecarFile);
