/** `cutcheck/repair/keys-first` as released: its functions took the record of operations first. */
import * as now from '../../../src/repair/keys-first.js';
import { withGivenKek } from '../given-kek.js';

export * from '../../../src/repair/keys-first.js';
export type { KeyTakers } from '../parts.js';
export const takeKeys = withGivenKek((_record: unknown, ...args: Parameters<typeof now.takeKeys>) => now.takeKeys(...args));
export { sidecarBeforeCut as completeThrough } from '../../../src/repair/keys-first.js';
export { opensBeforeClassifying, opensBeforeClassifying as opensFirst } from '../constant-rules.js';
