/** `cutcheck/repair/bound-evidence` as released: its functions took the record of operations first. */
import * as now from '../../../src/repair/bound-evidence.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/repair/bound-evidence.js';
export const everyMemberCanWrap = afterParts(now.checkMembers);
export const writerOfARequest = afterParts(now.checkNewWriter);
export { isCapable as attests, evidenceHolds as sameConfiguration } from '../../../src/repair/bound-evidence.js';
export { proposerFrom, proposerFrom as derivedByServer } from '../constant-rules.js';
