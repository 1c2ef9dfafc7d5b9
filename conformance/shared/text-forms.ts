/** A text as files have it: as it is, in hex, and in base64 behind any number of other bytes. */
export function formsOf(text: string | Buffer): Buffer[] {
  const bytes = Buffer.from(text);
  const inBase64 = [0, 1, 2].map((before) => Buffer.concat([Buffer.alloc(before), bytes]).toString('base64').slice(Math.ceil(before * 8 / 6), Math.floor((before + bytes.length) * 8 / 6)));
  return [text, bytes.toString('hex'), ...inBase64].map((form) => Buffer.from(form));
}
