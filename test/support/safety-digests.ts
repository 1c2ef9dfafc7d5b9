/** Digests of what each case asks of a store, to compare two versions of the suite. */
import { createHash, type Hash } from 'node:crypto';
import type { NodeAdapter, Progress } from '../../conformance/index.js';

export function withDigests(adapter: NodeAdapter) {
  const hashes = new Map<string, Hash>();
  let current: Hash | undefined;
  /** Entries have random nonces, so only numbers and texts count. */
  const note = (...parts: unknown[]) => current?.update(`${parts.filter((part) => typeof part !== 'object')};`);
  return {
    adapter: {
      ...adapter,
      async open(context) {
        note(context.id, 'open');
        const methods = Object.entries(await adapter.open(context)).map(([name, member]) => [
          name, typeof member !== 'function' ? member : (...values: unknown[]) => {
            note(context.id, name, ...values);
            return member(...values);
          },
        ]);
        return Object.fromEntries(methods);
      },
    } satisfies NodeAdapter,
    onProgress({ current: id }: Progress) {
      current = createHash('sha256');
      hashes.set(id, current);
    },
    digests: () => Object.fromEntries([...hashes].filter(([id]) => id !== '')
      .map(([id, hash]) => [id, hash.digest('hex').slice(0, 8)])),
  };
}
