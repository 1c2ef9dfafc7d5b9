/**
 * Mutants whose bug a second line of defence would stop before their checks can see it. Each runs without that defence,
 * like a store that never had it. For the mutant of a rule, `beside` in its row does the same.
 */
import type { Design } from '../../../src/node/design.js';
import { withoutUnmodelledRules } from '../../adapters/reference/designs/unmodelled-rules.js';

const MASKED_BY: Readonly<Record<string, readonly string[]>> = {
  confirmsSidecar: [
    'bootstrap-slots-swapped', 'cutover-recorded-before-checks', 'cutover-without-key-opens', 'early-index-not-asked',
    'early-index-refused-once', 'foreign-log-opens', 'greatest-raft-id-is-active', 'greatest-storage-id-is-active',
    'new-log-adopted', 'replayed-not-handed-over', 'rotation-of-storage-always', 'starts-after-a-gap',
    'starts-empty-after-a-gap', 'storage-envelope-off-opens', 'trusts-a-sidecar-before-the-log',
  ],
  keepsKeyChecks: [
    'active-keys-only', 'key-goes-with-the-log', 'key-that-does-not-open-taken', 'keys-in-between-mixed-up',
    'keys-not-hydrated', 'rotated-key-forgotten', 'rotation-drops-old-key',
  ],
  trustsKeyIndex: [
    'complete-but-for-one', 'install-leaves-the-sidecar', 'lag-needs-a-compacted-entry', 'registration-changes-keys',
  ],
  strayEnvelope: [
    'cutover-entry-wrapped', 'cutover-not-loaded', 'cutover-not-recorded', 'seals-behind-a-call',
    'trusts-a-sidecar-before-the-log',
  ],
  needsRegistryKeys: ['snapshot-before-its-keys', 'snapshot-keys-not-asked', 'snapshot-without-its-key'],
  ignoresForeignKeys: ['uncommitted-key-stays'],
  checkRequestedEpoch: ['writers-to-the-last-epoch'],
} satisfies Partial<Record<keyof typeof withoutUnmodelledRules, readonly string[]>>;

/** The decisions that are switched off for a mutant. */
export const unmasking = (mutant: string): Partial<Design> =>
  Object.fromEntries(Object.entries(withoutUnmodelledRules).filter(([name]) => MASKED_BY[name]?.includes(mutant)));
