/** How most stories begin: a group runs, its first node leads, and the log has the first keys. */
import type { NodeName, Payload } from './payloads.js';

/** The names of the first keys in a log. */
export const FIRST_KEYS = ['storage-1', 'raft-1'] as const;

/** The bootstrap of these keys, with a row for each node under each. */
export const bootstrapOf = (nodes: readonly NodeName[]): Payload => ({
  bootstrap: { storage: 'storage-1', raft: 'raft-1', writers: nodes.flatMap((node) => FIRST_KEYS.map((key) => ({ key, node, epoch: 0 }))) },
});
