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

/** Every long run covers eight bytes in a row at some multiple of half its length. */
function mayHaveLongRun(data: Buffer): boolean {
  for (let at = 0; at < data.length; at += LONG_RUN / 2) {
    let length = 0;
    while (length < 8 && isText(data[at + length])) length += 1;
    if (length === 8) return true;
  }
  return false;
}

/** What long runs of text in the data stand for, two levels deep. A byte before a run may look like a part of it. */
export function decodedViews(data: Buffer, depth = 2): Buffer[] {
  if (depth === 0 || data.length < LONG_RUN || !mayHaveLongRun(data)) return [];
  const text = data.toString('latin1');
  const runsOf = (pattern: RegExp): string[] => text.match(pattern) ?? [];
  const decoded = [
    ...runsOf(HEX).flatMap((run) => [0, 1].map((shift) => Buffer.from(run.slice(shift), 'hex'))),
    ...runsOf(BASE64).flatMap((run) => [0, 1, 2, 3].map((shift) => Buffer.from(run.slice(shift), 'base64'))),
    ...runsOf(LIST).map((run) => Buffer.from(run.split(/\D+/).map(Number))),
  ];
  return decoded.flatMap((bytes) => [bytes, ...decodedViews(bytes, depth - 1)]);
}
