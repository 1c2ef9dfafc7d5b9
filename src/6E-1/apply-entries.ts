/**
 * The encryption entries of one node: which applier takes which entry. The table that the first-byte dispatch is wired with.
 *
 * Implements base/first-byte-dispatch and base/encryption-entry-failure-halts as far as they speak of the applier
 * (spec/base/fsm-dispatch.md, spec/base/apply-entries.md). It also leads the cutover entry to its applier:
 *
 * Sources: Design document §3.1.
 *
 * @clause 6E-1/cutover-recorded
 */
import type { Applied, ApplierParts, ReplayRule } from '../base/applier.js';
import { applyBootstrap, type BootstrapParts } from '../base/apply-bootstrap.js';
import { applyRegistration } from '../base/apply-registration.js';
import { applyRotation } from '../base/apply-rotation.js';
import { applyStorageCutover } from '../base/apply-storage-cutover.js';
import { hexByte } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import type { EntryHandlers } from '../base/fsm-dispatch.js';
import { SUB_TAG } from '../base/fsm-entries.js';
import { applyCutoverEntry, type CutoverParts } from './apply-cutover-entry.js';

/** What a design decides of the entries. */
export interface ApplierRules extends ReplayRule, BootstrapParts, CutoverParts {}

/**
 * The handlers of the encryption entries over the parts of a node.
 *
 * @clause base/first-byte-dispatch base/encryption-entry-failure-halts
 */
export const entryHandlers = (design: ApplierRules, parts: ApplierParts): EntryHandlers<Applied> => ({
  registration: (entry, index) => applyRegistration(design, parts, entry, index),
  bootstrap: (entry, index) => applyBootstrap(design, parts, entry, index),
  rotation: (entry, index) => {
    switch (entry.subTag) {
      case SUB_TAG.rotateDek: return applyRotation(design, parts, entry, index);
      case SUB_TAG.enableStorageEnvelope: return applyStorageCutover(design, parts, entry, index);
      case SUB_TAG.enableRaftEnvelope: return applyCutoverEntry(design, parts, entry, index);
      // No decoder lets another one through.
      default:
        return refuse('apply-refused',
          { clause: 'base/encryption-entry-failure-halts', field: 'sub-tag', expected: '01, 04 or 05', got: hexByte(entry.subTag) });
    }
  },
});
