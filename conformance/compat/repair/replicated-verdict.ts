/** `cutcheck/repair/replicated-verdict` as released. */
export { judgedKey, judgedKey as keyOfLog } from '../../../src/repair/replicated-view.js';
