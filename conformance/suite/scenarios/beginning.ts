/** The bootstrap entry with which most generated scenarios begin. */
import type { NodeName, Payload } from './payloads.js';

/** The names of the first two data keys. */
export const FIRST_KEYS = ['storage-1', 'raft-1'] as const;

/** Returns a bootstrap of these keys that registers each node under both. */
export const bootstrapOf = (nodes: readonly NodeName[]): Payload => ({
  bootstrap: { storage: 'storage-1', raft: 'raft-1', writers: nodes.flatMap((node) => FIRST_KEYS.map((key) => ({ key, node, epoch: 0 }))) },
});
