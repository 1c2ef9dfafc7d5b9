/** `cutcheck/repair/groups` as released. */
export type { GroupCutover } from '../../../src/node/rules.js';
export { cutoverOfGroup } from '../constant-rules.js';
