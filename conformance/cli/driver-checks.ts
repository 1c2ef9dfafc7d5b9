/** The checks that the driver adds to a run. They belong to no scenario, and `--run` cannot select them. */
import { DEATHS_CHECK, NO_CLAUSE, STEPS_CHECK } from '../driver/events.js';
import { SYNC_CHECKS } from '../driver/process/sync-checks.js';

export const DRIVER_CHECKS: readonly { readonly id: string; readonly clause: string; readonly says: string }[] = [
  ...SYNC_CHECKS.map(({ id, clause, expected }) =>
    ({ id, clause, says: `A run with --strace expects ${expected}, in every scenario on real files.` })),
  {
    id: DEATHS_CHECK, clause: NO_CLAUSE,
    says: 'The adapter must not exit, panic or have a data race. Every run requires this, '
      + 'and names this check if no other required check reports the failure.',
  },
  {
    id: STEPS_CHECK, clause: NO_CLAUSE,
    says: 'Every request must get a valid answer in time, and every scenario must reach its end. '
      + 'Every run requires this, and names this check if no other required check reports the failure.',
  },
];
