/** `cutcheck/repair/refuse-before-append` as released. */
import * as now from '../../../src/repair/refuse-before-append.js';
import { withGivenKek } from '../given-kek.js';
import { completing } from '../optional-rules.js';

export * from '../../../src/repair/refuse-before-append.js';
export type { TrialParts } from '../parts.js';
export const tryEntry = withGivenKek(now.tryEntry);
export const rejectedEntry = withGivenKek(completing<now.RejectionParts>()(now.rejectedEntry));
export {
  mayAppendKeyEntry as oneAtATime, faultAtAppend as asTried, rejectsAtApply as valueRefused,
} from '../../../src/repair/refuse-before-append.js';
