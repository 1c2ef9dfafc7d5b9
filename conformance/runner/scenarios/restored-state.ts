/** A kit's chain is right whatever the store has lost, so it cannot show that a restore is complete. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Moment } from '../cluster/played.js';

/**
 * Does only a kit's chain vouch for entries that are neither in the node's log nor in the older state that it got?
 *
 * @param steps those on this node before it reported the state
 */
export function isRestoreUnverified(
  state: StateMessage, steps: readonly Followed[], moments: readonly Moment[], hasKit: boolean,
): boolean {
  const isChainOfKit = state.chain_by_kit ?? hasKit;
  const restored = restoredIndex(steps, moments);
  if (!isChainOfKit || restored === undefined) return false;
  return BigInt(state.applied) > restored && BigInt(state.log?.first ?? 0) > restored + 1n;
}

/** The applied index of the backup that was put back last, or 0 if the state was deleted. */
function restoredIndex(steps: readonly Followed[], moments: readonly Moment[]): bigint | undefined {
  const backups = new Map<string, bigint>();
  let restored: bigint | undefined;
  for (const { step, number } of steps) {
    if (!('file' in step) || step.file !== 'fsm') continue;
    const states = moments.filter((one) => one.node === step.on && one.step < number).flatMap((one) => one.states);
    if ('keep' in step.edit) backups.set(step.edit.keep, BigInt(states.at(-1)?.applied ?? 0));
    if ('restore' in step.edit) restored = backups.get(step.edit.restore);
    if ('remove' in step.edit) restored = 0n;
  }
  return restored;
}
