/** LevelDB's encodings of integers and checksums. */
const VARINT_LENGTH = 10;

/**
 * A sequential reader of bytes.
 *
 * @clause base/start
 */
export class LevelBytes {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get ended(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /**
   * Reads a little-endian base-128 integer. These files have only offsets, lengths and counts, which fit in a double.
   */
  varint(): number {
    let number = 0;
    for (let digit = 0; digit < VARINT_LENGTH; digit += 1) {
      const byte = this.#bytes[this.#at++] ?? 0;
      number += (byte & 0x7f) * 2 ** (7 * digit);
      if (byte < 0x80) break;
    }
    return number;
  }

  skip(length: number): void {
    this.#at += length;
  }
}

/**
 * Unmasks a stored CRC-32C. LevelDB masks checksums, because a CRC over data that contain their own CRC is weak.
 *
 * @clause base/start
 */
export function checksumOf(stored: number): number {
  const rotated = (stored - 0xa282_ead8) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}
