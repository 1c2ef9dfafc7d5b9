/**
 * The byte formats of the earlier stages, from `cutcheck/base`. Many of those functions take their
 * helpers as a first argument; this file supplies it once.
 */
import { envelopeHead, viewEnvelope } from 'cutcheck/base/aead-envelope';
import { concat } from 'cutcheck/base/bytes';
import * as cipher from 'cutcheck/base/cipher';
import { unlessRefused } from 'cutcheck/base/errors';
import { encodeRotation, OPCODE, type Rotation } from 'cutcheck/base/fsm-entries';
import { decodeProposal, type Proposal } from 'cutcheck/base/proposal-envelope';
import * as raftEnvelope from 'cutcheck/base/raft-envelope';

/** The first argument where a function needs no helper replaced. */
export const DEFAULTS = {};

const ENVELOPE_HELPERS = {
  raftAad: raftEnvelope.raftAad,
  envelopeHead,
  viewEnvelope,
  seal: cipher.seal.bind(null, DEFAULTS),
  open: cipher.open.bind(null, DEFAULTS),
};

export const raftWrap = raftEnvelope.raftWrap.bind(null, ENVELOPE_HELPERS);
export const raftUnwrap = raftEnvelope.raftUnwrap.bind(null, ENVELOPE_HELPERS);

/** Splits entry data into proposal id and payload. Null if it is no proposal, such as a no-op. */
export function decodeProposalEnvelope(data: Uint8Array): Proposal | null {
  return unlessRefused(() => decodeProposal(data));
}

export function rotationPayload(entry: Rotation): Uint8Array {
  return concat(Uint8Array.of(OPCODE.rotation), encodeRotation(DEFAULTS, entry));
}
