/** `cutcheck/base/snapshot-header` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/snapshot-header.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/snapshot-header.js';
export type { SnapshotHeaderEncoders } from '../parts.js';
export { cutoverAsRecorded } from '../../adapters/reference/designs/as-proposed.js';
export const writeSnapshotHeader = afterParts(now.writeSnapshotHeader);
export const restoreSnapshotHeader = afterParts(now.restoreSnapshotHeader);
