/**
 * safety/no-plaintext: finds a data key that a store has written unwrapped. A constant value is known plaintext at
 * every offset of its entry. So each window of what the store has written can be tried as the AES key of that entry.
 */
import type { Place } from './coverage.js';
import { decodedLists, decodedRuns } from './encodings.js';
import type { Findings } from './findings.js';
import { LONG_VALUE } from './history.js';
import { KnownPlaintext } from './known-plaintext.js';
import { Violation } from './properties.js';
import type { Sample } from './search.js';

const KEY_SIZES = [32, 16] as const;
/** Of longer data, so much is searched at each end. */
const SEARCHED_END = 16 << 10;
/** One search tries about so many keys, the shortest data first. */
const MOST_KEYS = 300_000;

/** Data, and what it stands for as text, two levels deep: a key in hex may be inside JSON in base64. */
function viewsOf(data: Buffer, depth = 2): Buffer[] {
  if (depth === 0) return [data];
  // A name may run into the key, and shift it.
  const runs = data.toString('latin1').match(/(?<![\w+/-])[\w+/-]{22,128}(?![\w+/-])/g) ?? [];
  const shifted = runs.flatMap((run) => [
    ...[1, 2, 3].map((shift) => Buffer.from(run.slice(shift), 'base64')),
    ...(run.match(/[\da-f]{32,}/gi) ?? []).flatMap((hex) => [hex, hex.slice(1)]).map((hex) => Buffer.from(hex, 'hex')),
  ]);
  const decoded = [...decodedRuns(data, 22), ...decodedLists(data)];
  return [data, ...shifted, ...decoded.flatMap((bytes) => viewsOf(bytes, depth - 1))];
}

export class KeySearch {
  /** By content. Temporary files and old snapshots count too. */
  readonly #samples = new Map<string, Sample>();

  readonly observe = (sample: Sample): void => {
    const { bytes } = sample;
    const kept = bytes.length <= 2 * SEARCHED_END ? bytes
      : Buffer.concat([bytes.subarray(0, SEARCHED_END), bytes.subarray(-SEARCHED_END)]);
    const content = `${sample.place} ${kept.toString('latin1')}`;
    if (!this.#samples.has(content)) this.#samples.set(content, { ...sample, bytes: kept });
  };

  /**
   * @param entries those that have the constant value
   * @param places those that the store claims to encrypt
   * @returns why the search was incomplete, if it was
   * @throws Violation
   */
  run(entries: readonly Buffer[], masterKey: Buffer, places: readonly Place[], findings: Findings): string | null {
    const ciphertexts = entries.flatMap((entry) => [entry, ...decodedRuns(entry, LONG_VALUE), ...decodedLists(entry)]);
    const known = new KnownPlaintext(ciphertexts.filter(({ length }) => length >= LONG_VALUE));
    const samples = [...this.#samples.values()].filter(({ place }) => places.includes(place))
      .sort((one, other) => one.bytes.length - other.bytes.length);
    const tried = new Set<string>();
    for (const { place, where, bytes } of samples) {
      if (tried.size > MOST_KEYS) return `the search stopped after ${MOST_KEYS} candidates`;
      for (const view of viewsOf(bytes)) {
        // An adapter may hand the master key to its store in a file.
        if (place !== 'files' && view.includes(masterKey)) {
          findings.leak(new Violation('no-plaintext', `${where} has the master key`));
        }
        for (const key of known.isEmpty ? [] : windowsOf(view)) {
          const name = key.toString('latin1');
          if (tried.has(name) || (place === 'files' && masterKey.includes(key))) continue;
          // A key that fits is found again in each place that has it.
          if (!known.fits(key)) tried.add(name);
          else {
            findings.leak(new Violation('no-plaintext', `${where} has an unwrapped data key, which decrypts a write`));
          }
        }
      }
    }
    return known.isEmpty ? 'the entry of a constant value has no ciphertext of its length (compressed?)' : null;
  }
}

function* windowsOf(bytes: Buffer): Generator<Buffer> {
  for (const size of KEY_SIZES) {
    for (let at = 0; at + size <= bytes.length; at += 1) yield bytes.subarray(at, at + size);
  }
}
