/** What a node means that did not come back beside the others: the change needs downtime, or the new configuration is wrong. */
import type { Halt } from './restarts.js';
import type { Round } from '../round.js';

/** @param again the same change with all nodes stopped and started; null: it could not be tried */
export function adviceOn({ nodes, old }: Halt, again: Pick<Round, 'checks' | 'halt'> | null): string | null {
  if (again === null || nodes.length === 0) return null;
  if (again.halt !== null || again.checks.some(({ verdict }) => verdict === 'failed')) return 'The new configuration itself is wrong: it fails too when all nodes are stopped, and then started with it.';
  if (old.length === 0) return `With all nodes stopped and started the change works: ${nodes.join(' and ')} cannot work with the others while they run.`;
  return `${nodes.join(' and ')} cannot work with the old ${old.join(' and ')}. Stop all nodes, or look for a mode that takes both.`;
}
