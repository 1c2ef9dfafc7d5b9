/** `cutcheck/6E-1/admin-entries` as released: its functions took the record of operations first. */
import * as now from '../../../src/6E-1/admin-entries.js';
import { afterParts } from '../after-parts.js';
import { completing } from '../optional-rules.js';

export * from '../../../src/6E-1/admin-entries.js';
export const ownRegistration = afterParts(now.ownRegistration);
export const bootstrapEncryption = completing<now.EntryCalls>()(now.bootstrapEncryption);
export const rotateDek = completing<now.EntryCalls>()(now.rotateDek);
export const registerEncryptionWriter = completing<now.EntryCalls>()(now.registerEncryptionWriter);
export const enableStorageEnvelope = completing<now.EntryCalls>()(now.enableStorageEnvelope);
