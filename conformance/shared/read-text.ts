/** Reads text files that people have edited. */
import { closeSync, fstatSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { InputError } from '../../spec/common/errors.js';

const PIECE = 1 << 20;
/** About the longest string that Node can hold. */
const LARGEST_FILE = 512 << 20;

/**
 * The text without its byte order mark. Editors and shells write UTF-16 too, some without a mark.
 *
 * @throws InputError naming the file, and why it cannot be read
 */
export function readText(path: string): string {
  if (named(path, () => statSync(path)).size > LARGEST_FILE) throw tooLarge(path);
  return decoded(path, named(path, () => readFileSync(path)));
}

const tooLarge = (path: string): InputError =>
  new InputError(`${path}: expected a file of up to 512 MB, got a larger one: split it`);

/** The text of bytes that were read already. @throws InputError */
export const decoded = (path: string, bytes: Uint8Array): string => named(path, () => new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes));

/** The same, piece by piece, for a file of any size. @throws InputError */
export function* textIn(path: string): Generator<string> {
  const file = named(path, () => openSync(path, 'r'));
  try {
    named(path, () => { if (fstatSync(file).isDirectory()) throw Object.assign(new Error(), { code: 'EISDIR' }); });
    const piece = Buffer.allocUnsafe(PIECE);
    let decoder: TextDecoder | null = null;
    for (;;) {
      const length = named(path, () => readSync(file, piece));
      const bytes = piece.subarray(0, length);
      const known = decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
      yield named(path, () => known.decode(bytes, { stream: length > 0 }));
      if (length === 0) return;
    }
  } finally {
    closeSync(file);
  }
}

function named<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') throw new InputError(`${path}: expected text in UTF-8, and it has another encoding: save it as UTF-8`);
    if (code === 'ERR_STRING_TOO_LONG' || code === 'ERR_FS_FILE_TOO_LARGE') throw tooLarge(path);
    throw new InputError(`${path}: expected a text file, and it cannot be read (${code === 'ENOENT' ? 'there is none' : code ?? String(error)})`);
  }
}

/** The first character of these files is one of ASCII, so that in UTF-16 one of its two bytes is 0. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
