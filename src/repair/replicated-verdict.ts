/**
 * Replicated verdict: the log alone decides whether a cutover entry takes effect. The sidecar of one replica does not.
 *
 * Implements repair/replicated-verdict (spec/repair/refuse-before-append.md).
 */
import type { JudgedKey } from '../6E-1/apply-cutover-entry.js';
import type { KeyId } from '../base/ids.js';

/**
 * The active raft key that follows from the entries of the log. If the state machine does not keep it, the active raft key of the sidecar.
 *
 * @clause repair/replicated-verdict
 */
export const judgedKey = (inSidecar: KeyId, replicated: KeyId | null): JudgedKey => ({ key: replicated ?? inSidecar, replicated: replicated !== null });
