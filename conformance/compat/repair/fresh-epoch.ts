/** `cutcheck/repair/fresh-epoch` as released. */
export * from '../../../src/repair/copies-apart.js';
export * from '../../../src/repair/fresh-epoch-at-start.js';
export * from '../../../src/repair/fresh-epoch.js';
export {
  epochsRaisedAtStart as epochsAtEveryStart, bootstrapEpoch as keepEpoch, rowRefusesStart as epochIsRaisedAbove,
} from '../../../src/repair/fresh-epoch-at-start.js';
export {
  mayWrapInTerm as afterOwnTerm, raisesEpoch as raisedByForeignRow, countsAsRegistered as registersAfterComparison,
} from '../../../src/repair/fresh-epoch.js';
export { usedAtFirst as usedAtRandom } from '../../../src/repair/copies-apart.js';
