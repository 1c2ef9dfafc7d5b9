/** What a simulation can decide. */
import type { TlcResult } from './result.js';

export const SIMULATED_LIVENESS = 'the simulation reports a liveness violation, which TLC also does for true properties '
  + '(https://github.com/tlaplus/tlaplus/issues/204). To decide it, check exhaustively, with smaller bounds if needed';

export const NO_STATE = 'the time was over before TLC had checked the initial states; '
  + 'give it more time, or simplify the initial predicate or the invariants';

/** A liveness violation becomes no result, and keeps its trace. Violated invariants and action properties stand. */
export function simulationResult(result: TlcResult): TlcResult {
  if (result.violated?.kind !== 'temporal') return result;
  return { ...result, verdict: 'broken', violated: null, problem: SIMULATED_LIVENESS };
}
