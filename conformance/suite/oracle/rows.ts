/** Reads the rows of the writer registry that a payload carries. They are the last bytes of each such payload. */
import type { Row } from './entries.js';
import { keyChange, ROW } from './read.js';

const REGISTRATION = /^0301[0-9a-f]{28}$/;

/** @param plain a payload as hex. Whether a replica accepts the rows is for the caller to say */
export function rowsIn(plain: string): Row[] {
  const payload = Buffer.from(plain, 'hex');
  const change = keyChange(payload);
  if (change === null && !REGISTRATION.test(plain)) return [];
  const count = change?.does === 'bootstrap' ? writersOfBootstrap(payload) : 1;
  return Array.from({ length: count }, (_, at) => {
    const row = payload.subarray(payload.length - (count - at) * ROW);
    return { keyId: row.readUInt32BE(0), node: row.readBigUInt64BE(4), epoch: row.readUInt16BE(12) };
  });
}

/** The number follows the tag, the version and two keys, each with its id and its length. */
function writersOfBootstrap(payload: Buffer): number {
  const afterKey = (start: number): number => start + 8 + payload.readUInt32BE(start + 4);
  return payload.readUInt32BE(afterKey(afterKey(2)));
}
