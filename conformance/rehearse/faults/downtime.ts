/** Gives advice after a failed rolling restart, based on a retry with downtime. */
import type { Halt } from './restarts.js';
import type { Round } from '../round.js';

/** @param again the result of the same change with all nodes stopped at once; null if it could not be run */
export function adviceOn({ nodes, round, others }: Halt, again: Pick<Round, 'checks' | 'halt'> | null): string | null {
  if (again === null || nodes.length === 0) return null;
  if (again.checks.some(({ verdict }) => verdict === 'failed')) {
    return 'The change fails with downtime too, when all nodes are stopped and then started. '
      + 'Check the new configuration, and whether the store supports this change of its existing data.';
  }
  if (again.halt !== null) return null;
  return `With all nodes stopped and then started, no check failed. In the rolling restart, ${nodes.join(' and ')} failed in `
    + `round ${round}${others === '' ? '' : ` (${others})`}. Stop all nodes, or look for a mode that accepts both configurations.`;
}
