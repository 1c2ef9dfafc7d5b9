/** `cutcheck/repair/no-transfer` as released. */
export * from '../../../src/repair/no-transfer.js';
export { mayTransfer as transferWhenApplied } from '../../../src/repair/no-transfer.js';
