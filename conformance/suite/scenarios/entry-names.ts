/** Names a log entry for a reader: "entry 3, the cutover entry". */
import { keyChange } from '../oracle/read.js';
import type { Standing } from './standing.js';

export function entryKind({ entry, form, type, plain }: Standing): string {
  if (form === 'cutover') return 'the cutover entry';
  if (form === 'empty') return 'a no-op';
  if (type === 'conf-change') return 'a membership change';
  // The recordings in report.html have no payloads.
  const change = typeof plain === 'string' ? keyChange(Buffer.from(plain, 'hex')) : null;
  const noun = change?.does === 'bootstrap' || change?.does === 'rotation' ? change.does : 'entry';
  if (form === 'sealed') return `the wrapped ${noun} "${entry}"`;
  return form === 'plain' ? `the plaintext ${noun} "${entry}"` : `the ${noun} "${entry}"`;
}

export function entryName(index: bigint, log: Iterable<Standing> | null): string {
  const entry = [...log ?? []].find((one) => one.index === index);
  return entry === undefined ? `entry ${index}` : `entry ${index}, ${entryKind(entry)}`;
}
