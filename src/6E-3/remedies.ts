/**
 * Remedies: if a node refuses to start or halts, the refusal tells the operator what to do about the reason.
 *
 * Implements 6E-3/start-up-remedy (spec/6E-3/start-up-guards.md).
 *
 * Sources: Not in the design document. Behaviour as in parent design §9.1.
 */
import { reasons, THE_SIDECAR } from '../../spec/reasons.js';
import type { Refusal } from '../base/errors.js';

/**
 * The refusal with what to do about it: its own remedy, or else that of its reason.
 *
 * @main 6E-3/start-up-remedy
 * @param sidecarPath for a remedy that names the sidecar. Each group of a node has its own
 */
export function withRemedy(refusal: Refusal, sidecarPath?: string): Refusal {
  const remedy = refusal.remedy ?? refusal.reasons.map((reason) => reasons[reason].remedy).find(Boolean);
  if (remedy === undefined) return refusal;
  const sidecar = sidecarPath === undefined ? THE_SIDECAR : `the sidecar, ${sidecarPath},`;
  return refusal.remediedBy(remedy.replace(THE_SIDECAR, () => sidecar));
}
