/** The key-value service over a node: put and get, with what they refuse. */
import { status } from '@grpc/grpc-js';
import type { GroupNode } from '../group/group-node.js';
import { SnapshotUnderWay } from '../group/group-snapshots.js';
import { withCallErrors } from './failures.js';
import { CallError, outcome, type Handlers } from './server.js';
import type { KeyValueCalls } from './services.js';
import type { Whereabouts } from './standing.js';

const LONGEST_KEY = 1024;

/** @param damagedCopies lists the files that a compaction leaves alone */
export const keyValueHandlers = (
  node: GroupNode, members: Whereabouts, damagedCopies: () => string[],
): Handlers<KeyValueCalls> => ({
  Put: (request, gone) => withCallErrors(node, members, async () =>
    ({ response: { appliedIndex: await node.put({ ...request, key: checkedKey(request.key) }, gone) }, trailers: outcome('applied') })),

  Get: ({ key }, gone) => withCallErrors(node, members, async () => {
    const value = await node.read(checkedKey(key), gone);
    return { response: { found: value !== null, value: value ?? new Uint8Array() } };
  }),

  Compact: () => withCallErrors(node, members, async () => {
    await node.compact().catch((error: unknown) => {
      throw error instanceof SnapshotUnderWay ? new CallError(status.FAILED_PRECONDITION, error.message, outcome('not-appended')) : error;
    });
    return { response: { damagedCopies: damagedCopies() } };
  }),
});

function checkedKey(key: Uint8Array): Uint8Array {
  if (key.length === 0 || key.length > LONGEST_KEY) throw new CallError(status.INVALID_ARGUMENT, `key: expected 1 to ${LONGEST_KEY} bytes, got ${key.length}`, outcome('not-appended'));
  return key;
}
