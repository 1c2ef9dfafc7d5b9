/** Searches the files of a node for some bytes. The node may be running, so a file may grow or vanish meanwhile. */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Nodes } from './nodes.js';

/** A store may preallocate files of gigabytes. */
export const CHUNK_BYTES = 1 << 20;

/** The first of some byte strings that a file has, or undefined. */
export interface FileResult { readonly path: string; readonly found: Buffer | undefined }

/** One result for each file. @throws NotDriven, Interrupted */
export async function* searchFiles(nodes: Nodes, node: string, wanted: readonly Buffer[]): AsyncGenerator<FileResult> {
  if (nodes.disk === 'dir') yield* searchDirectory(nodes.directoryOf(node), wanted);
  else yield* searchVirtualDisk(nodes, node, wanted);
}

/** @param below the path of the subdirectory to search, with a final `/` */
export function* searchDirectory(root: string, wanted: readonly Buffer[], below = ''): Generator<FileResult> {
  for (const entry of unlessVanished(() => readdirSync(join(root, below), { withFileTypes: true })) ?? []) {
    const path = below + entry.name;
    if (entry.isDirectory()) yield* searchDirectory(root, wanted, `${path}/`);
    const file = entry.isFile() ? unlessVanished(() => openSync(join(root, path), 'r')) : undefined;
    if (file === undefined) continue;
    try {
      yield { path, found: searchFile(file, wanted) };
    } finally {
      closeSync(file);
    }
  }
}

/** Reads up to the size that the file has now. The chunks overlap, so that no match falls between two. */
function searchFile(file: number, wanted: readonly Buffer[]): Buffer | undefined {
  const { size } = fstatSync(file);
  const overlap = Math.max(...wanted.map(({ length }) => length));
  const buffer = Buffer.allocUnsafe(Math.min(size, CHUNK_BYTES + overlap));
  for (let position = 0; position < size; position += CHUNK_BYTES) {
    const chunk = buffer.subarray(0, readSync(file, buffer, 0, buffer.length, position));
    const found = wanted.find((bytes) => chunk.includes(bytes));
    if (found !== undefined) return found;
  }
  return undefined;
}

function unlessVanished<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** The protocol's line limit bounds each file. A request that breaks down is recorded as an error of the run. */
async function* searchVirtualDisk(nodes: Nodes, node: string, wanted: readonly Buffer[]): AsyncGenerator<FileResult> {
  const ask = async <Ok>(op: 'disk.list' | 'disk.read', args: Record<string, string>): Promise<Ok | undefined> => {
    const told = await nodes.ask(op, args, node);
    return 'outcome' in told ? told.outcome['ok'] as Ok | undefined : undefined;
  };
  for (const path of (await ask<{ paths: string[] }>('disk.list', {}))?.paths ?? []) {
    const data = (await ask<{ data: string | null }>('disk.read', { path }))?.data;
    if (typeof data !== 'string') continue;
    const content = Buffer.from(data, 'hex');
    yield { path, found: wanted.find((bytes) => content.includes(bytes)) };
  }
}
