/** What a constant value shows: it is known plaintext at every offset of its ciphertext. */
import { createDecipheriv } from 'node:crypto';
import { CONSTANT, LONG_VALUE } from './history.js';

const BLOCK = 16;
const CONSTANT_BYTE = CONSTANT.charCodeAt(0);
/** The constant is a constant in hex and base64 too. */
const AS_TEXT = (['utf8', 'hex', 'base64'] as const)
  .map((encoding) => Buffer.from(Buffer.from(CONSTANT.repeat(3)).toString(encoding).charAt(0)));
/** Five levels of serde_json's pretty form. The limit keeps the search of long, padded entries from getting slower. */
const MOST_INDENT = 10;
const LIST_CHARACTERS = new Set(Buffer.from(`${CONSTANT_BYTE}, \t\n`));

/** The constant in lists of decimal bytes. A block may begin at any character of an item. */
const asLists = (separators: readonly string[]): Buffer[] =>
  separators.map((separator) => `${CONSTANT_BYTE}${separator}`)
    .flatMap((item) => [...item].map((_, shift) => Buffer.from(item.slice(shift) + item.slice(0, shift))));

/** The forms that the constant may have in a ciphertext of this length. */
function plaintextsFor(length: number): Buffer[] {
  if (length < 3 * LONG_VALUE) return AS_TEXT;
  // A pretty-printed list has one line for each byte, so its length gives its indent.
  const indent = Math.floor(length / LONG_VALUE) - `${CONSTANT_BYTE},\n`.length;
  const pretty = indent < 1 || indent > MOST_INDENT ? [] : [' ', '\t'].map((blank) => `,\n${blank.repeat(indent)}`);
  return [...AS_TEXT, ...asLists([',', ', ', ' ', ...pretty])];
}

/** The value is in the middle of its entry, unless a long header or padding pushes it to one end. */
export const offsetsInValue = (length: number): number[] =>
  length < 2 * LONG_VALUE ? [length >> 1] : [LONG_VALUE >> 1, length >> 1, length - (LONG_VALUE >> 1)];

/** Says whether an AES key, in GCM, CTR or CBC, has encrypted the constant value in one of some ciphertexts. */
export class KnownPlaintext {
  /**
   * Pairs of adjacent blocks, each a guess at where blocks begin. First come the pairs as they are, for CBC and for
   * padding. Then each is XORed with each form of the constant, which gives a guess at the key stream.
   */
  readonly #pairs: Buffer;
  /** The length of that first part. */
  readonly #rawLength: number;

  /** @param offsetsIn the offsets at which a ciphertext of this length may have the value */
  constructor(ciphertexts: readonly Buffer[], offsetsIn = offsetsInValue) {
    const pairsOf = (bytes: Buffer): Buffer[] => offsetsIn(bytes.length)
      .flatMap((offset) => Array.from({ length: BLOCK }, (_, shift) => bytes.subarray(offset + shift)))
      .map((rest) => rest.subarray(0, 2 * BLOCK))
      // Equal blocks are padding or plaintext, and would fit every key.
      .filter((pair) => pair.length === 2 * BLOCK && !pair.subarray(0, BLOCK).equals(pair.subarray(BLOCK)));
    const raw = Buffer.concat(ciphertexts.flatMap(pairsOf));
    const keyStreams = ciphertexts.flatMap((bytes) => {
      const plaintexts = plaintextsFor(bytes.length);
      return pairsOf(bytes).flatMap((pair) =>
        plaintexts.map((plain) => pair.map((byte, at) => byte ^ (plain[at % plain.length] as number))));
    });
    this.#pairs = Buffer.concat([raw, ...keyStreams]);
    this.#rawLength = raw.length;
  }

  get isEmpty(): boolean {
    return this.#pairs.length === 0;
  }

  fits(key: Buffer): boolean {
    const pairs = this.#pairs;
    const out = createDecipheriv(`aes-${key.length * 8}-ecb`, key, null).setAutoPadding(false).update(pairs);
    // GCM and CTR: the key stream is the encrypted counter, and two counters have the same bytes in the middle.
    for (let at = 0; at < out.length; at += 2 * BLOCK) {
      const next = at + BLOCK;
      if (out[at + 4] === out[next + 4] && out.compare(out, at + 4, at + 12, next + 4, next + 12) === 0) return true;
    }
    // CBC: a decrypted block, XOR the block before it, is the plaintext.
    const cbcByte = (at: number): number => (out[at + BLOCK] as number) ^ (pairs[at] as number);
    const repeats = (at: number, period: number): boolean => {
      let same = period;
      while (same < BLOCK && cbcByte(at + same) === cbcByte(at + same - period)) same += 1;
      return same === BLOCK;
    };
    const isList = (at: number): boolean => {
      for (let nth = 0; nth < BLOCK; nth += 1) if (!LIST_CHARACTERS.has(cbcByte(at + nth))) return false;
      return true;
    };
    for (let at = 0; at < this.#rawLength; at += 2 * BLOCK) {
      if (repeats(at, 3) || repeats(at, 4) || isList(at)) return true;
    }
    return false;
  }
}

/** The constant value has 256 blocks. ECB over a pretty-printed list of bytes may repeat none so often. */
export const ECB_REPEATS = 200;

/** A way in which the ciphertext of a constant repeats itself. */
interface Repetition {
  readonly period: number;
  /** The least number of bytes that it must cover. */
  readonly run: number;
  /** Padding and fill patterns have fewer different bytes. */
  readonly variety: number;
}

/** One block; and three, for a list of decimal bytes. */
export const ECB: readonly Repetition[] =
  [BLOCK, 3 * BLOCK].map((period) => ({ period, run: ECB_REPEATS * period, variety: 11 }));
/** A key stream of 32 or 64 bytes, and ECB with the blocks of 3DES or Blowfish. */
export const SHORT_PERIODS: readonly Repetition[] =
  [{ period: 64, run: ECB_REPEATS * BLOCK, variety: 11 }, { period: 8, run: ECB_REPEATS * BLOCK, variety: 7 }];

/** The blocks of noise that the bytes repeat many times in a row. Each is given as text. */
export function repeatedBlocks(bytes: Buffer, repetitions = ECB): string[] {
  return repetitions.flatMap(({ period, run, variety }) => {
    const blocks = new Set<string>();
    for (let at = 0; at + run <= bytes.length; at += 32 * run / ECB_REPEATS) {
      if (bytes[at] !== bytes[at + period] || !isBinary(bytes, at, at + period)) continue;
      if (bytes.compare(bytes, at, at + run - period, at + period, at + run) !== 0) continue;
      // Sorted, so that it does not matter where in the block the run was met.
      const block = Buffer.from([...new Set(bytes.subarray(at, at + period))]).sort();
      if (block.length >= variety) blocks.add(block.toString('hex'));
    }
    return [...blocks];
  });
}

/** Whether the top bit varies in this range. It does not in text, nor in the zeros of a preallocated file. */
function isBinary(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from + 1; at < to; at += 1) {
    if ((bytes[at]! ^ bytes[from]!) >= 0x80) return true;
  }
  return false;
}
