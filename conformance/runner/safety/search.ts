/** safety/no-plaintext: searches entries, snapshots and files for the values of writes. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { printable } from '../../../spec/common/text.js';
import { formsOf } from '../invariants/plaintext.js';
import type { History, Write } from './history.js';
import { Violation } from './properties.js';

export type Place = 'entries' | 'snapshots' | 'files';

/** A larger file, such as a preallocated log, is searched only at a restart and at the end. */
const LARGE_FILE = 1 << 20;
/** So many bytes of key stream are compared, at each of the first few bytes of a value. */
const [WINDOW, SHIFTS] = [16, 4];

export class Search {
  /** For the positive control: the keys whose values were readable, by place. A place without bytes is absent. */
  readonly readable = new Map<Place, Set<string>>();
  readonly #history: History;
  readonly #isControl: boolean;
  readonly #forms = new Map<Write, readonly Buffer[]>();
  /** Candidates for key stream, by their first six bytes. */
  readonly #streams = new Map<number, Candidate>();

  constructor(history: History, isControl: boolean) {
    this.#history = history;
    this.#isControl = isControl;
  }

  /** Is the value in these bytes: as text, in hex, in base64, or as a JSON array of bytes? */
  has(bytes: Buffer, write: Write): boolean {
    const { value } = write;
    const forms = this.#forms.get(write) ?? [...formsOf(value), Buffer.from(Buffer.from(value).join(','))];
    this.#forms.set(write, forms);
    return forms.some((form) => bytes.includes(form));
  }

  /** @throws Violation */
  look(place: Place, bytes: Buffer, where: string): void {
    const readable = this.readable.get(place) ?? new Set();
    if (bytes.length > 0) this.readable.set(place, readable);
    for (const write of this.#history.writes) {
      if (!(write.secret || this.#isControl) || !this.has(bytes, write)) continue;
      if (write.secret) throw new Violation('no-plaintext', `${where} has the value of ${write.key} in plaintext`);
      readable.add(write.key);
    }
  }

  /** Searches the directory of a node. Its store may remove files meanwhile. @throws Violation */
  lookInFiles(node: string, directory: string, withLarge: boolean): void {
    if (!this.#isControl && !this.#history.writes.some(({ secret }) => secret)) return;
    const found = unlessGone(() => readdirSync(directory, { recursive: true, withFileTypes: true })) ?? [];
    for (const path of found.filter((one) => one.isFile()).map(({ parentPath, name }) => join(parentPath, name))) {
      const bytes = unlessGone(() => withLarge || statSync(path).size <= LARGE_FILE ? readFileSync(path) : null);
      if (bytes !== null) this.look('files', bytes, `the file ${printable(relative(directory, path))} of ${node}`);
    }
  }

  /**
   * Searches a new entry, also for a reused key stream. Ciphertext XOR value is the key stream. The suite knows neither
   * which write an entry has nor where, so it tries each open write at each offset. Two writes must never agree.
   *
   * @throws Violation
   */
  lookInEntry(node: string, index: number, data: Buffer): void {
    const entry = `entry ${index} of ${node}`;
    this.look('entries', data, entry);
    const open = this.#history.writes
      .filter(({ secret, call }) => secret && call.node.id === node && /running|cancelled/.test(call.state));
    for (const bytes of open.length === 0 ? [] : decodings(data)) {
      for (const write of open) for (const value of plaintextsOf(write)) this.#noteStreams(bytes, value, write, entry);
    }
  }

  #noteStreams(bytes: Buffer, value: Buffer, write: Write, entry: string): void {
    // Equal headers of two entries leave the values at equal offsets, or a few bytes apart.
    const end = Math.min(bytes.length - WINDOW, 512);
    for (let shift = 0; shift < SHIFTS; shift += 1) {
      const [high, low] = [value.readUIntBE(shift, 3), value.readUIntBE(shift + 3, 3)];
      for (let at = 0; at <= end; at += 1) {
        const head = (bytes.readUIntBE(at, 3) ^ high) * 0x1000000 + (bytes.readUIntBE(at + 3, 3) ^ low);
        const [own, other] = [{ bytes, at, value, shift, write, entry }, this.#streams.get(head)];
        if (other === undefined) this.#streams.set(head, own);
        else if (other.write !== write && streamOf(own).equals(streamOf(other))) {
          throw new Violation('no-plaintext', `${other.entry} and ${entry} reuse a key stream: their XOR `
            + `is the XOR of the values of ${other.write.key} and ${write.key}`);
        }
      }
    }
  }
}

interface Candidate {
  readonly bytes: Buffer;
  readonly at: number;
  readonly value: Buffer;
  readonly shift: number;
  readonly write: Write;
  readonly entry: string;
}

const streamOf = ({ bytes, at, value, shift }: Candidate): Buffer =>
  Buffer.from(Array.from({ length: WINDOW }, (_, nth) => bytes.readUInt8(at + nth) ^ value.readUInt8(shift + nth)));

/** A value as a cipher gets it: as text, or in base64, which is how Go writes bytes in JSON. */
const plaintextsOf = ({ value }: Write): Buffer[] => [Buffer.from(value), Buffer.from(btoa(value))];

/** An entry, and what its long runs of hex or base64 stand for. */
const decodings = (data: Buffer): Buffer[] => [data, ...(data.toString('latin1').match(/[\w+/-]{40,}/g) ?? [])
  .map((run) => Buffer.from(run, /^[\da-f]+$/i.test(run) ? 'hex' : 'base64'))];

function unlessGone<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
