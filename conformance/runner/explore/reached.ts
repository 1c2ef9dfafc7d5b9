/** What histories came to on the reference: one that never has a key, or never cuts over, shows little. */
import { NO_RESYNC } from '../report/no-resync.js';
import type { Told } from './player.js';

export interface Reached {
  steps: number;
  cutovers: number;
  rotations: number;
  installs: number;
  starts: number;
  leaders: number;
  /** The histories that ended at a resync, which the store lacks. Their later steps count nowhere. */
  endedAtResync: number;
}

export const nothingReached = (): Reached =>
  ({ steps: 0, cutovers: 0, rotations: 0, installs: 0, starts: 0, leaders: 0, endedAtResync: 0 });

/** Cutovers and rotations count once in a history, however many nodes apply them. */
export function addReached(reached: Reached, { history, played }: Told, { played: { over, whyOver } }: Told): void {
  const lacksResync = over !== null && whyOver === NO_RESYNC;
  const steps = lacksResync ? over - 1 : history.steps.length;
  const keys = new Set<string>();
  let cutsOver = false;
  for (const { op, outcome, states } of played.moments.filter(({ step }) => step <= steps)) {
    const done = 'ok' in outcome;
    if (op === 'open' && done) reached.starts += 1;
    if (op === 'role' && (outcome['ok'] as { readonly entry?: object } | undefined)?.entry !== undefined) reached.leaders += 1;
    if (op === 'snapshot.install' && done) reached.installs += 1;
    const state = states.at(-1);
    cutsOver ||= state?.cutover !== undefined && state.cutover !== '0';
    for (const { id, purpose, active } of state?.keys ?? []) if (active) keys.add(`${purpose} ${id}`);
  }
  reached.steps += steps;
  reached.endedAtResync += lacksResync ? 1 : 0;
  reached.cutovers += cutsOver ? 1 : 0;
  // The first keys are no rotation.
  reached.rotations += Math.max(0, keys.size - 2);
}
