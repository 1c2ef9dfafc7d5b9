/**
 * Opens a single node on the real file system, clock and random source. It always runs the repaired design, with fsync.
 */
import type { Kek } from '../base/kek.js';
import { designOf } from '../node/design.js';
import { systemClock } from '../ports/clock.js';
import { posixFiles } from '../ports/files-posix.js';
import { systemRandom } from '../ports/random.js';
import { openLevelStore } from '../ports/store-level.js';
import { SoloNode } from './solo.js';

/** Where a node keeps its data, and who it is. */
export interface NodeOptions {
  /** The data directory. It is created if it is missing. */
  readonly directory: string;
  /** Default: `n1`. */
  readonly raftId?: string;
  /** The key-encryption key. Without one, the node cannot encrypt. */
  readonly kek?: Kek;
}

/**
 * Opens a Raft group of one voter. It runs the start-up guards, applies its log, and leads. It fsyncs each write
 * before it acknowledges it.
 *
 * @clause base/leader-role 6E-3/start-up-order
 * @throws Refusal of a start-up guard
 * @example
 * ```ts
 * import assert from 'node:assert/strict';
 * import { randomBytes } from 'node:crypto';
 * import { deriveNodeId, Kek, nodeAead, openNode } from 'cutcheck/reference';
 *
 * const kek = new Kek(nodeAead, 'example', randomBytes(32));
 * const node = await openNode({ directory: 'data', kek });
 * const [self, signal] = [deriveNodeId('n1'), AbortSignal.timeout(60_000)];
 * await node.admin('BootstrapEncryption', {
 *   storageDekId: 1, wrappedStorageDek: kek.wrap(randomBytes(32), randomBytes),
 *   raftDekId: 2, wrappedRaftDek: kek.wrap(randomBytes(32), randomBytes),
 *   writerBatch: [{ fullNodeId: self, localEpoch: 0 }],
 * }, signal);
 * const cutover = await node.admin('EnableRaftEnvelope', { proposerNodeId: self, proposerLocalEpoch: 0 }, signal);
 * assert.equal(cutover.code, 'OK');
 *
 * await node.put({ key: Buffer.from('k'), value: Buffer.from('encrypted in the log') });
 * assert.equal(Buffer.from(node.get(Buffer.from('k')) ?? []).toString(), 'encrypted in the log');
 * await node.close();
 * ```
 */
export async function openNode({ directory, raftId = 'n1', kek }: NodeOptions): Promise<SoloNode> {
  const ports = { files: posixFiles, openStore: openLevelStore, clock: systemClock, random: systemRandom, sync: true };
  return await SoloNode.open(designOf(), ports, { directory, raftId, kek: kek ?? null });
}
