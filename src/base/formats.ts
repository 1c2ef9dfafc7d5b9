/**
 * Formats: how a store writes its log entries, its values and its wrapped keys, and reads them again.
 *
 * The functions are in the files of their formats. This object has them together, because a store can have its own forms of entries and values. Then
 * it passes another object, and the node uses that one everywhere.
 */
import { Kek, type GivenKek } from './kek.js';
import { NonceFactory, type NoncePin } from './nonce.js';
import { decodeProposal, encodeProposal } from './proposal-envelope.js';
import { raftUnwrap, raftWrap } from './raft-envelope.js';
import { readValue } from './storage-read.js';
import type { WriteCount } from './ids.js';
import { writeValue } from './write-decision.js';

export interface Formats {
  readonly encodeProposal: typeof encodeProposal;
  readonly decodeProposal: typeof decodeProposal;
  readonly raftWrap: typeof raftWrap;
  readonly raftUnwrap: typeof raftUnwrap;
  readonly writeValue: typeof writeValue;
  readonly readValue: typeof readValue;
  /** @param consumed the count that was used last */
  readonly nonceFactory: (pin: NoncePin, consumed: WriteCount) => Pick<NonceFactory, 'next'>;
  /** The KEK that opens the data keys of a node. A store that wraps its keys in another form returns one of its own. */
  readonly loadKek: (given: GivenKek) => Kek;
}

function loadKek(given: GivenKek): Kek {
  if (given instanceof Kek) return given;
  throw new TypeError(`kek: expected a Kek, got another object for "${given.provider}"; make it with new Kek(aead, name, bytes)`);
}

/**
 * Those of the spec.
 *
 * @clause base/proposal-layout base/proposal-decode base/raft-wrap base/raft-unwrap base/write-decision base/read-sealed base/nonce-counter
 */
export const specFormats: Formats = {
  encodeProposal, decodeProposal, raftWrap, raftUnwrap, writeValue, readValue, loadKek,
  nonceFactory: (pin, consumed) => new NonceFactory(pin, consumed),
};
