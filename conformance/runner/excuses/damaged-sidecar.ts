/**
 * The excuse `damaged-sidecar`: a node whose sidecar contradicts its log may halt (repair/log-decides). A state machine
 * in memory finds that out only in its replay, at an entry that it has applied before, which I10 forbids. Pure.
 *
 * It covers no other node, no other reason, and no halt once the sidecar is restored.
 */
import type { Followed } from '../../suite/scenarios/follow.js';
import { reasonsOf } from '../cluster/nodes.js';
import type { Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';

export function haltsAtDamagedSidecar(violation: Broken, followed: readonly Followed[], played: Played): boolean {
  const { node, step, about } = violation;
  if (about !== 'halt' || !isSidecarDamaged(violation, followed)) return false;
  return played.moments
    .filter((one) => one.node === node && one.step === step)
    .flatMap(({ outcome }) => reasonsOf(outcome))
    .some((reason) => (played.reasons?.[reason] ?? reason) === 'cutover-divergence');
}

function isSidecarDamaged({ node, step: at }: Broken, followed: readonly Followed[]): boolean {
  const lastChange = followed
    .filter(({ number, step }) => number < at && step.on === node)
    .flatMap(({ step }) => 'file' in step && step.file === 'sidecar' ? step.edit : [])
    .findLast((edit) => !('keep' in edit));
  return lastChange !== undefined && ('replace' in lastChange || 'flip' in lastChange || 'text' in lastChange);
}
