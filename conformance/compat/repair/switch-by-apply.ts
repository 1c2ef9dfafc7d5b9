/** `cutcheck/repair/switch-by-apply` as released. */
export * from '../../../src/repair/switch-by-apply.js';
export { switchAfterApply as switchByApply } from '../../../src/repair/switch-by-apply.js';
