/**
 * Reads and writes `group.json`, which names the member and the Raft group that own a data directory. It is a separate
 * file because earlier versions ignore it, whereas they rewrite `members.json` and refuse extra bytes in a snapshot.
 *
 * Invariant: a node never starts on a directory that names another member, whose vote and log it would take over.
 *
 * Uses base/start (spec/base/replica.md).
 */
import { join } from 'node:path';
import { z } from 'zod';
import { Refusal, refuse, systemCode } from '../base/errors.js';
import { replaceSidecar, sidecarTemporary, syncSidecarDirectory, writeTemporary } from '../base/sidecar-write.js';
import type { Files } from '../ports/files.js';

const FILE = 'group.json';
const MAX_BYTES = 1 << 16;

const owner = z.object({
  /** The raft id. */
  member: z.string(),
  /** The group id; null until the member learns it. */
  group: z.string().regex(/^[0-9a-f]{32}$/i).toLowerCase().nullable(),
});

/** The member and group that own a data directory. */
export type Owner = z.infer<typeof owner>;

/**
 * Reads the file, before anything in the directory changes.
 *
 * @clause base/start
 * @returns null for a new directory, and for one of an earlier version
 * @throws Refusal `state-differs` for the directory of another member; `log-unreadable`
 */
export function readOwner(files: Files, directory: string, raftId: string): Owner | null {
  const text = readText(files, join(directory, FILE));
  if (text === null) return null;
  const found = parseOwner(text, join(directory, FILE));
  if (found.member === raftId) return found;
  return refuse('state-differs', {
    clause: 'base/start', field: 'data directory', expected: `that of ${raftId}`, got: ownerText(found),
    remedy: `Start ${raftId} with its own directory, or this directory with --id ${found.member}`,
  });
}

/** Does the file exist? @clause base/start @throws Refusal `log-unreadable` */
export const hasOwner = (files: Files, directory: string): boolean => readText(files, join(directory, FILE)) !== null;

/** Replaces the file, durably. @clause base/start @throws Refusal `write-failed`, `unsupported-filesystem` */
export function writeOwner(files: Files, directory: string, content: Owner): void {
  const path = join(directory, FILE);
  writeTemporary(files, sidecarTemporary(path), new TextEncoder().encode(`${JSON.stringify(content, null, 2)}\n`));
  replaceSidecar(files, sidecarTemporary(path), path);
  syncSidecarDirectory(files, directory);
}

/** Names a directory by its owner, for a message. @clause base/start */
export const ownerText = ({ member, group }: Owner): string =>
  `that of ${member}${group === null ? '' : ` in group ${group}`}`;

function readText(files: Files, path: string): string | null {
  try {
    const file = files.openToRead(path);
    try {
      return new TextDecoder().decode(file.read(MAX_BYTES));
    } finally {
      file.close();
    }
  } catch (error) {
    const code = systemCode(error);
    // `Replica.open` reports a path that is not a directory.
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw code === null ? error : unreadable(path, code);
  }
}

function parseOwner(text: string, path: string): Owner {
  try {
    return owner.parse(JSON.parse(text));
  } catch {
    throw unreadable(path, 'something else');
  }
}

const unreadable = (path: string, got: string): Refusal => new Refusal('log-unreadable', {
  clause: 'base/start', field: path, expected: 'JSON in UTF-8 with the fields "member" and "group"', got,
  remedy: 'Restore only this file from a backup, which loses nothing. '
    + 'If the directory is certainly that of this member, delete the file instead',
});
