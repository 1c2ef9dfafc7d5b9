/**
 * How TLC is run on a question, whose size is not known beforehand.
 *
 * Coverage nearly doubles the time of a search, and so does the JIT setting that starts fastest. Both suit a small
 * question only. So a question that may be large runs without them, and again for its coverage if it was small.
 */
import { withinBounds } from './bounds.js';
import { covers, runConfiguration, type RunOptions } from './check.js';
import type { Configuration } from './configuration.js';
import { configurations } from './configurations.js';
import type { TlcResult } from './tlc/result.js';
import { runOwnModel } from './tlc/run.js';

/** Up to this many distinct states, a second run takes seconds. */
export const SMALL_STATES = 20_000;

/** A quick configuration of the same model searches all states within bounds at least as wide. */
export function knownSmall({ model, bounds }: Configuration): boolean {
  return configurations.some((one) => one.model === model && covers(one) && withinBounds(model, bounds, one.bounds));
}

/** An exhaustive search with one worker. The result has coverage if the question is small and holds. */
export async function runQuestion(question: Configuration, options: RunOptions, run = runOwnModel): Promise<TlcResult> {
  const withCoverage = (): Promise<TlcResult> => runConfiguration(question, { ...options, coverage: true }, run);
  if (knownSmall(question)) return await withCoverage();
  const first = await runConfiguration(question, { ...options, workers: 1 }, run);
  if (first.verdict !== 'holds' || (first.distinct ?? 0) > SMALL_STATES) return first;
  const second = await withCoverage();
  return { ...second, milliseconds: first.milliseconds + second.milliseconds };
}
