/** `cutcheck/repair/append-rule` as released. */
export * from '../../../src/repair/append-rule.js';
export {
  mayAppendBehind as behindNone, mayAppendCutover as whileNoneRecorded, formIsDue as wrappedWhenRecorded,
} from '../../../src/repair/append-rule.js';
