/**
 * No early index: a release with only 6E-1 records N, but still writes and applies plaintext entries above it. A release with the whole
 * design would halt on these entries, so it refuses to start.
 *
 * Implements step 2 of repair/no-early-index (spec/repair/no-early-index.md), the check at the start. Step 1, the check of the call, is in
 * 6E-1/enable-raft-envelope.ts.
 *
 * Sources: Not in the design document. Repairs §3.1.
 */
import { ENVELOPE_OVERHEAD, ENVELOPE_VERSION } from '../base/aead-envelope.js';
import { refuse, unlessRefused } from '../base/errors.js';
import type { Formats } from '../base/formats.js';
import type { RaftIndex } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { LogEntry } from '../base/log-entry.js';

/** What the check needs of the design. */
export interface EarlyIndexParts {
  readonly formats: Pick<Formats, 'decodeProposal' | 'raftUnwrap'>;
  readonly refusesEarlyIndex: () => boolean;
}

/**
 * Checks the applied entries above the recorded cutover index. Only a release with 6E-1 alone can have applied a plaintext one there.
 * To prevent that, `checkHas6E2` of `leaderChecks` refuses the cutover RPC in such a release.
 *
 * @main repair/no-early-index
 * @throws Refusal `early-cutover-index`
 */
export async function checkEarlyIndex(
  design: EarlyIndexParts, above: AsyncIterable<readonly LogEntry[]>, recorded: RaftIndex, keys: KeyStore | null,
): Promise<void> {
  if (!design.refusesEarlyIndex()) return;
  for await (const entries of above) {
    for (const { index, type, data } of entries) {
      const payload = type === 'normal' && data.length > 0 ? payloadOf(design, data) : null;
      if (payload === null || isWrapped(design, payload, keys)) continue;
      refuse('early-cutover-index', {
        clause: 'repair/no-early-index', field: `entry at ${index}`, expected: `a wrapped payload, above the cutover at ${recorded}`, got: 'a plaintext one',
      });
    }
  }
}

/**
 * Recognises an envelope by its form. So a damaged one, or one whose key is missing, still counts as wrapped, and the apply hook later
 * halts on it with the reason. Only a batch begins with the same byte. Its second byte is never 0, while every writer of envelopes sets the
 * flag there to 0. If the flag has another value, the payload counts as wrapped if it can be unwrapped.
 */
function isWrapped(design: EarlyIndexParts, payload: Uint8Array, keys: KeyStore | null): boolean {
  if (payload.length < ENVELOPE_OVERHEAD || payload[0] !== ENVELOPE_VERSION) return false;
  return payload[1] === 0 || (keys !== null && unlessRefused(() => design.formats.raftUnwrap(keys, payload)) !== null);
}

/** The payload of a proposal; null if the data is no proposal. Every replica skips such an entry, above the cutover index too. */
const payloadOf = (design: EarlyIndexParts, data: Uint8Array): Uint8Array | null => unlessRefused(() => design.formats.decodeProposal(data).payload);
