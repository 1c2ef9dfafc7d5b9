/** `cutcheck/base/kek` as released: three functions that took the record of operations first. */
import { Kek, type GivenKek } from '../../../src/base/kek.js';
import type { Aead } from '../../../src/ports/aead.js';
import type { RandomBytes } from '../../../src/ports/random.js';
import { kekBy } from '../given-kek.js';

type Provider = { readonly aead: Aead };

export type { GivenKek as Kek };
export const importKek = ({ aead }: Provider, provider: string, bytes: Uint8Array): GivenKek => new Kek(aead, provider, bytes);
export const kekWrap = ({ aead }: Provider, kek: GivenKek, dek: Uint8Array, random: RandomBytes): Uint8Array => kekBy({ aead }, kek).wrap(dek, random);
export const kekUnwrap = ({ aead }: Provider, kek: GivenKek, wrapped: Uint8Array): Uint8Array => kekBy({ aead }, kek).unwrap(wrapped);
