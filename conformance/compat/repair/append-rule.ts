/** `cutcheck/repair/append-rule` as released. */
export type { AppendedForm, AppendFacts, DueForm } from '../../../src/repair/append-rule.js';
export * from '../../../src/node/variants.js';
export {
  checkAppendAs as checkAppend,
  mayAppendBehind as behindNone, mayAppendCutover as whileNoneRecorded, formIsDue as wrappedWhenRecorded,
} from '../../../src/node/variants.js';
