/** `cutcheck/repair/honest-outcomes` as released. */
export * from '../../../src/repair/honest-outcomes.js';
export { fateOfCall as fateByAppend, codeOfUnknown as unknownIsUnknown } from '../../../src/repair/honest-outcomes.js';
