/** A streaming reader for exported JSON, so that a file may be larger than the memory. */
import type { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { parseJson } from '../../shared/read-json.js';
import { textIn } from '../../shared/read-text.js';
import { heapBytes } from './memory.js';
import { fieldOf } from './spellings.js';

/** A top-level value, and the line on which it begins. */
export interface Exported { readonly value: unknown; readonly line: number }

/**
 * The maximum length of one object. Without it, a missing bracket would make the reader buffer the rest of the file.
 */
const LONGEST = Math.min(1 << 26, Math.floor(heapBytes() / 2 ** 24) * 2 ** 20);
const [TAB, LINE_FEED, RETURN, SPACE, QUOTE, COMMA, OPEN_LIST, BACKSLASH, CLOSE_LIST, OPEN, CLOSE] = [...'\t\n\r ",[\\]{}'].map((char) => char.charCodeAt(0));
const isBlank = (char: number): boolean => char === SPACE || char === LINE_FEED || char === RETURN || char === TAB;

/**
 * Yields the values of a file: JSON Lines, concatenated values, or the items of an array.
 * @param name the file's name in messages
 * @throws InputError that names the line
 */
export function* valuesIn(path: string, name = path): Generator<Exported> {
  // `start` is where a value begins, and -1 between two of them.
  let [text, at, start, line, begun] = ['', 0, -1, 1, 1];
  let [depth, quoted, inList, last] = [0, false, false, 0];
  const valueOf = (written: string, from: number): Exported => ({ value: parseJson(name, written, from), line: from });
  for (const piece of textIn(path)) {
    text += piece;
    for (; at < text.length; at += 1) {
      const char = text.charCodeAt(at);
      const endsLine = char === RETURN || (char === LINE_FEED && last !== RETURN);
      last = char;
      if (quoted) {
        // A string cannot span lines, so let the parser report the error.
        if (endsLine) valueOf(text.slice(start, at + 1), begun);
        if (char === BACKSLASH) at += 1;
        else if (char === QUOTE) quoted = false;
        continue;
      }
      if (depth === 0 && start >= 0 && (isBlank(char) || char === COMMA || char === CLOSE_LIST)) {
        yield valueOf(text.slice(start, at), begun);
        start = -1;
      }
      if (endsLine) line += 1;
      if (isBlank(char)) continue;
      if (start < 0) {
        if (char === OPEN_LIST && !inList) inList = true;
        else if (char === CLOSE_LIST && inList) inList = false;
        else if (char !== COMMA) [start, begun] = [at, line];
        if (start < 0) continue;
      }
      if (char === QUOTE) quoted = true;
      else if (char === OPEN || char === OPEN_LIST) depth += 1;
      else if (char === CLOSE || char === CLOSE_LIST) {
        depth -= 1;
        if (depth <= 0) {
          yield valueOf(text.slice(start, at + 1), begun);
          [start, depth] = [-1, 0];
        }
      }
    }
    if (start >= 0 && at - start > LONGEST) {
      // Let the parser report a missing bracket. Inside a string, it would only complain about the end of the buffer.
      if (!quoted) valueOf(text, begun);
      throw new InputError(`${name}: line ${begun}: expected an object of up to ${LONGEST / 2 ** 20} MB, got a larger one`);
    }
    const done = start < 0 ? Math.min(at, text.length) : start;
    [text, at, start] = [text.slice(done), at - done, Math.min(start, 0)];
  }
  if (start >= 0) yield valueOf(text.slice(start), begun);
  if (inList) throw new InputError(`${name}: line ${line}: expected "]" after the last entry, got the end of the file: is it truncated?`);
}

/** Validates a value. @throws InputError that names the line and the invalid field */
export function parsed<T>(name: string, schema: z.ZodType<T>, { value, line }: Exported): T {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const [{ path: members = [], message = 'not as expected' } = {}] = error.issues;
  const got = members.reduce<unknown>((inner, member) => fieldOf(inner, String(member)), value);
  const expected = message.replace(/^Invalid \w+: /, '').replace(/, received .*/, '');
  throw new InputError(`${name}: line ${line}: ${members.length === 0 ? expected : `${members.join('.')}: ${expected}, got ${got === undefined ? 'nothing' : JSON.stringify(got).slice(0, 60)}`}`);
}
