/** Keys and values are bytes; here they come in and go out as they are. */
import { isUtf8 } from 'node:buffer';
import { createReadStream, readFileSync } from 'node:fs';
import { InputError } from '../../../spec/common/errors.js';
import { systemCode } from '../../../src/base/errors.js';

/** A member of this name where they are text, and one that says `_base64` where they are not. */
export const bytesAsJson = (name: string, bytes: Uint8Array): Readonly<Record<string, string>> =>
  isUtf8(bytes) ? { [name]: Buffer.from(bytes).toString() } : { [`${name}_base64`]: Buffer.from(bytes).toString('base64') };

/** What a terminal can be sent: it obeys control characters, so that other bytes than text without them are shown in hex. */
export const bytesAsText = (bytes: Uint8Array): string => {
  const text = Buffer.from(bytes).toString();
  return isUtf8(bytes) && !CONTROL.test(text) ? text : `hex ${Buffer.from(bytes).toString('hex')}`;
};

/** Marks that turn the direction of a text among them. */
const CONTROL = /[^\P{Cc}\t\n]|[\u202a-\u202e\u2066-\u2069]/u;

/** What a file holds. @throws InputError */
export function bytesOf(flag: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw unreadable(flag, path, error);
  }
}

/** The same; "-" is standard input. Null if it is longer than `most`: the rest is not read. @throws InputError */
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
