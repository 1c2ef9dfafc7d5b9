/**
 * Stray envelopes: a replica halts at an encrypted write that it would skip, or pass on without unwrapping it.
 *
 * Implements repair/damaged-header-halts and repair/stray-envelope-halts (spec/repair/log-decides.md).
 *
 * Sources: Not in the design document. Repairs §2.4.
 */
import { REPLACE_MEMBER } from '../../spec/reasons.js';
import type { CommittedEntry, OpenedEntry } from '../6E-2/apply-hook.js';
import { ENVELOPE_OVERHEAD, ENVELOPE_VERSION } from '../base/aead-envelope.js';
import { Refusal, refuse } from '../base/errors.js';
import { classifyPayload } from '../base/fsm-dispatch.js';

const PROPOSAL_HEADER_LENGTH = 9;

/** No valid request begins with 01 00: a batch is 01 and a protobuf message, and protobuf has no field 0. */
const looksLikeEnvelope = (bytes: Uint8Array): boolean =>
  bytes.length >= ENVELOPE_OVERHEAD && bytes[0] === ENVELOPE_VERSION && bytes[1] === 0;

/**
 * Why a replica halts at an entry that it has not applied before; null if it goes on.
 *
 * @main repair/damaged-header-halts repair/stray-envelope-halts
 */
export function strayEnvelope(entry: CommittedEntry, opened: OpenedEntry, isAboveCutover: boolean): Refusal | null {
  const isSkipped = entry.type === 'normal' && opened.opened === 'nothing';
  if (isAboveCutover && isSkipped && looksLikeEnvelope(entry.data.subarray(PROPOSAL_HEADER_LENGTH))) {
    return new Refusal('raft-unwrap-failed', {
      clause: 'repair/damaged-header-halts', field: `entry at ${entry.index}`,
      expected: 'a proposal', got: 'an envelope after a damaged header', remedy: REPLACE_MEMBER,
    });
  }
  if (!isAboveCutover && opened.opened === 'payload' && looksLikeEnvelope(opened.payload)) {
    return new Refusal('cutover-divergence', {
      clause: 'repair/stray-envelope-halts', field: `payload at ${entry.index}`,
      expected: 'plaintext, since this node knows no earlier cutover', got: 'an envelope', remedy: REPLACE_MEMBER,
    });
  }
  return null;
}

/**
 * A leader refuses a payload whose first bytes would halt the replicas.
 *
 * @clause repair/stray-envelope-halts repair/refuse-before-append
 * @throws Refusal `request-invalid`
 */
export function checkPayload(payload: Uint8Array, wraps: boolean): void {
  const detail = { field: 'payload', expected: 'a request' };
  if (classifyPayload(payload) === 'reserved') {
    refuse('request-invalid', { ...detail, clause: 'repair/refuse-before-append', got: 'a reserved opcode' });
  }
  if (!wraps && looksLikeEnvelope(payload)) {
    refuse('request-invalid', { ...detail, clause: 'repair/stray-envelope-halts', got: 'the prefix of an envelope' });
  }
}
