/**
 * Recognises a key stream in ciphertext, for any stream cipher and without knowing the plaintext.
 *
 * A value is ASCII, and stays so in JSON, hex, base64, UTF-16 and lists of decimal bytes. So the top bits of its
 * ciphertext are those of the key stream, whatever the value. Two windows of noise with the same top bits, and other
 * lower bits, share a key stream.
 */

/** So many bytes are compared. Independent ciphertexts agree in their top bits with a chance of 2^-256. */
const WINDOW = 256;
/** A window begins where the last seven top bits are these: about every 128 bytes of noise, and never in text. */
const [ANCHOR, ANCHOR_MASK] = [0b101_1000, 0b111_1111];
/** So many top bits of a window name its key stream. */
const NAME_BITS = 48;
/** A window of noise has about 162 different bytes, and as many different groups of eight top bits. */
const LEAST_VARIETY = 100;
/** So many equal bytes in a row are a copy. */
const COPY = Buffer.alloc(12);

export interface Window {
  /** Equal for windows of one key stream. */
  readonly stream: number;
  readonly at: number;
  readonly bytes: Buffer;
}

/** The windows depend only on top bits, so two ciphertexts of one key stream have theirs at the same places in it. */
export function windowsOf(bytes: Buffer): Window[] {
  const windows: Window[] = [];
  let bits = 0;
  for (let at = 0; at + WINDOW <= bytes.length; at += 1) {
    bits = (bits << 1 | (bytes[at] as number) >> 7) & ANCHOR_MASK;
    if (bits !== ANCHOR) continue;
    let stream = 0;
    for (let nth = 1; nth <= NAME_BITS; nth += 1) stream = 2 * stream + ((bytes[at + nth] as number) >> 7);
    windows.push({ stream, at, bytes: bytes.subarray(at, at + WINDOW) });
  }
  return windows;
}

/** Do two windows have different texts under one key stream? */
export function shareKeyStream(one: Buffer, other: Buffer): boolean {
  for (let at = WINDOW - 1; at >= 0; at -= 1) if (((one[at] as number) ^ (other[at] as number)) >= 0x80) return false;
  const xor = Buffer.from(one.map((byte, at) => byte ^ (other[at] as number)));
  // Copies of short ciphertexts, between fields that each node writes for itself.
  return !xor.includes(COPY)
    // A copy under a mask of up to eight bytes.
    && varietyOf(xor) > 8
    && !isUniform(xor) && !isShiftedCopy(one, other)
    && isNoise(one) && isNoise(other);
}

/** Counters and tables have few different bytes. Varints of one length have many, but their top bits repeat. */
function isNoise(window: Buffer): boolean {
  const groups = new Uint8Array(WINDOW);
  for (const [at, byte] of window.entries()) groups[at] = (groups[at - 1] ?? 0) << 1 | byte >> 7;
  return varietyOf(window) >= LEAST_VARIETY && varietyOf(groups) >= LEAST_VARIETY;
}

/**
 * Compression may shift the same data by some bits, filling each byte from its low end. Base64 that is decoded from the
 * wrong character shifts it from the high end. The two results have the same high bits, and the same low bits two bytes
 * apart. A window may reach a few bytes beyond the copy, so three quarters of it suffice. Under a reused key stream
 * half of those bits agree, and three quarters with a chance below 2^-45.
 */
function isShiftedCopy(one: Buffer, other: Buffer): boolean {
  const follows = (first: Buffer, second: Buffer): boolean =>
    first.subarray(2).filter((byte, at) => (byte & 1) === ((second[at] as number) & 1)).length >= WINDOW * 3 / 4;
  return follows(one, other) || follows(other, one);
}

/**
 * Two lists of random varints with the same lengths have equal top bits too, and their XOR is uniform. That of two
 * texts is not: it has few different bytes, or bit 6, which marks a letter, is far from being set in half of them.
 */
function isUniform(xor: Buffer): boolean {
  const withBit6 = xor.filter((byte) => byte >= 0x40).length;
  return varietyOf(xor) > 64 && Math.abs(withBit6 - WINDOW / 2) <= 44;
}

const varietyOf = (bytes: Uint8Array): number => new Set(bytes).size;
