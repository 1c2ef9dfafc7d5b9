/** `cutcheck/repair/fresh-epoch` as released. */
export * from '../../../src/repair/fresh-epoch.js';
export {
  epochsRaisedAtStart as epochsAtEveryStart, bootstrapEpoch as keepEpoch, mayWrapInTerm as afterOwnTerm, raisesEpoch as raisedByForeignRow,
  countsAsRegistered as registersAfterComparison, usedAtFirst as usedAtRandom, rowRefusesStart as epochIsRaisedAbove,
} from '../../../src/repair/fresh-epoch.js';
