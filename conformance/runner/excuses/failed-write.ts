/**
 * The excuse `failed-write`: what a correct node may show because one of its writes has failed. Pure.
 *
 * It belongs to the operation that met the failure. It covers no other node, and no halt after the node has done work
 * again or has restarted.
 */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { AppliedMessage, StateMessage } from '../../protocol/operations.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import { failedWritesIn, hasFailingDisk, nextHeal, resultsIn } from '../cluster/failed-writes.js';
import { reasonsOf } from '../cluster/nodes.js';
import type { Moment, Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';
import { resultsOf } from '../invariants/watched.js';

export function followsFailedWrite(invariant: Invariant, violation: Broken, { moments }: Played): boolean {
  const { node, step, op, about, comparedWith } = violation;
  const moment = moments.findLast((one) => one.node === node && one.step === step && one.op === op);
  if (moment === undefined) return false;

  // 1. The node keeps the rows of the entry at which it has halted (base/applied-index). Either state may be that one.
  if (comparedWith !== undefined) {
    const other = moments.find(({ states }) => states.includes(comparedWith));
    const state = moment.states.findLast(({ applied }) => applied === comparedWith.applied);
    if (other === undefined || state === undefined) return false;
    return hasEarlyRows(moment, state, comparedWith, moments) || hasEarlyRows(other, comparedWith, state, moments);
  }

  const failure = failureBefore(moment, moments);
  if (failure === undefined) return false;

  // 2. It halts or refuses to start, even at an entry that other nodes have applied. No write makes an unwrap fail.
  if (invariant === 'I2' || about === 'halt') return !reasonsOf(moment.outcome).includes('raft-unwrap-failed');

  // 3. It has stopped within an install, so its cutover index and its wrap switch need not match its applied index.
  return failure.op === 'snapshot.install' && (invariant === 'I8' || (invariant === 'I3' && about !== 'chain'));
}

/** The first operation that has failed on the node's disk since the node last started or did any work. */
function failureBefore(moment: Moment, moments: readonly Moment[]): Moment | undefined {
  const own = moments.slice(0, moments.indexOf(moment) + 1).filter(({ node }) => node === moment.node);
  // The next `apply` repeats what a start has applied again.
  const replayed = own.filter(({ op }) => op === 'open').flatMap(resultsIn);
  const since = own.findLastIndex((one) => one.op === 'open' || didWork(one, replayed));
  // If a start halts at an entry that it applies again, only the next `apply` says so.
  const { index } = (moment.outcome['halted'] ?? {}) as { readonly index?: string };
  const isInReplay = own.flatMap(resultsOf).some((result) => result.index === index);
  return own.slice(Math.max(since, 0))
    .find((one) => (hasFailed(one) || (one.op === 'open' && isInReplay)) && isOnFailingDisk(one, moments));
}

/** A kit may answer `state` and `commit` without knowing that its store has halted, so those prove nothing. */
const WORK: readonly string[] = ['append', 'admit', 'compact', 'snapshot.install', 'sidecar.resync'];

function didWork(moment: Moment, replayed: readonly AppliedMessage[]): boolean {
  if ('ok' in moment.outcome) return WORK.includes(moment.op) || resultsOf(moment).length > 0;
  return resultsOf(moment).some((result) => !replayed.includes(result));
}

function hasFailed({ op, outcome, states }: Moment): boolean {
  if (!('ok' in outcome) || states.some(({ halted }) => halted)) return true;
  const { next } = outcome['ok'] as { readonly next?: AdminNextMessage };
  if (op !== 'admin' || next?.is !== 'answer') return false;
  return next.response === undefined || next.response.encryption_capable === false;
}

/** Between `disk.fail` and `disk.heal`, unless the adapter reports that no write has failed. */
function isOnFailingDisk(moment: Moment, moments: readonly Moment[]): boolean {
  if (!hasFailingDisk(moments, moment.node, moment.step)) return false;
  const healed = nextHeal(moments, moment.node, moment.step);
  return healed === undefined || failedWritesIn(healed.outcome) !== 0;
}

/** Has a failed write halted the node at the next entry, a key entry, and has `state` lost no row of `other`? */
function hasEarlyRows(moment: Moment, state: StateMessage, other: StateMessage, moments: readonly Moment[]): boolean {
  const next = moment.log?.find(({ index }) => index === BigInt(state.applied) + 1n);
  const hasHaltedThere = moments.some((one) => one.node === moment.node && one.step <= moment.step
    && 'halted' in one.outcome && one.states.at(-1)?.applied === state.applied && isOnFailingDisk(one, moments));
  const hasAllRows = (other.registry ?? []).every((row) => state.registry?.some((own) =>
    own.dek_id === row.dek_id && own.full_node_id === row.full_node_id && own.last_seen >= row.last_seen));
  return next?.encryptionEntry === true && hasHaltedThere && hasAllRows;
}
