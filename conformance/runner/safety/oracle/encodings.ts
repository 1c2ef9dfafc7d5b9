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
