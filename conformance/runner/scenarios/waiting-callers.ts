/** Gives a caller that polls its time to notice an open gate, or the end of a drain (`6E-2/liveness`). */
import type { StateMessage } from '../../protocol/operations.js';
import type { Cluster } from '../cluster/cluster.js';
import { stopUnlessOk, type Stop, type Told } from '../cluster/nodes.js';

/** The ticks of the first second: enough for a back-off, and too few for a caller to expire. */
export const FIRST_TICKS = 10;

/** One minute in all. The ticks are short, so that a caller that goes on does not expire before the next request. */
export const TICKS_MS = [...Array<number>(FIRST_TICKS).fill(100), ...Array<number>(59).fill(1000)];

/**
 * Advances the node's clock until the caller has passed the gate or returned, since a store may poll its gate. A gate
 * that is closed ends the wait too: either the caller has closed it, or it has no reason to go on.
 */
export async function tickUntilAwake(
  cluster: Cluster, node: string, hasReturned: (state: StateMessage) => boolean | Promise<boolean>,
): Promise<Stop | null> {
  for (const ms of TICKS_MS) {
    const state = await cluster.nodes.state(node);
    if ('kind' in state) return state;
    if (state.gate?.users !== 'open' || state.in_flight !== 0 || await hasReturned(state)) return null;
    const stop = stopUnlessOk('tick', await cluster.answered(node, 'tick', { ms }));
    if (stop !== null) return stop;
  }
  return null;
}

/** Steps a cutover call. While it drains or backs off on an idle leader, advances the clock and asks again. */
export async function stepPastPolling(cluster: Cluster, node: string, step: () => Promise<Told>): Promise<Told> {
  let told = await step();
  for (const [at, ms] of TICKS_MS.entries()) {
    const mayBackOff = at < FIRST_TICKS && waitsIn('drained', told);
    if (!waitsIn('gated', told) && !mayBackOff) break;
    const state = await cluster.nodes.state(node);
    if ('kind' in state) return { stop: state };
    const hasProposal = (state.in_flight ?? 0) > 0 || state.tickets?.some((ticket) => ticket.state === 'accepted');
    if (hasProposal || BigInt(state.applied) !== cluster.book.last(node)) break;
    const stop = stopUnlessOk('tick', await cluster.answered(node, 'tick', { ms }));
    if (stop !== null) return { stop };
    told = await step();
  }
  return told;
}

function waitsIn(expected: 'gated' | 'drained', told: Told): boolean {
  if (!('outcome' in told)) return false;
  const { phase, waits, answer } = (told.outcome['ok'] ?? {}) as Readonly<Record<string, unknown>>;
  return phase === expected && waits !== undefined && answer === undefined;
}
