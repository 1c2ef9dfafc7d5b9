/** A cutover call, one proposal at a time. A store may propose its keys first, or need a timer or a second call. */
import { stepsOf } from '../suite/notation.js';
import type { Step } from '../suite/scenario.js';
import type { Cluster } from './cluster.js';

const ONE_ENTRY = stepsOf('n1 admit, n1 replicate n2, n1 replicate n3, n1 commit, n1 replicate n2, n1 replicate n3'
  + ', n2 apply, n3 apply, n1 apply');
/** So many seconds may pass without a proposal. */
const MOST_WAITS = 5;

/** Leads to the next pending proposal of the call at n1. @returns false if it makes none, or is acknowledged */
function* untilPending(cluster: Cluster): Generator<Step, boolean> {
  const { history, nodes: [leader] } = cluster;
  for (let waits = 0; history.cutoverTerm === null && waits <= MOST_WAITS; waits += 1) {
    if (history.calls.findLast(({ kind }) => kind === 'cutover')?.state === 'failed') yield { on: 'n1', op: 'cutover' };
    if (cluster.pendingAt(leader).length > 0) return history.cutoverTerm === null;
    yield { on: 'n1', op: 'tick', ms: 1_000 };
  }
  return false;
}

/** Commits and applies proposals of the call, and stops before the next. @returns how many */
export function* commitProposals(cluster: Cluster, most: number): Generator<Step, number> {
  let committed = 0;
  while ((yield* untilPending(cluster)) && committed < most) {
    yield* ONE_ENTRY;
    committed += 1;
  }
  return committed;
}

/** The steps, so that those after the first `cutover` meet a later proposal of that call. */
export function* atProposal(steps: readonly Step[], proposal: number, cluster: Cluster): Generator<Step> {
  const after = steps.findIndex(({ op }) => op === 'cutover') + 1;
  yield* steps.slice(0, after);
  yield* commitProposals(cluster, proposal - 1);
  yield* steps.slice(after);
}
