/**
 * Splits JSON Lines input at `\n` only. In Node 24, `node:readline` also splits at U+2028 and U+2029, which JSON allows
 * inside a string.
 */
import type { Readable } from 'node:stream';

/** The lines of a stream. The last line needs no line break. */
export async function* linesOf(input: Readable): AsyncGenerator<string> {
  let rest = '';
  let begun = false;
  for await (const chunk of input.setEncoding('utf8') as AsyncIterable<string>) {
    // Editors put a byte order mark at the start of a file.
    const [first = '', ...others] = (begun ? chunk : chunk.replace(/^\ufeff/, '')).split('\n');
    begun = true;
    rest += first;
    for (const next of others) {
      yield rest;
      rest = next;
    }
  }
  if (rest !== '') yield rest;
}
