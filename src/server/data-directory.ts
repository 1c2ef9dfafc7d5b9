/** The directory of a node as its operator finds or leaves it: made for the owner alone, empty or not, and who else may look into it. */
import { closeSync, fsyncSync, mkdirSync, openSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { systemCode } from '../base/errors.js';

const OWNER_ONLY = 0o700;
const OTHERS = 0o077;

/** Unlike `existsSync`, it does not take a failed test for a missing file. @throws the system's errors */
export function exists(path: string): boolean {
  try {
    statSync(path);
    return true;
  } catch (error) {
    if (systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR') return false;
    throw error;
  }
}

/** Makes a directory and those above it where they are missing; their names are durable then. @throws the system's errors */
export function makeOwnDirectory(path: string): void {
  if (exists(path)) return;
  const above = dirname(resolve(path));
  makeOwnDirectory(above);
  mkdirSync(path, OWNER_ONLY);
  syncDirectory(above);
}

/** The names in it are durable when this returns. @throws the system's errors */
export function syncDirectory(path: string): void {
  const directory = openSync(path, 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Is nothing in it? What a file system puts there itself does not count. @throws the system's errors */
export const isEmpty = (path: string): boolean => readdirSync(path).every((name) => name === 'lost+found');

/**
 * The permissions of a directory that others than its owner may enter or list, as `chmod` writes them; null: there are none, or the system
 * has none.
 */
export function openToOthers(path: string): string | null {
  const mode = statSync(path).mode & 0o777;
  return process.platform === 'win32' || (mode & OTHERS) === 0 ? null : mode.toString(8).padStart(4, '0');
}

/** Puts a text in the place of a file, or of none: after a crash there is the old one or the new one. @throws the system's errors */
export function writeDurably(path: string, text: string): void {
  const temporary = `${path}.tmp`;
  writeFileSync(temporary, text, { mode: 0o600, flush: true });
  renameSync(temporary, path);
  syncDirectory(dirname(path));
}
