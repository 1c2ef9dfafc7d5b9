/** The memory that is available for exported files. */
import { getHeapStatistics } from 'node:v8';

/** Returns the heap size for long-lived data. V8's own limit is higher, since it includes the young generation. */
export function heapBytes(): number {
  const options = `${process.env['NODE_OPTIONS'] ?? ''} ${process.execArgv.join(' ')}`;
  const given = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Math.min(getHeapStatistics().heap_size_limit, (Number(given) || Infinity) * 2 ** 20);
}

export const MORE_MEMORY = 'For more, give Node more memory: NODE_OPTIONS=--max-old-space-size=8192';
