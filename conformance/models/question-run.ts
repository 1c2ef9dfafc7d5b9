/**
 * How TLC is run on a question, whose size is not known beforehand.
 *
 * Coverage nearly doubles the time of a search, and so does the JIT setting that starts fastest. Both suit a small
 * question only. So a question that may be large runs without them, and again for its coverage if it was small.
 */
import { withinBounds } from './bounds.js';
import { covers, runConfiguration, type RunOptions } from './check.js';
import type { Configuration } from './configuration.js';
import { configurations, NONCE_SEARCHES } from './configurations.js';
import { checkedBy } from './properties.js';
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

/**
 * The further searches that `nonce-once` needs. The default bounds of `keys` have room for one write, so it would hold
 * there even if writes never advanced the counter. A question that chooses its bounds, also by dropping a rule or by
 * naming a configuration, gets none.
 */
export function nonceSearchesOf(question: Configuration): Configuration[] {
  const { name, model, dropped, bounds } = question;
  const hasDefaultBounds = name === model && dropped.length === 0 && Object.keys(bounds).length === 0;
  if (!hasDefaultBounds || !checkedBy(question).includes('nonce-once')) return [];
  const asks = { invariants: ['nonce-once'] } as const;
  return NONCE_SEARCHES.map((search) => ({ ...question, bounds: search.bounds, asks, alsoChecks: [] }));
}
