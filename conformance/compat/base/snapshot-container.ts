/** `cutcheck/base/snapshot-container` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/snapshot-container.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/snapshot-container.js';
export type { Checksum } from '../parts.js';
export const decodeSnapshotToken = afterParts(now.decodeSnapshotToken);
export const openPayloadFile = afterParts(now.openPayloadFile);
export const sealPayloadFile = afterParts(now.sealPayloadFile);
