/** Searches the files of a node for some bytes. The node may be running, so a file may grow or vanish meanwhile. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { filesOf, Trouble, unlessVanished } from './files.js';
import type { Nodes } from './nodes.js';

/** A store may preallocate files of gigabytes. */
export const CHUNK_BYTES = 1 << 20;
/** The usual unit in which a file system allocates, and that of `Stats.blocks`. */
const BLOCK_BYTES = 4096;
const SECTOR_BYTES = 512;
const ZEROS = Buffer.alloc(CHUNK_BYTES);

/** The first of some byte strings that a file has, or undefined. */
export interface FileResult { readonly path: string; readonly found: Buffer | undefined }

/** One result for each file. @throws NotDriven, Interrupted */
export async function* searchFiles(nodes: Nodes, node: string, wanted: readonly Buffer[]): AsyncGenerator<FileResult> {
  const files = filesOf(nodes, node);
  for (const path of await files.list().catch(unanswered) ?? []) {
    if (nodes.disk === 'dir') {
      yield { path, found: await searchFile(join(nodes.directoryOf(node), path), wanted) };
      continue;
    }
    // The protocol's line limit bounds a virtual file.
    const content = await files.read(path).catch(unanswered);
    if (content !== undefined) yield { path, found: wanted.find((bytes) => content.includes(bytes)) };
  }
}

/** The file has vanished, or its request has broken down, which is recorded as an error of the run. */
function unanswered(error: unknown): undefined {
  if (!(error instanceof Trouble)) throw error;
}

export async function searchFile(path: string, wanted: readonly Buffer[]): Promise<Buffer | undefined> {
  const file = unlessVanished(() => openSync(path, 'r'));
  if (file === undefined) return undefined;
  try {
    for (const chunk of chunksOf(file, Math.max(...wanted.map(({ length }) => length)))) {
      const found = isZero(chunk) ? undefined : wanted.find((bytes) => chunk.includes(bytes));
      if (found !== undefined) return found;
      // The scenarios of other adapter processes go on meanwhile.
      if (chunk.length >= CHUNK_BYTES) await nextTurn();
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}

/**
 * Reads a file from both ends, where a sparse one usually has its data. Data can follow a hole, so a hole ends the read
 * only if the data so far fills exactly the allocated blocks. More data than blocks means a compressed file.
 *
 * @param overlap so many bytes of a chunk are in the next one too, so that no match falls between two
 */
export function* chunksOf(file: number, overlap: number): Generator<Buffer> {
  const { size, blocks, blksize } = fstatSync(file);
  const blockBytes = Math.min(blksize || BLOCK_BYTES, BLOCK_BYTES);
  const buffer = Buffer.allocUnsafe(Math.min(size, CHUNK_BYTES + overlap));
  const count = Math.ceil(size / CHUNK_BYTES);
  let filled = 0;
  for (let turn = 0; turn < count; turn += 1) {
    const number = turn % 2 === 0 ? turn / 2 : count - (turn + 1) / 2;
    const chunk = buffer.subarray(0, readSync(file, buffer, 0, buffer.length, number * CHUNK_BYTES));
    yield chunk;
    if (!isZero(chunk)) filled += filledBytes(chunk.subarray(0, CHUNK_BYTES), blockBytes);
    else if (filled === blocks * SECTOR_BYTES) return;
  }
}

/** The size of the blocks that cannot be holes. */
function filledBytes(chunk: Buffer, blockBytes: number): number {
  let filled = 0;
  for (let at = 0; at < chunk.length; at += blockBytes) {
    if (!isZero(chunk.subarray(at, at + blockBytes))) filled += blockBytes;
  }
  return filled;
}

/** Ignores the overlap of a chunk. */
const isZero = (bytes: Buffer): boolean => bytes.subarray(0, CHUNK_BYTES).equals(ZEROS.subarray(0, bytes.length));
