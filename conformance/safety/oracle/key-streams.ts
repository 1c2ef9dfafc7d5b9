/**
 * safety/no-plaintext: finds a reused key stream in two entries with short values, which key-stream-index.ts cannot
 * see. Ciphertext XOR value is the key stream. The suite knows neither which write an entry has nor where, so it tries
 * each open write at each offset. Two writes must never agree.
 */
import { decodedRuns } from './encodings.js';
import type { Findings } from './findings.js';
import type { Write } from './history.js';
import { Violation } from './properties.js';

/** So many bytes of key stream are compared, at each of the first few bytes of a value. */
const [WINDOW, SHIFTS] = [16, 4];
/** A short reuse is found only if both values begin within so many bytes of the start of their entries. */
const LATEST_START = 512;

interface Candidate {
  readonly bytes: Buffer;
  readonly at: number;
  readonly value: Buffer;
  readonly shift: number;
  readonly write: Write;
  readonly entry: string;
}

export class KeyStreams {
  /** By their first six bytes. */
  readonly #candidates = new Map<number, Candidate>();
  readonly #findings: Findings;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** @param open the writes that the entry may have @throws Violation */
  add(entry: string, data: Buffer, open: readonly Write[]): void {
    for (const bytes of open.length === 0 ? [] : [data, ...decodedRuns(data, 40)]) {
      for (const write of open) for (const value of plaintextsOf(write)) this.#note(bytes, value, write, entry);
    }
  }

  #note(bytes: Buffer, value: Buffer, write: Write, entry: string): void {
    // Equal headers of two entries leave the values at equal offsets, or a few bytes apart.
    const end = Math.min(bytes.length - WINDOW, LATEST_START);
    for (let shift = 0; shift < SHIFTS; shift += 1) {
      const [high, low] = [value.readUIntBE(shift, 3), value.readUIntBE(shift + 3, 3)];
      for (let at = 0; at <= end; at += 1) {
        const head = (bytes.readUIntBE(at, 3) ^ high) * 0x1000000 + (bytes.readUIntBE(at + 3, 3) ^ low);
        const [own, other] = [{ bytes, at, value, shift, write, entry }, this.#candidates.get(head)];
        if (other === undefined) this.#candidates.set(head, own);
        else if (other.write !== write && streamOf(own).equals(streamOf(other))) {
          this.#findings.leak(new Violation('no-plaintext', `${other.entry} and ${entry} reuse a key stream: their XOR `
            + `is the XOR of the values of ${other.write.key} and ${write.key}`));
          return;
        }
      }
    }
  }
}

const streamOf = ({ bytes, at, value, shift }: Candidate): Buffer =>
  Buffer.from(Array.from({ length: WINDOW }, (_, nth) => bytes.readUInt8(at + nth) ^ value.readUInt8(shift + nth)));

/** A value as a cipher gets it: as text, or in base64, which is how Go writes bytes in JSON. */
const plaintextsOf = ({ value }: Write): Buffer[] => [Buffer.from(value), Buffer.from(btoa(value))];
