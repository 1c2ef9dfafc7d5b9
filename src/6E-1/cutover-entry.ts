/**
 * The cutover entry: how a leader writes one, and how it recognises one in its log, also if another leader wrote it.
 *
 * Implements the form of the entry in 6E-1/cutover-recorded (spec/6E-1/apply-cutover-entry.md). apply-cutover-entry.ts applies it.
 *
 * Sources: Design document §3.1. Repairs §2.2.
 */
import { concat } from '../base/bytes.js';
import { unlessRefused } from '../base/errors.js';
import type { Formats } from '../base/formats.js';
import { decodeRotation, encodeRotation, OPCODE, PURPOSE, SUB_TAG, type WriterRow } from '../base/fsm-entries.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';

/**
 * The payload of a cutover entry. It has no wrapped key, and registers its proposer under the key that it names.
 *
 * @clause 6E-1/cutover-recorded
 */
export const cutoverPayload = (dekId: KeyId, proposer: Omit<WriterRow, 'dekId'>): Uint8Array =>
  concat(Uint8Array.of(OPCODE.rotation), encodeRotation({
    subTag: SUB_TAG.enableRaftEnvelope, dekId, purpose: PURPOSE.raft, wrapped: new Uint8Array(), proposer: { ...proposer, dekId },
  }));

/** What recognising a cutover entry needs of the design. */
export interface EntryParts {
  readonly formats: Pick<Formats, 'decodeProposal'>;
}

/**
 * Is a plaintext payload that of a cutover entry? A wrapped payload begins with another byte. It need not be unwrapped, because no second
 * cutover entry can be above N.
 *
 * @clause 6E-1/cutover-recorded repair/append-rule
 */
export function isCutoverPayload(payload: Uint8Array): boolean {
  return payload[0] === OPCODE.rotation && unlessRefused(() => decodeRotation(payload.subarray(1)))?.subTag === SUB_TAG.enableRaftEnvelope;
}

/**
 * Is an entry of the log a cutover entry?
 *
 * @clause 6E-1/cutover-recorded repair/append-rule
 */
export function isCutoverEntry(design: EntryParts, { type, data }: Pick<LogEntry, 'type' | 'data'>): boolean {
  const proposal = type === 'normal' && data.length > 0 ? unlessRefused(() => design.formats.decodeProposal(data)) : null;
  return proposal !== null && isCutoverPayload(proposal.payload);
}

/**
 * The indices of the cutover entries in one log, from all leaders and terms. It follows every append and truncation.
 *
 * @clause repair/append-rule
 */
export class CutoverEntries {
  readonly #design: EntryParts;
  #indices: RaftIndex[] = [];

  constructor(design: EntryParts) {
    this.#design = design;
  }

  /** Notes new entries of the log. Earlier entries at the same indices, and all after the last index, are gone. */
  appended(entries: readonly LogEntry[], last: RaftIndex): void {
    const overwritten = new Set(entries.map(({ index }) => index));
    const found = entries.filter((entry) => entry.index <= last && isCutoverEntry(this.#design, entry)).map(({ index }) => index);
    this.#indices = [...this.#indices.filter((index) => index <= last && !overwritten.has(index)), ...found];
  }

  /** The first cutover entry above an index; null if there is none. Above the applied index, that is the unapplied one. */
  above(applied: RaftIndex): RaftIndex | null {
    return this.#indices.filter((index) => index > applied).reduce<RaftIndex | null>((first, index) => first === null || index < first ? index : first, null);
  }
}
