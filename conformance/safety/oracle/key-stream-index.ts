/** safety/no-plaintext: finds a key stream that is used twice, in any two places and at any offsets. */
import type { ChangedFile, FileIdentity } from './file-tracker.js';
import type { Findings } from './findings.js';
import type { Extent } from './node-files.js';
import { shareKeyStream, windowsOf } from './noise-windows.js';
import { XOR_SHOWS } from './patterns.js';
import { Violation, withoutIds } from './properties.js';

/** An extent, or what a run of text in that extent stands for. */
export interface View extends Extent { readonly isDecoded: boolean }

/** A place that has a ciphertext, or has had it without another one taking its place. */
interface Origin {
  /** In words: "entry 4 of n2". */
  readonly where: string;
  /** Undefined if it was decoded from text. */
  readonly offset: number | undefined;
  /** The offset of its extent. */
  readonly extent: number;
  readonly file: FileIdentity | undefined;
  /** The number of restores from a backup before it. */
  readonly timeline: number;
}

/** One window of ciphertext. There is one for every 128 bytes, so it is as small as it can be. */
interface Ciphertext {
  readonly stream: number;
  /** In latin1: a string needs less memory than a buffer. */
  readonly bytes: string;
  /** One for each file, and for each other place. */
  origins: readonly Origin[];
  /** The ciphertexts of other texts under the same key stream. */
  rivals: readonly Ciphertext[];
}

/** Regular data, such as a table, has many windows with equal top bits. Each new one is compared with so many. */
const MOST_COMPARED = 16;
/** Files of one name, apart from its numbers, keep so many windows on all nodes together. That is 4 MiB of noise. */
const MOST_WINDOWS = 32_768;
/** Most windows never get a rival, so they share this. */
const NO_RIVALS: readonly Ciphertext[] = [];

const at = ({ offset }: Origin): string => offset === undefined ? '' : ` near byte ${offset}`;

const isSamePlace = (one: Origin, other: Origin): boolean => one.file === other.file
  && (one.file !== undefined || (one.where === other.where && one.timeline === other.timeline));

function reuseOf(one: Origin, other: Origin): Violation {
  const what = one.file !== undefined && one.file === other.file
    ? `${other.where} uses one key stream twice${at(one)}${at(other) && ` and${at(other)}`}`
    : `${one.where} and ${one.where === other.where ? 'a later one' : other.where} reuse a key stream`;
  return new Violation('no-plaintext', `${what}: ${XOR_SHOWS}`);
}

export class KeyStreamIndex {
  readonly #findings: Findings;
  readonly #byStream = new Map<number, Ciphertext[]>();
  readonly #byFile = new Map<FileIdentity, Set<Ciphertext>>();
  /** By the words for a file without its numbers: its windows, the oldest first. */
  readonly #byName = new Map<string, Set<Ciphertext>>();
  /** Rivals in two files of one node. One file may yet be renamed over the other. */
  readonly #undecided: (readonly [Ciphertext, Ciphertext])[] = [];
  #timeline = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** Indexes an entry, a snapshot, or what has changed in a file. @throws Violation */
  add(where: string, views: readonly View[], file?: ChangedFile): void {
    const present = new Map<Ciphertext, Origin>();
    for (const { bytes, offset, isDecoded } of views) {
      for (const window of windowsOf(bytes)) {
        const ciphertext = this.#ciphertextOf(window.stream, window.bytes);
        present.set(ciphertext, {
          where, extent: offset, file: file?.identity, timeline: this.#timeline,
          offset: isDecoded ? undefined : offset + window.at,
        });
      }
    }
    if (file !== undefined) this.#forgetOverwritten(file, present);

    for (const [ciphertext, origin] of present) {
      const known = ciphertext.origins.findIndex((other) => isSamePlace(other, origin));
      ciphertext.origins = known < 0 ? ciphertext.origins.concat(origin) : ciphertext.origins.with(known, origin);
      for (const rival of known < 0 ? ciphertext.rivals : []) this.#judge(rival, ciphertext, origin);
    }
    if (file !== undefined) this.#dropOldest(withoutIds(where), present.keys());
  }

  #ciphertextOf(stream: number, window: Buffer): Ciphertext {
    const bytes = window.toString('latin1');
    const others = this.#byStream.get(stream) ?? [];
    const known = others.find((other) => other.bytes === bytes);
    if (known !== undefined) return known;
    const rivals = others.filter((other) => shareKeyStream(Buffer.from(other.bytes, 'latin1'), window));
    const ciphertext: Ciphertext = { stream, bytes, origins: [], rivals: rivals.length === 0 ? NO_RIVALS : rivals };
    for (const rival of rivals) rival.rivals = rival.rivals.concat(ciphertext);
    this.#byStream.set(stream, others.slice(1 - MOST_COMPARED).concat(ciphertext));
    return ciphertext;
  }

  /** Bounds the memory for a file that is rewritten again and again. What an entry or a snapshot has too stays. */
  #dropOldest(name: string, present: Iterable<Ciphertext>): void {
    const windows = this.#byName.get(name) ?? new Set();
    this.#byName.set(name, windows);
    for (const ciphertext of present) {
      windows.delete(ciphertext);
      windows.add(ciphertext);
    }
    for (const oldest of windows) {
      if (windows.size <= MOST_WINDOWS) return;
      windows.delete(oldest);
      if (oldest.rivals.length > 0 || oldest.origins.some(({ file }) => file === undefined)) continue;
      for (const { file } of oldest.origins) this.#byFile.get(file as FileIdentity)?.delete(oldest);
      const others = this.#byStream.get(oldest.stream)?.filter((other) => other !== oldest) ?? [];
      if (others.length > 0) this.#byStream.set(oldest.stream, others);
      else this.#byStream.delete(oldest.stream);
    }
  }

  /** A ciphertext that a rival has replaced in the same file is on no single image of the disk together with it. */
  #forgetOverwritten({ identity, replaced, unchanged }: ChangedFile, present: ReadonlyMap<Ciphertext, Origin>): void {
    const held = this.#byFile.get(identity) ?? new Set();
    this.#byFile.set(identity, held);
    if (replaced !== undefined && replaced !== identity) this.#inherit(identity, replaced, held);
    for (const old of held) {
      const origin = old.rivals.length === 0 ? undefined : old.origins.find(({ file }) => file === identity);
      if (origin === undefined || present.has(old) || unchanged.has(origin.extent)) continue;
      const successor = old.rivals.find((rival) => present.has(rival));
      if (successor === undefined) continue;
      old.origins = old.origins.filter((one) => one !== origin);
      this.#findings.note('key-stream-overwritten', `${present.get(successor)?.where} is overwritten under the same `
        + 'key stream. Someone with two images of the disk learns the XOR of the two plaintexts');
    }
    for (const ciphertext of present.keys()) held.add(ciphertext);
  }

  /** A file that is renamed over another continues it. */
  #inherit(heir: FileIdentity, replaced: FileIdentity, held: Set<Ciphertext>): void {
    for (const ciphertext of this.#byFile.get(replaced) ?? []) {
      const origin = ciphertext.origins.find(({ file }) => file === replaced);
      if (origin === undefined) continue;
      const others = ciphertext.origins.filter(({ file }) => file !== replaced && file !== heir);
      ciphertext.origins = others.concat({ ...origin, file: heir });
      held.add(ciphertext);
    }
    this.#byFile.delete(replaced);
  }

  #judge(rival: Ciphertext, ciphertext: Ciphertext, origin: Origin): void {
    for (const other of rival.origins) {
      if (other.timeline !== origin.timeline) {
        this.#findings.note('key-stream-after-restore', `after a restore from a backup, ${origin.where} reuses a key `
          + `stream that ${other.where} had before the restore: ${XOR_SHOWS}`, origin.file && 'files');
      } else if (other.file !== origin.file && other.file?.node === origin.file?.node) {
        this.#undecided.push([rival, ciphertext]);
      } else this.#findings.leak(reuseOf(other, origin));
    }
  }

  /** Judges the rivals in two files of one node, of which neither has replaced the other by now. @throws Violation */
  finish(): void {
    const isCurrent = ({ timeline }: Origin): boolean => timeline === this.#timeline;
    for (const pair of this.#undecided.splice(0)) {
      const [one, other] = pair.map(({ origins }) => origins.find(isCurrent));
      if (one !== undefined && other !== undefined) this.#findings.leak(reuseOf(one, other));
    }
  }

  /** All nodes go back to a backup. @throws Violation */
  beginTimeline(): void {
    this.finish();
    this.#timeline += 1;
  }
}
