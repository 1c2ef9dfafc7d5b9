/**
 * KEK file: the file in which an operator provides the key-encryption key, 32 bytes and nothing else.
 *
 * Implements base/kek-file-checks (spec/base/kek.md).
 */
import { KEY_LENGTH, type Aead } from '../ports/aead.js';
import type { Files, ReadHandle } from '../ports/files.js';
import { Refusal, refuse, systemCode } from './errors.js';
import { Kek } from './kek.js';

const OTHERS = 0o077; // every permission of group and others

/**
 * Reads the KEK from a file. Its name is `file:` and the path. The call never waits, also if the path leads to a FIFO.
 *
 * @clause base/kek-file-checks
 * @throws Refusal `open-failed`, `not-a-regular-file`, `kek-file-permissions`, `kek-length`
 */
export function readKekFile(aead: Aead, files: Pick<Files, 'openToRead'>, path: string): Kek {
  return new Kek(aead, `file:${path}`, readKekBytes(files, path));
}

/**
 * The bytes of a KEK file. Their length is not checked yet.
 *
 * @main base/kek-file-checks
 * @throws Refusal `open-failed`, `not-a-regular-file`, `kek-file-permissions`
 */
export function readKekBytes(files: Pick<Files, 'openToRead'>, path: string): Uint8Array {
  // 1. Open, without waiting.
  const provider = `file:${path}`;
  const file = orFailed(provider, () => files.openToRead(path));
  try {
    return checkedBytes(provider, file);
  } finally {
    file.close();
  }
}

function checkedBytes(provider: string, file: ReadHandle): Uint8Array {
  const detail = { clause: 'base/kek-file-checks', field: `KEK ${provider}` } as const;
  // 2. What the handle is: the path may lead elsewhere by now.
  const { regular, permissions } = orFailed(provider, () => file.facts());
  if (!regular) refuse('not-a-regular-file', { ...detail, expected: 'a regular file', got: 'another kind' });
  // 3. Permissions of others than the owner.
  if (permissions !== null && (permissions & OTHERS) !== 0) {
    refuse('kek-file-permissions', { ...detail, expected: 'no permission of group and others', got: permissions.toString(8).padStart(4, '0') });
  }
  // 4. One byte more than there should be, to see whether there are more; the import counts them.
  return orFailed(provider, () => file.read(KEY_LENGTH + 1));
}

/** Turns every error of a step into the refusal `open-failed`, also that of an invalid path. */
function orFailed<T>(provider: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    if (error instanceof Refusal) throw error;
    return refuse('open-failed', { clause: 'base/kek-file-checks', field: `KEK ${provider}`, expected: 'a readable file', got: systemCode(error) ?? 'a failure' });
  }
}
