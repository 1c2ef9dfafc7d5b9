/**
 * The cutover entry, and how a replica records it. Design document: §3.1, §4 and §5.
 *
 * The index of this one entry divides the log: plaintext up to it, ciphertext after it. Every
 * replica applies the same entry, so all of them record the same index without talking.
 */
import { checkProposerKey, checkPurpose, checkWrapsNothing } from 'cutcheck/base/applier';
import { PURPOSE, SUB_TAG, type Rotation } from 'cutcheck/base/fsm-entries';
import type { RaftIndex } from 'cutcheck/base/ids';
import type { Proposal } from '../base/engine.js';
import { StoreError } from '../base/errors.js';
import { rotationPayload } from '../base/formats.js';
import type { Node, Writer } from '../base/node.js';

/** The entry names the active raft key, and registers its proposer as a writer under that key. */
export function cutoverEntry(node: Node, proposer: Writer): Uint8Array {
  const dekId = node.encryption.sidecar.active.raft;
  return rotationPayload({
    subTag: SUB_TAG.enableRaftEnvelope,
    purpose: PURPOSE.raft,
    dekId,
    wrapped: new Uint8Array(),
    proposer: { ...proposer, dekId },
  });
}

/** Records `index` as the cutover index in the sidecar. An error halts the replica. */
export function applyCutoverEntry(node: Node, entry: Rotation, index: RaftIndex): void {
  const { encryption, fsm } = node;
  if (!encryption.hasKek) {
    throw new StoreError('kek-not-configured', `cutover entry ${index} needs a KEK`);
  }
  checkPurpose(entry, PURPOSE.raft, '6E-1/cutover-recorded');
  checkWrapsNothing(entry, '6E-1/cutover-recorded');
  checkProposerKey(entry, '6E-1/cutover-recorded');
  if (!encryption.hasSidecar) {
    throw new StoreError('apply-refused', `cutover entry ${index} comes before any bootstrap`);
  }

  // The first cutover wins: a later index would turn the ciphertext below it into "plaintext".
  const isFirst = encryption.raftEnvelopeCutoverIndex === 0n;
  // A rotation can commit between the call and its entry. The operator then calls again.
  const namesActiveKey = entry.dekId === encryption.sidecar.active.raft;
  // The sidecar is written before the state, so a crash between the two replays this entry.
  const isReplay = encryption.raftEnvelopeCutoverIndex === index;

  if ((isFirst && namesActiveKey) || isReplay) {
    fsm.register(entry.proposer);
    encryption.updateSidecar(index, { raftEnvelopeCutover: index });
  } else {
    encryption.updateSidecar(index, {});
  }
}

/**
 * Waits until this leader has applied its cutover entry, and returns the cutover index.
 * It takes no signal: an entry in the log can commit whether or not its caller still waits.
 */
export async function awaitCutover(node: Node, proposal: Proposal): Promise<RaftIndex> {
  await proposal.applied();
  const index = node.encryption.raftEnvelopeCutoverIndex;
  if (index === 0n) {
    throw new StoreError('cutover-key-stale', 'the raft key was rotated meanwhile; call again');
  }
  return index;
}
