/** `cutcheck/base/aead-envelope` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/aead-envelope.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/aead-envelope.js';
export type { EnvelopeEncoder } from '../parts.js';
export const encodeEnvelope = afterParts(now.encodeEnvelope);
export const decodeEnvelope = afterParts(now.decodeEnvelope);
