/** `cutcheck/node/snapshots` as released: its functions took the record of operations first. */
import * as now from '../../../src/node/snapshots.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/node/snapshots.js';
export type { SnapshotSteps } from '../parts.js';
export const readSnapshot = afterParts(now.readSnapshot);
