/**
 * The bytes of a file, in pages. A content never changes, and shares all pages that a write has not touched with the
 * content before it. So thousands of states of a large file cost little more than one.
 */
import { createHash } from 'node:crypto';

/** Linux writes a file back in pages of this size, each whole or not at all. */
export const PAGE = 4_096;
/** A write copies the list of groups, and the lists of those groups that it touches. */
const PAGES_PER_GROUP = 128;
const ZEROS = Buffer.alloc(PAGE);

const digestOf = (bytes: Buffer | string): string => createHash('sha1').update(bytes).digest('base64');

/** It is never all zeros: such a page is left out. Zeros at its end are left out too. */
export interface Page { readonly bytes: Buffer; readonly digest: string }
interface Group { readonly pages: readonly (Page | undefined)[]; digest?: string }

export const isZero = (bytes: Buffer): boolean => ZEROS.compare(bytes, 0, bytes.length, 0, bytes.length) === 0;

/** @param bytes at most one page, which is copied */
export function pageOf(bytes: Buffer): Page | undefined {
  if (isZero(bytes)) return undefined;
  let length = bytes.length;
  while (bytes[length - 1] === 0) length -= 1;
  const own = Buffer.from(bytes.subarray(0, length));
  return { bytes: own, digest: digestOf(own) };
}

export const pageEquals = (page: Page | undefined, bytes: Buffer): boolean => page === undefined ? isZero(bytes)
  : page.bytes.equals(bytes.subarray(0, page.bytes.length)) && isZero(bytes.subarray(page.bytes.length));

/** The numbers of the pages that a range of bytes touches. */
export function pagesIn(from: number, to: number): number[] {
  const first = Math.floor(from / PAGE);
  return Array.from({ length: to > from ? Math.ceil(to / PAGE) - first : 0 }, (_, at) => first + at);
}

/** Two paths with one object are hard links. So every method returns a new object, even if nothing has changed. */
export class Content {
  readonly size: number;
  readonly #groups: readonly (Group | undefined)[];
  #digest: string | undefined;

  constructor(size = 0, groups: readonly (Group | undefined)[] = []) {
    this.size = size;
    this.#groups = groups;
  }

  get digest(): string {
    if (this.#digest !== undefined) return this.#digest;
    const parts = this.#groups.flatMap((group, at) => {
      if (group === undefined) return [];
      group.digest ??= digestOf(group.pages.flatMap((page, nth) => page ? `${nth}:${page.digest}` : []).join());
      return `${at}:${group.digest}`;
    });
    this.#digest = `${this.size}:${digestOf(parts.join())}`;
    return this.#digest;
  }

  page(number: number): Page | undefined {
    return this.#groups[Math.floor(number / PAGES_PER_GROUP)]?.pages[number % PAGES_PER_GROUP];
  }

  /** The numbers of the pages that differ from those of another content, in order. Default: all that have data. */
  pagesUnlike(other = new Content()): number[] {
    const numbers: number[] = [];
    for (let at = 0; at < Math.max(this.#groups.length, other.#groups.length); at += 1) {
      const [own, others] = [this.#groups[at]?.pages ?? [], other.#groups[at]?.pages ?? []];
      if (own === others) continue;
      for (let nth = 0; nth < Math.max(own.length, others.length); nth += 1) {
        if (own[nth]?.digest !== others[nth]?.digest) numbers.push(at * PAGES_PER_GROUP + nth);
      }
    }
    return numbers;
  }

  slice(offset: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (const number of pagesIn(offset, offset + length)) {
      const page = this.page(number)?.bytes ?? Buffer.alloc(0);
      const start = number * PAGE - offset;
      page.subarray(Math.max(-start, 0)).copy(bytes, Math.max(start, 0));
    }
    return bytes;
  }

  /** Replaces pages. What lies beyond the size is cut off. */
  withPages(pages: Iterable<readonly [number, Page | undefined]>, size = this.size): Content {
    const changed = new Map<number, (Page | undefined)[]>();
    for (const [number, page] of pages) {
      const at = Math.floor(number / PAGES_PER_GROUP);
      const own = changed.get(at) ?? [...this.#groups[at]?.pages ?? []];
      const room = Math.max(size - number * PAGE, 0);
      const fits = page === undefined || page.bytes.length <= room;
      own[number % PAGES_PER_GROUP] = fits ? page : pageOf(page.bytes.subarray(0, room));
      changed.set(at, own);
    }
    const groups = [...this.#groups];
    for (const [at, own] of changed) groups[at] = own.some((page) => page !== undefined) ? { pages: own } : undefined;
    return new Content(size, groups);
  }

  withPagesOf(source: Content, numbers: readonly number[], size = this.size): Content {
    return this.withPages(numbers.map((number) => [number, source.page(number)]), size);
  }

  resized(size: number): Content {
    const cut = size >= this.size ? [] : this.pagesUnlike().filter((number) => (number + 1) * PAGE > size);
    return this.withPagesOf(this, cut, size);
  }

  written(offset: number, bytes: Buffer): Content {
    const pages = pagesIn(offset, offset + bytes.length).map((number) => {
      const start = offset - number * PAGE;
      const part = bytes.subarray(Math.max(-start, 0), PAGE - start);
      if (part.length === PAGE) return [number, pageOf(part)] as const;
      const page = this.slice(number * PAGE, PAGE);
      part.copy(page, Math.max(start, 0));
      return [number, pageOf(page)] as const;
    });
    return this.withPages(pages, Math.max(this.size, offset + bytes.length));
  }

  /** The size stays. */
  zeroed(from: number, to: number): Content {
    const touched = this.pagesUnlike().filter((number) => (number + 1) * PAGE > from && number * PAGE < to);
    return this.withPages(touched.map((number) => {
      const start = number * PAGE;
      return [number, pageOf(this.slice(start, PAGE).fill(0, Math.max(from - start, 0), Math.min(to - start, PAGE)))];
    }));
  }
}
