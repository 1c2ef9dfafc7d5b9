/** `cutcheck/base/key-store` as released. */
import { KeyStore } from '../../../src/base/key-store.js';
import type { Aead } from '../../../src/ports/aead.js';

export * from '../../../src/base/key-store.js';
export const keyStore = ({ aead }: { readonly aead: Aead }): KeyStore => new KeyStore(aead);
