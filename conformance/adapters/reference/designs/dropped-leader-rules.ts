/**
 * The dropped rules of a leader, and of the replicas that take over from it: for every row of spec/rules-leader.ts, what the
 * reference does when the design leaves that rule out. Nothing here implements a clause.
 */
import { leaderRules } from '../../../../spec/rules-leader.js';
import { always, never } from './departures.js';
import { asProposed, type Dropped } from './dropped-as-proposed.js';

export const droppedLeaderRules: Readonly<Record<keyof typeof leaderRules, Dropped>> = {
  ...asProposed(leaderRules),

  // 6E-2, the barrier
  'gate-users': () => ({ holdStops: () => false }),
  'source-exempt': () => ({ holdStops: () => true }),
  'drain': () => ({ drained: () => true }),
  'count-at-accept': () => ({ countedFrom: () => 'append' }),
  'cutover-entry-plain': () => ({ cutoverForm: () => 'sealed' }),
  'waits-for-apply': () => ({ awaited: () => true }),
  'barrier-switches': () => ({ switchAtStep5: (before) => before }),
  'barrier-opens': (base) => ({ holdReleased: (event) => event !== 'appended' && event !== 'finished' && base.holdReleased(event) }),
  'retry-finds-cutover': () => ({ alreadyActive: () => false }),

  // 6E-2, either half
  'unwraps-above': () => ({ mustUnwrap: () => false }),
  'wraps-above': () => ({ formAtAcceptance: () => 'plain' }),
  'resolved-by-own-entry': () => ({ isOwnEntry: (appended, applied) => appended.proposal === applied.proposal }),

  // A barrier without the append rule (base A)
  'recheck': () => ({ alreadyActive: never, mayAppendCutover: always }),
  'timeout-keeps-hold': (base) => ({ holdReleased: (event) => event === 'abandoned' || base.holdReleased(event) }),
  'abort-on-loss': (base) => ({ holdReleased: (event) => event !== 'term-lost' && base.holdReleased(event) }),

  // Snapshots
  'snap-adopts-cutover': () => ({ cutoverAfterInstall: (recorded) => recorded }),

  // The gate
  'lease-is-user-traffic': (base) => ({ sourceTag: (caller) => caller === 'lease-renewal' ? 'encryption_admin' : base.sourceTag(caller) }),
};
