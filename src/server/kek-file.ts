/**
 * The KEK file of a node. The first start creates it together with the data directory, so that a new user needs no key to begin. If there
 * is data already, no start creates a KEK file: the operator has lost the key, and must get an error.
 */
import { closeSync, fsyncSync, linkSync, openSync, readFileSync, statSync, unlinkSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withRemedy } from '../6E-3/remedies.js';
import { Refusal, systemCode } from '../base/errors.js';
import { readKekFile } from '../base/kek-file.js';
import type { Kek } from '../base/kek.js';
import { nodeAead } from '../ports/aead-node.js';
import { KEY_LENGTH } from '../ports/aead.js';
import { posixFiles } from '../ports/files-posix.js';
import { systemRandom } from '../ports/random.js';
import { exists, makeOwnDirectory, syncDirectory } from './data-directory.js';

const OWNER_ONLY = 0o600;
/** 64 digits of hex, and the end of a line. */
const LONGEST_TEXT = 66;

/**
 * Creates the file if there is none: 32 random bytes, durable, readable only for the owner. Returns whether it did.
 *
 * @throws the errors of the system
 */
export function makeKekFile(path: string): boolean {
  if (exists(path)) return false;
  const directory = dirname(path);
  makeOwnDirectory(directory);
  const temporary = join(directory, `.kek-${Buffer.from(systemRandom(6)).toString('hex')}`);
  try {
    const file = openSync(temporary, 'wx', OWNER_ONLY);
    try {
      writeSync(file, systemRandom(KEY_LENGTH));
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    // `link` never replaces a file. If two first starts run at once, the second one uses the key of the first.
    linkSync(temporary, path);
  } catch (error) {
    if (systemCode(error) === 'EEXIST') return false;
    throw error;
  } finally {
    if (exists(temporary)) unlinkSync(temporary);
  }
  syncDirectory(directory);
  return true;
}

/** Reads the KEK from the file of a node. @throws Refusal that says what to do */
export function kekAt(path: string): Kek {
  try {
    return readKekFile(nodeAead, posixFiles, path);
  } catch (error) {
    throw error instanceof Refusal ? asText(error, path) ?? withRemedy(error) : error;
  }
}

/** The refusal of a file that has the key as text, with what to do; null: it is another mistake. Most tools print keys in hex or base64. */
function asText(refusal: Refusal, path: string): Refusal | null {
  if (refusal.reason !== 'kek-length' || statSync(path).size > LONGEST_TEXT) return null;
  const text = readFileSync(path, 'latin1').trim();
  const form = /^[\da-f]{64}$/i.test(text) ? 'hex' : /^[\w+/-]{43}=?$/.test(text) ? 'base64' : null;
  return form && refusal.remediedBy(`It looks like a key in ${form}. The file needs its 32 bytes: ${form === 'hex' ? 'xxd -r -p' : 'base64 -d'} FILE > NEW writes them`);
}
