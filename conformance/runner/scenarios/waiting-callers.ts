/** Gives a caller that has kept waiting at the gate its time to notice that the gate is open (`6E-2/liveness`). */
import type { StateMessage } from '../../protocol/operations.js';
import type { Cluster } from '../cluster/cluster.js';
import { stopUnlessOk, type Stop } from '../cluster/nodes.js';

/** One minute in all. The ticks are short, so that a caller that goes on does not expire before the next request. */
export const TICKS_MS = [...Array<number>(10).fill(100), ...Array<number>(59).fill(1000)];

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
