/**
 * Searches the log files for the clients' values. No value that was written after the cutover may appear in plaintext.
 */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { VALUE_LENGTH, type Clients } from '../clients/clients.js';
import type { Cluster } from '../cluster/cluster.js';
import type { OldKeys } from './old-keys.js';

/** A file with values in plaintext. */
interface Leak { readonly file: string; readonly values: number }

export interface Searched {
  /** The values from before the cutover: their number, and how many were found before it and at the end. */
  readonly before: number;
  readonly beforeFound: number;
  readonly left: number;
  /** The number of values from after the cutover, and the files that contain any. */
  readonly after: number;
  readonly leaks: readonly Leak[];
}

/** Searches twice: before the cutover, as a positive control that values are readable at all, and at the end. */
export class Search {
  readonly #cluster: Cluster;
  readonly #clients: Clients;
  readonly #before: ReadonlySet<string>;
  #beforeFound = 0;

  private constructor(cluster: Cluster, clients: Clients, old: OldKeys) {
    [this.#cluster, this.#clients] = [cluster, clients];
    this.#before = new Set([...old.values.values(), ...clients.since(0, 'write').map(({ value }) => value ?? '')]);
  }

  static async begin(cluster: Cluster, clients: Clients, old: OldKeys): Promise<Search> {
    const search = new Search(cluster, clients, old);
    search.#beforeFound = (await found(cluster, search.#before)).values.size;
    return search;
  }

  /** @param confirmed the time at which the cutover was confirmed */
  async end(confirmed: number): Promise<Searched> {
    const later = new Set(this.#clients.calls.flatMap(({ does, start, value }) => does === 'write' && start > confirmed ? [value ?? ''] : []));
    const [{ values }, { files }] = [await found(this.#cluster, this.#before), await found(this.#cluster, later)];
    return { before: this.#before.size, beforeFound: this.#beforeFound, left: values.size, after: later.size, leaks: files };
  }
}

/** Files are read in chunks, so that the proxies in this process keep running. */
const CHUNK = 1024 * 1024;

/** Returns the wanted values that occur in the files, and their count per file. */
async function found(cluster: Cluster, wanted: ReadonlySet<string>): Promise<{ readonly values: ReadonlySet<string>; readonly files: readonly Leak[] }> {
  const [values, files]: [Set<string>, Leak[]] = [new Set(), []];
  for (const member of cluster.members) {
    for (const name of cluster.file.log_files ?? []) {
      for await (const path of filesAt(join(member.dir, name))) {
        const there = await valuesIn(path, wanted);
        for (const value of there) values.add(value);
        if (there.size > 0) files.push({ file: path.slice(cluster.home.length + 1), values: there.size });
      }
    }
  }
  return { values, files };
}

/** Walks a directory tree, and tolerates files that the store deletes meanwhile. */
async function* filesAt(path: string): AsyncGenerator<string> {
  const found = await stat(path).catch(() => null);
  if (found?.isDirectory() === true) for (const name of await readdir(path).catch(() => [])) yield* filesAt(join(path, name));
  else if (found?.isFile() === true) yield path;
}

async function valuesIn(path: string, wanted: ReadonlySet<string>): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  const file = await open(path).catch(() => null);
  if (file === null) return found;
  try {
    const bytes = Buffer.alloc(CHUNK);
    for (let [kept, position] = [0, 0]; ;) {
      const { bytesRead } = await file.read(bytes, kept, CHUNK - kept, position);
      if (bytesRead === 0) return found;
      search(bytes.subarray(0, kept + bytesRead), wanted, found);
      position += bytesRead;
      // Keep the tail, since a value may span two chunks.
      const rest = Math.min(VALUE_LENGTH - 1, kept + bytesRead);
      bytes.copyWithin(0, kept + bytesRead - rest, kept + bytesRead);
      kept = rest;
    }
  } finally {
    await file.close();
  }
}

const isLetter = (byte = 0): boolean => (byte >= 0x61 && byte <= 0x7a) || (byte >= 0x30 && byte <= 0x39);

/**
 * A value consists of `VALUE_LENGTH` letters and digits, so testing every `VALUE_LENGTH`th byte finds all candidates.
 */
function search(bytes: Buffer, wanted: ReadonlySet<string>, found: Set<string>): void {
  for (let at = VALUE_LENGTH - 1; at < bytes.length;) {
    if (!isLetter(bytes[at])) {
      at += VALUE_LENGTH;
      continue;
    }
    let [from, until] = [at, at + 1];
    while (from > 0 && isLetter(bytes[from - 1])) from -= 1;
    while (until < bytes.length && isLetter(bytes[until])) until += 1;
    const text = bytes.toString('latin1', from, until);
    for (let start = 0; start + VALUE_LENGTH <= text.length; start += 1) {
      const value = text.slice(start, start + VALUE_LENGTH);
      if (wanted.has(value)) found.add(value);
    }
    at = until + VALUE_LENGTH;
  }
}
