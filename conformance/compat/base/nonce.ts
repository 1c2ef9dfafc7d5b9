/** `cutcheck/base/nonce` as released: a factory is told how a nonce is encoded. */
import { view } from '../../../src/base/bytes.js';
import type { WriteCount } from '../../../src/base/ids.js';
import * as now from '../../../src/base/nonce.js';
import type { NonceParts } from '../parts.js';

const COUNT_AT = 4;

export * from '../../../src/base/nonce.js';
export type { NonceParts } from '../parts.js';
export { noneUsed } from '../../adapters/reference/designs/as-proposed.js';
export class NonceFactory extends now.NonceFactory {
  readonly #parts: NonceParts;
  readonly #pin: now.NoncePin;

  constructor(parts: NonceParts, pin: now.NoncePin, consumed: WriteCount) {
    super(pin, consumed);
    [this.#parts, this.#pin] = [parts, pin];
  }

  override next(): Uint8Array {
    return this.#parts.encodeNonce(this.#pin, view(super.next()).getBigUint64(COUNT_AT) as WriteCount);
  }
}
export const nonceFactory = (parts: NonceParts, pin: now.NoncePin, consumed: WriteCount = 0n as WriteCount): NonceFactory => new NonceFactory(parts, pin, consumed);
