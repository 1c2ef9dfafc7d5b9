/** Input and output of keys and values, which are arbitrary bytes. */
import { isUtf8 } from 'node:buffer';
import { createReadStream, readFileSync } from 'node:fs';
import { InputError } from '../../../spec/common/errors.js';
import { systemCode } from '../../../src/base/errors.js';

/** Returns the JSON field `name` if the bytes are valid UTF-8, and otherwise the field `name_base64`. */
export const bytesAsJson = (name: string, bytes: Uint8Array): Readonly<Record<string, string>> =>
  isUtf8(bytes) ? { [name]: Buffer.from(bytes).toString() } : { [`${name}_base64`]: Buffer.from(bytes).toString('base64') };

/** Formats bytes for a terminal: as text if they are UTF-8 without control characters, and otherwise in hex. */
export const bytesAsText = (bytes: Uint8Array): string => {
  const text = Buffer.from(bytes).toString();
  return isUtf8(bytes) && !CONTROL.test(text) ? text : `hex ${Buffer.from(bytes).toString('hex')}`;
};

/** Control characters other than tab and line feed, and the bidi controls, which can reorder the displayed text. */
const CONTROL = /[^\P{Cc}\t\n]|[\u202a-\u202e\u2066-\u2069]/u;

/**
 * Reads a file.
 * @param flag the option that named it, for the message
 * @throws InputError
 */
export function bytesOf(flag: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw unreadable(flag, path, error);
  }
}

/** Reads a file, or stdin for "-". Stops and returns null once it exceeds `most` bytes. @throws InputError */
export async function bytesUpTo(flag: string, path: string, most: number): Promise<Buffer | null> {
  try {
    const chunks: Buffer[] = [];
    let length = 0;
    for await (const chunk of (path === '-' ? process.stdin : createReadStream(path)) as AsyncIterable<Buffer>) {
      if ((length += chunk.length) > most) return null;
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    throw unreadable(flag, path, error);
  }
}

const unreadable = (flag: string, path: string, error: unknown): InputError =>
  new InputError(`${flag}: expected a file that can be read, got ${path} (${systemCode(error) ?? 'a failure'})`);
