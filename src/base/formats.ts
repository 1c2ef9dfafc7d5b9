/**
 * The formats in which a store encodes its log entries, its values and its wrapped keys.
 *
 * Each function is defined in the file of its format. This object bundles them, so that a store with its own formats
 * can pass another object, which the node then uses everywhere.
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
  /** @param consumed the last write count that was used */
  readonly nonceFactory: (pin: NoncePin, consumed: WriteCount) => Pick<NonceFactory, 'next'>;
  /** Returns the KEK that unwraps a node's data keys. A store with another key-wrapping format returns its own. */
  readonly loadKek: (given: GivenKek) => Kek;
}

function loadKek(given: GivenKek): Kek {
  if (given instanceof Kek) return given;
  throw new TypeError(`kek: expected a Kek, got another object for "${given.provider}"; make it with new Kek(aead, name, bytes)`);
}

/**
 * The formats that the spec defines.
 *
 * @clause base/proposal-layout base/proposal-decode base/raft-wrap base/raft-unwrap base/write-decision base/read-sealed base/nonce-counter
 */
export const specFormats: Formats = {
  encodeProposal, decodeProposal, raftWrap, raftUnwrap, writeValue, readValue, loadKek,
  nonceFactory: (pin, consumed) => new NonceFactory(pin, consumed),
};
