/** A kit's chain is right whatever the store has lost, so it cannot show that a restore is complete. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { ScenarioCheckSpec } from '../../suite/scenarios/schema.js';
import type { NoVerdict } from '../cluster/no-verdict.js';
import { opOf, type Moment } from '../cluster/played.js';
import { noVerdict } from './no-verdict.js';

interface PlaySoFar {
  /** All steps of the scenario. */
  readonly steps: readonly Followed[];
  readonly moments: readonly Moment[];
  readonly hasKit: boolean;
}

/** It applies if only a kit's chain vouches for entries that are neither in the node's log nor in its older state. */
export function unverifiedRestore(
  { clause }: ScenarioCheckSpec, outcome: Outcome, { step, number }: Followed, { steps, moments, hasKit }: PlaySoFar,
): NoVerdict<'pass'> | undefined {
  if (clause !== 'base/older-state' || opOf(step) !== 'state' || !('ok' in outcome)) return undefined;
  const state = outcome['ok'] as StateMessage;
  const isChainOfKit = state.chain_by_kit ?? hasKit;
  const restored = restoredIndex(steps.filter((one) => one.step.on === step.on && one.number < number), moments);
  if (!isChainOfKit || restored === undefined) return undefined;
  const hasGap = BigInt(state.applied) > restored && BigInt(state.log?.first ?? 0) > restored + 1n;
  return hasGap ? noVerdict('unverified-restore') : undefined;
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
