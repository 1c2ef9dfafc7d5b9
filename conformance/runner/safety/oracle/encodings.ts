/** Bytes that a store has written as text. */

/** What the runs of hex or base64 in the data stand for. @param least the shortest run, in characters */
export function decodedRuns(data: Buffer, least: number): Buffer[] {
  // `{40,}` would overflow the stack on a run of megabytes.
  const runs = data.toString('latin1').match(new RegExp(`[\\w+/-]{${least}}[\\w+/-]*`, 'g')) ?? [];
  return runs.map((run) => Buffer.from(run, /^[\da-f]+$/i.test(run) ? 'hex' : 'base64'));
}

/** What the lists of at least 16 decimal bytes in the data stand for. */
export function decodedLists(data: Buffer): Buffer[] {
  const lists = data.toString('latin1').match(/\d[\d,\s]{30}[\d,\s]*/g) ?? [];
  return lists.map((list) => Buffer.from(list.split(/\D+/).map(Number)));
}

/** A run of text has at least so many characters to stand for a long ciphertext. */
const LONG_RUN = 256;
// `{256,}` would overflow the stack on a run of megabytes.
const [HEX, BASE64, LIST] = ['[\\da-fA-F]', '[\\w+/-]', '[\\d,\\s]']
  .map((set) => new RegExp(`(?<!${set})${set}{${LONG_RUN}}${set}*`, 'g')) as [RegExp, RegExp, RegExp];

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

/** What long runs of text in the data stand for, two levels deep. A byte before a run may look like a part of it. */
export function decodedViews(data: Buffer, depth = 2): Buffer[] {
  if (depth === 0 || data.length < LONG_RUN) return [];
  const texts = longTextsIn(data);
  const runsOf = (pattern: RegExp): string[] => texts.flatMap((text) => text.match(pattern) ?? []);
  const decoded = [
    ...runsOf(HEX).flatMap((run) => [0, 1].map((shift) => Buffer.from(run.slice(shift), 'hex'))),
    ...runsOf(BASE64).flatMap((run) => [0, 1, 2, 3].map((shift) => Buffer.from(run.slice(shift), 'base64'))),
    ...runsOf(LIST).map((run) => Buffer.from(run.split(/\D+/).map(Number))),
  ];
  return decoded.flatMap((bytes) => [bytes, ...decodedViews(bytes, depth - 1)]);
}
