/** Bytes that a store has written as text, or with gzip. */
import { gunzipSync } from 'node:zlib';

/** Joins the lines of hex or base64 as PEM and MIME break them, also inside a JSON string. */
const unwrapped = (text: string): string =>
  text.replace(/(?:\\r)?\\n/g, '\n').replace(/\r?\n(?<=(?<![\w+/-])[\w+/-]{60,76}\r?\n)/g, '');

/** What the runs of hex or base64 in the data stand for. @param least the shortest run, in characters */
export function decodedRuns(data: Buffer, least: number): Buffer[] {
  const text = data.toString('latin1');
  // `{40,}` would overflow the stack on a run of megabytes.
  const pattern = new RegExp(`[\\w+/-]{${least}}[\\w+/-]*`, 'g');
  const runs = new Set([text, unwrapped(text)].flatMap((one) => one.match(pattern) ?? []));
  return [...runs].map((run) => Buffer.from(run, /^[\da-f]+$/i.test(run) ? 'hex' : 'base64'));
}

/** Java writes bytes with a sign. */
const bytesOfList = (list: string): Buffer => Buffer.from((list.match(/-?\d+/g) ?? []).map(Number));

/** What the lists of at least 16 decimal bytes in the data stand for. */
export function decodedLists(data: Buffer): Buffer[] {
  return (data.toString('latin1').match(/-?\d[\d,\s-]{30}[\d,\s-]*/g) ?? []).map(bytesOfList);
}

const GZIP = Buffer.of(0x1f, 0x8b, 0x08);
/** So many gzip streams of one entry, snapshot or file are searched, each if it holds at most so many bytes. */
const [MOST_GZIP_STREAMS, MOST_INFLATED] = [16, 4 << 20];

/** What the first gzip streams in the data hold. */
function inflated(data: Buffer): Buffer[] {
  const streams: Buffer[] = [];
  let at = data.indexOf(GZIP);
  for (let tries = 0; at >= 0 && tries < MOST_GZIP_STREAMS; tries += 1) {
    try {
      streams.push(gunzipSync(data.subarray(at), { maxOutputLength: MOST_INFLATED }));
    } catch {
      // Noise has these three bytes by chance.
    }
    at = data.indexOf(GZIP, at + 1);
  }
  return streams;
}

/** A run of text has at least so many characters to stand for a long ciphertext. */
const LONG_RUN = 256;
const tableOf = (set: RegExp): Uint8Array =>
  Uint8Array.from({ length: 256 }, (_, code) => Number(set.test(String.fromCharCode(code))));
const [HEX, BASE64, LIST] = [tableOf(/[\da-fA-F]/), tableOf(/[\w+/-]/), tableOf(/[\d,\s-]/)];

/** The long runs of the characters of a table. Each covers a multiple of `LONG_RUN`. */
function longRunsIn(bytes: Buffer, table: Uint8Array): string[] {
  const runs: string[] = [];
  let end = 0;
  for (let at = 0; at < bytes.length; at += LONG_RUN) {
    if (at < end || table[bytes[at]!] === 0) continue;
    let start = at;
    while (start > 0 && table[bytes[start - 1]!] === 1) start -= 1;
    end = at;
    while (end < bytes.length && table[bytes[end]!] === 1) end += 1;
    if (end - start >= LONG_RUN) runs.push(bytes.toString('latin1', start, end));
  }
  return runs;
}

const isText = (byte = 0): boolean => byte >= 0x09 && byte < 0x7f;

/** The long stretches of text in binary data. Each covers a multiple of `LONG_RUN`, so most bytes are never read. */
function longTextsIn(data: Buffer): string[] {
  const texts: string[] = [];
  let end = 0;
  for (let at = 0; at < data.length; at += LONG_RUN) {
    if (at < end || !isText(data[at])) continue;
    let start = at;
    while (start > 0 && isText(data[start - 1])) start -= 1;
    end = at;
    while (end < data.length && isText(data[end])) end += 1;
    if (end - start >= LONG_RUN) texts.push(data.toString('latin1', start, end));
  }
  return texts;
}

/** What long runs of text and gzip stand for, two levels deep. A byte before a run may look like a part of it. */
export function decodedViews(data: Buffer, depth = 2): Buffer[] {
  if (depth === 0 || data.length < LONG_RUN) return [];
  const texts = longTextsIn(data).map((text) => Buffer.from(unwrapped(text), 'latin1'));
  const runsOf = (table: Uint8Array): string[] => texts.flatMap((text) => longRunsIn(text, table));
  const decoded = [
    ...runsOf(HEX).flatMap((run) => [0, 1].map((shift) => Buffer.from(run.slice(shift), 'hex'))),
    ...runsOf(BASE64).flatMap((run) => [0, 1, 2, 3].map((shift) => Buffer.from(run.slice(shift), 'base64'))),
    ...runsOf(LIST).map(bytesOfList), ...inflated(data),
  ];
  return decoded.flatMap((bytes) => [bytes, ...decodedViews(bytes, depth - 1)]);
}
