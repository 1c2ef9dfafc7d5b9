/** `cutcheck/repair/honest-outcomes` as released. */
export { fateOfCall, fateOfCall as fateByAppend } from '../../../src/6E-2/cutover-call.js';
export { codeOfUnknown, codeOfUnknown as unknownIsUnknown } from '../constant-rules.js';
