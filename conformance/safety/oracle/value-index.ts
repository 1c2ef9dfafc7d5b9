/** Finds parts of values in bytes, in one pass, however many values there are. */
import { formsOf } from '../../shared/text-forms.js';
import type { Write } from './history.js';

/** So many characters of a value are a leak. They have 95 bits, so they never appear by chance. */
export const LEAK = 16;
/** The rolling hash covers so many bytes. */
const GRAM = 8;

/** A value in one encoding, and the length that `LEAK` characters of it have there at least. */
interface Form { readonly write: Write; readonly bytes: Buffer; readonly window: number }
/** A position in a form, at the end of a gram. */
interface Anchor { readonly form: Form; readonly at: number }

export interface Match { readonly write: Write; readonly isWhole: boolean }

function encodings(write: Write): Form[] {
  const [text, hex, ...base64] = formsOf(write.value) as [Buffer, Buffer, ...Buffer[]];
  const form = (window: number) => (bytes: Buffer): Form => ({ write, bytes, window });
  // A character has two or three digits in a list of bytes, as JSON, Rust and Go print one.
  const lists = [',', ', ', ' '].map((separator) =>
    form(LEAK * (2 + separator.length) - separator.length)(Buffer.from(text.join(separator))));
  return [
    form(LEAK)(text),
    ...[hex, Buffer.from(hex.toString().toUpperCase()), Buffer.from(write.value, 'utf16le')].map(form(2 * LEAK)),
    ...base64.map(form(Math.floor((8 * LEAK - 4) / 6))),
    ...lists,
  ];
}

const rolled = (hash: number, byte: number): number => (hash << 32 / GRAM) ^ byte;
const slotOf = (hash: number): number => Math.imul(hash, 0x9e3779b1) >>> 16;

export class ValueIndex {
  readonly #anchors = new Map<number, Anchor[]>();
  /** Says quickly that most hashes have no anchor. */
  readonly #filter = new Uint8Array(1 << 16);

  /** A constant value is left out: it could be a store's padding. */
  static of(writes: readonly Write[]): ValueIndex {
    const index = new ValueIndex();
    for (const write of writes) if (!write.constant) index.add(write);
    return index;
  }

  get isEmpty(): boolean {
    return this.#anchors.size === 0;
  }

  /** Anchors are so close that every window contains the gram of one. */
  add(write: Write): void {
    for (const form of encodings(write)) {
      for (let at = GRAM - 1; at < form.bytes.length; at += form.window - GRAM + 1) {
        const hash = form.bytes.subarray(at - GRAM + 1, at + 1).reduce(rolled, 0);
        this.#filter[slotOf(hash)] = 1;
        const anchors = this.#anchors.get(hash) ?? [];
        anchors.push({ form, at });
        this.#anchors.set(hash, anchors);
      }
    }
  }

  /** The writes of which `LEAK` characters are in the bytes, up to a number. */
  find(bytes: Buffer, most = Infinity): Match[] {
    const found = new Map<Write, Match>();
    const filter = this.#filter;
    let hash = 0;
    for (let at = 0; at < bytes.length && found.size < most; at += 1) {
      hash = rolled(hash, bytes[at] as number);
      if (filter[slotOf(hash)] === 0) continue;
      for (const anchor of this.#anchors.get(hash) ?? []) {
        const { write, window, bytes: { length } } = anchor.form;
        const common = found.has(write) ? 0 : commonLength(bytes, at, anchor);
        if (common >= window) found.set(write, { write, isWhole: common === length });
      }
    }
    return [...found.values()];
  }
}

/** How far the bytes agree with a form, on both sides of an anchor. */
function commonLength(bytes: Buffer, position: number, { form, at }: Anchor): number {
  const agrees = (offset: number): boolean =>
    form.bytes[at + offset] !== undefined && form.bytes[at + offset] === bytes[position + offset];
  let [before, after] = [0, 0];
  while (agrees(-before)) before += 1;
  while (agrees(after + 1)) after += 1;
  return before === 0 ? 0 : before + after;
}
