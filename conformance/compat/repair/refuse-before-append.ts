/** `cutcheck/repair/refuse-before-append` as released. */
import { unlessRefused } from '../../../src/base/errors.js';
import * as now from '../../../src/repair/refuse-before-append.js';
import { withGivenKek } from '../given-kek.js';
import { completing } from '../optional-rules.js';

export * from '../../../src/repair/refuse-before-append.js';
export type { TrialParts } from '../parts.js';
export const tryEntry = withGivenKek(now.tryEntry);
/** As released, it returns null for every entry at which the replica halts, and throws no refusal. */
const rejectedOrNull: typeof now.rejectedEntry = (design, parts, payload, index) =>
  unlessRefused(() => now.rejectedEntry(design, parts, payload, index));
export const rejectedEntry = withGivenKek(completing<now.RejectionParts>()(rejectedOrNull));
export {
  mayAppendKeyEntry as oneAtATime, faultAtAppend as asTried, rejectsAtApply as valueRefused,
} from '../../../src/repair/refuse-before-append.js';
