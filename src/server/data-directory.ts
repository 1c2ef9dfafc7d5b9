/** File system helpers for a node's data directory: creating it, checking its permissions, and durable writes. */
import { closeSync, fsyncSync, mkdirSync, openSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { systemCode } from '../base/errors.js';

const OWNER_ONLY = 0o700;
const OTHERS = 0o077;

/** Unlike `existsSync`, it does not mistake an I/O or permission error for a missing file. @throws system errors */
export function exists(path: string): boolean {
  try {
    statSync(path);
    return true;
  } catch (error) {
    if (systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR') return false;
    throw error;
  }
}

/** Durably creates a directory and its missing parents, accessible only to the owner. @throws system errors */
export function makeOwnDirectory(path: string): void {
  if (exists(path)) return;
  const above = dirname(resolve(path));
  makeOwnDirectory(above);
  mkdirSync(path, OWNER_ONLY);
  syncDirectory(above);
}

/** Fsyncs a directory, which makes its entries durable. @throws system errors */
export function syncDirectory(path: string): void {
  const directory = openSync(path, 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Is the directory empty, apart from `lost+found`? @throws system errors */
export const isEmpty = (path: string): boolean => readdirSync(path).every((name) => name === 'lost+found');

/** Returns the octal mode of a directory that others than its owner can access. Otherwise, and on Windows, null. */
export function openToOthers(path: string): string | null {
  const mode = statSync(path).mode & 0o777;
  return process.platform === 'win32' || (mode & OTHERS) === 0 ? null : mode.toString(8).padStart(4, '0');
}

/** Replaces a file atomically: after a crash it has either the old or the new text. @throws system errors */
export function writeDurably(path: string, text: string): void {
  const temporary = `${path}.tmp`;
  writeFileSync(temporary, text, { mode: 0o600, flush: true });
  renameSync(temporary, path);
  syncDirectory(dirname(path));
}
