/** `cutcheck/base/snapshot-body` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/snapshot-body.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/snapshot-body.js';
export type { RowDecoders } from '../parts.js';
export const decodeSnapshotBody = afterParts(now.decodeSnapshotBody);
