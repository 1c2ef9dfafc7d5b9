/** Reads users' text files in UTF-8 or UTF-16, and turns failures into `InputError`s. */
import { closeSync, fstatSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { InputError } from '../../spec/common/errors.js';

const CHUNK = 1 << 20;
/** About the longest string that Node can hold. */
const LARGEST_FILE = 512 << 20;

/**
 * Returns the text without its byte order mark. Some editors and shells write UTF-16, with or without a mark.
 *
 * @throws InputError naming the file, and why it cannot be read
 */
export function readText(path: string): string {
  if (withInputErrors(path, () => statSync(path)).size > LARGEST_FILE) throw tooLarge(path);
  return decoded(path, withInputErrors(path, () => readFileSync(path)));
}

const tooLarge = (path: string): InputError =>
  new InputError(`${path}: expected a file of up to 512 MB, got a larger one: split it`);

/** Decodes bytes as `readText` would. @throws InputError */
export const decoded = (path: string, bytes: Uint8Array): string => withInputErrors(path, () => new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes));

/** Like `readText`, but yields chunks, so the file may have any size. @throws InputError */
export function* textIn(path: string): Generator<string> {
  const file = withInputErrors(path, () => openSync(path, 'r'));
  try {
    withInputErrors(path, () => { if (fstatSync(file).isDirectory()) throw Object.assign(new Error(), { code: 'EISDIR' }); });
    const chunk = Buffer.allocUnsafe(CHUNK);
    let decoder: TextDecoder | null = null;
    for (;;) {
      const length = withInputErrors(path, () => readSync(file, chunk));
      const bytes = chunk.subarray(0, length);
      const known = decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
      yield withInputErrors(path, () => known.decode(bytes, { stream: length > 0 }));
      if (length === 0) return;
    }
  } finally {
    closeSync(file);
  }
}

function withInputErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') throw new InputError(`${path}: expected text in UTF-8, and it has another encoding: save it as UTF-8`);
    if (code === 'ERR_STRING_TOO_LONG' || code === 'ERR_FS_FILE_TOO_LARGE') throw tooLarge(path);
    throw new InputError(`${path}: expected a text file, and it cannot be read (${code === 'ENOENT' ? 'there is none' : code ?? String(error)})`);
  }
}

/** Guesses the encoding. These files begin with an ASCII character, so in UTF-16 one of the first two bytes is 0. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
