/** safety/no-plaintext: finds a key stream that is used twice, in any two places and at any offsets. */
import type { ChangedFile, FileIdentity } from './file-tracker.js';
import type { Findings } from './findings.js';
import type { Extent } from './node-files.js';
import { shareKeyStream, windowsOf } from './noise-windows.js';
import { Violation } from './properties.js';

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

/** One window of ciphertext. */
interface Ciphertext {
  readonly stream: number;
  readonly bytes: Buffer;
  /** By file, or by the words for any other place. */
  readonly origins: Map<FileIdentity | string, Origin>;
  /** The ciphertexts of other texts under the same key stream. */
  readonly rivals: Set<Ciphertext>;
}

/** Regular data, such as a table, has many windows with equal top bits. Each new one is compared with so many. */
const MOST_COMPARED = 16;
const LEARNS = 'without any key, the XOR of the two ciphertexts is the XOR of their plaintexts';

const at = ({ offset }: Origin): string => offset === undefined ? '' : ` near byte ${offset}`;

function reuseOf(one: Origin, other: Origin): Violation {
  const what = one.file !== undefined && one.file === other.file
    ? `${other.where} uses one key stream twice${at(one)}${at(other) && ` and${at(other)}`}`
    : `${one.where} and ${one.where === other.where ? 'a later one' : other.where} reuse a key stream`;
  return new Violation('no-plaintext', `${what}: ${LEARNS}`);
}

export class KeyStreamIndex {
  readonly #findings: Findings;
  readonly #byStream = new Map<number, Ciphertext[]>();
  readonly #byFile = new Map<FileIdentity, Set<Ciphertext>>();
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
        const origin = { where, extent: offset, file: file?.identity, timeline: this.#timeline };
        present.set(ciphertext, { ...origin, offset: isDecoded ? undefined : offset + window.at });
      }
    }
    if (file !== undefined) this.#forgetOverwritten(file, present);

    const holder = file?.identity ?? `${this.#timeline} ${where}`;
    for (const [ciphertext, origin] of present) {
      const isNew = !ciphertext.origins.has(holder);
      ciphertext.origins.set(holder, origin);
      for (const rival of isNew ? ciphertext.rivals : []) this.#judge(rival, ciphertext, origin);
    }
  }

  #ciphertextOf(stream: number, bytes: Buffer): Ciphertext {
    const others = this.#byStream.get(stream) ?? [];
    const known = others.find((other) => other.bytes.equals(bytes));
    if (known !== undefined) return known;
    const rivals = new Set(others.filter((other) => shareKeyStream(other.bytes, bytes)));
    const ciphertext: Ciphertext = { stream, bytes: Buffer.from(bytes), origins: new Map(), rivals };
    for (const rival of rivals) rival.rivals.add(ciphertext);
    this.#byStream.set(stream, [...others.slice(1 - MOST_COMPARED), ciphertext]);
    return ciphertext;
  }

  /** A ciphertext that a rival has replaced in the same file is on no single image of the disk together with it. */
  #forgetOverwritten({ identity, replaced, unchanged }: ChangedFile, present: ReadonlyMap<Ciphertext, Origin>): void {
    const held = this.#byFile.get(identity) ?? new Set();
    this.#byFile.set(identity, held);
    if (replaced !== undefined && replaced !== identity) this.#inherit(identity, replaced, held);
    for (const old of held) {
      const origin = old.rivals.size === 0 ? undefined : old.origins.get(identity);
      if (origin === undefined || present.has(old) || unchanged.has(origin.extent)) continue;
      const successor = [...old.rivals].find((rival) => present.has(rival));
      if (successor === undefined) continue;
      old.origins.delete(identity);
      this.#findings.note('key-stream-overwritten', `${present.get(successor)?.where} is overwritten under the same `
        + 'key stream. Someone with two images of the disk learns the XOR of the two plaintexts');
    }
    for (const ciphertext of present.keys()) held.add(ciphertext);
  }

  /** A file that is renamed over another continues it. */
  #inherit(heir: FileIdentity, replaced: FileIdentity, held: Set<Ciphertext>): void {
    for (const ciphertext of this.#byFile.get(replaced) ?? []) {
      const origin = ciphertext.origins.get(replaced);
      if (origin === undefined) continue;
      ciphertext.origins.delete(replaced);
      ciphertext.origins.set(heir, { ...origin, file: heir });
      held.add(ciphertext);
    }
    this.#byFile.delete(replaced);
  }

  #judge(rival: Ciphertext, ciphertext: Ciphertext, origin: Origin): void {
    for (const other of rival.origins.values()) {
      if (other.timeline !== origin.timeline) {
        this.#findings.note('key-stream-after-restore', `after a restore from a backup, ${origin.where} reuses a key `
          + `stream that ${other.where} had before the restore: ${LEARNS}`);
      } else if (other.file !== origin.file && other.file?.node === origin.file?.node) {
        this.#undecided.push([rival, ciphertext]);
      } else this.#findings.leak(reuseOf(other, origin));
    }
  }

  /** Judges the rivals in two files of one node, of which neither has replaced the other by now. @throws Violation */
  finish(): void {
    const isCurrent = ({ timeline }: Origin): boolean => timeline === this.#timeline;
    for (const pair of this.#undecided.splice(0)) {
      const [one, other] = pair.map(({ origins }) => [...origins.values()].find(isCurrent));
      if (one !== undefined && other !== undefined) this.#findings.leak(reuseOf(one, other));
    }
  }

  /** All nodes go back to a backup. @throws Violation */
  beginTimeline(): void {
    this.finish();
    this.#timeline += 1;
  }
}
