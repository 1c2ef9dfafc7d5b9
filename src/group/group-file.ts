/**
 * Group file: `group.json` says to which member of which Raft group a data directory belongs. It is a file of its own,
 * because earlier versions rewrite `members.json` and refuse a snapshot with more bytes. They leave this file alone.
 *
 * Uses base/start (spec/base/replica.md).
 */
import { join } from 'node:path';
import { z } from 'zod';
import { Refusal, refuse, systemCode } from '../base/errors.js';
import { replaceSidecar, sidecarTemporary, syncSidecarDirectory, writeTemporary } from '../base/sidecar-write.js';
import type { Files } from '../ports/files.js';

const FILE = 'group.json';
const MOST_BYTES = 1 << 16;

const owner = z.object({
  /** The raft id. */
  member: z.string(),
  /** The group id; null until the member learns it. */
  group: z.string().regex(/^[0-9a-f]{32}$/i).toLowerCase().nullable(),
});

/** Whose directory it is. */
export type Owner = z.infer<typeof owner>;

/**
 * Reads the file, before anything in the directory changes.
 *
 * @clause base/start
 * @returns null for a new directory, and for one of an earlier version
 * @throws Refusal `state-differs` for the directory of another member; `log-unreadable`
 */
export function readOwner(files: Files, directory: string, raftId: string): Owner | null {
  const text = textOf(files, join(directory, FILE));
  if (text === null) return null;
  const found = parsed(text, join(directory, FILE));
  if (found.member === raftId) return found;
  return refuse('state-differs', {
    clause: 'base/start', field: 'data directory', expected: `that of ${raftId}`, got: ownerText(found),
    remedy: `Start ${raftId} with its own directory, or this directory with --id ${found.member}`,
  });
}

/** Is the file there? @clause base/start @throws Refusal `log-unreadable` */
export const hasOwner = (files: Files, directory: string): boolean => textOf(files, join(directory, FILE)) !== null;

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

function textOf(files: Files, path: string): string | null {
  try {
    const file = files.openToRead(path);
    try {
      return new TextDecoder().decode(file.read(MOST_BYTES));
    } finally {
      file.close();
    }
  } catch (error) {
    const code = systemCode(error);
    // If the path is no directory, the start of the replica says so.
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw code === null ? error : unreadable(path, code);
  }
}

function parsed(text: string, path: string): Owner {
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
