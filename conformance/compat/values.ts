/** How values are written and read, as released: each step may be one of the program's own. */
import { VALUE_STATE } from '../../src/base/storage-envelope.js';
import type * as reading from '../../src/base/storage-read.js';
import type * as writing from '../../src/base/write-decision.js';
import type { ReadParts, WriteParts } from './parts.js';

/** The steps that a program may replace. */
export const STEPS = ['decideWrite', 'clearValue', 'sealValue', 'storeKey', 'decodeValue', 'openValue', 'guardRebadged', 'isVisible'] as const;

export function writeValue(steps: WriteParts, ...[{ keys, nonces, ...site }, key, value]: Parameters<typeof writing.writeValue>): Uint8Array {
  const decision = steps.decideWrite({ hasCipher: keys !== null, ...site });
  return keys === null || !decision.sealed ? steps.clearValue(value) : steps.sealValue(keys, decision.keyId, nonces.next(), key, value);
}

export function readValue(
  steps: ReadParts, ...[keys, { userKey, commitTs, stored, readTs }]: Parameters<typeof reading.readValue>
): ReturnType<typeof reading.readValue> {
  if (commitTs > readTs) return { found: false };
  const [value, key] = [steps.decodeValue(stored), steps.storeKey(userKey, commitTs)];
  const sealed = value.state === VALUE_STATE.sealed;
  const plaintext = sealed ? steps.openValue(keys, key, stored, value.body) : value.body;
  if (!sealed) steps.guardRebadged(keys, key, value);
  return steps.isVisible(value, readTs) ? { found: true, value: plaintext } : { found: false };
}
