/** `cutcheck/base/write-decision` as released: its functions took the record of operations first. */

export * from '../../../src/base/write-decision.js';
export type { WriteParts } from '../parts.js';
export { writeValue } from '../values.js';
