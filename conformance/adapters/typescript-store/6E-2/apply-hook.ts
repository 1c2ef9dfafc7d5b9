/**
 * The apply hook: decrypts a committed entry on its way to the state machine.
 * Design document: §2.3, §2.4 and §5.
 *
 * Nothing in an entry says whether it is encrypted. Its index alone decides.
 */
import type { Entry } from '#kit/replica';
import { StoreError } from '../base/errors.js';
import { decodeProposalEnvelope } from '../base/formats.js';
import type { Node } from '../base/node.js';
import type { Apply, Response } from '../base/state-machine.js';

/** Returns the state machine's response. If it throws, the replica halts before this entry. */
export function applyNormalEntry(node: Node, entry: Entry, apply: Apply): Response {
  // Decoding comes first, because only the payload is encrypted. The proposal id around it stays
  // plaintext: resolveProposal finds the waiting caller by that id, or the write times out.
  const proposal = decodeProposalEnvelope(entry.data);
  if (proposal === null) return undefined;

  if (!isAfterCutover(node, entry.index)) return apply(proposal.payload);
  return apply(unwrap(node, entry.index, proposal.payload));
}

function isAfterCutover(node: Node, index: bigint): boolean {
  const cutover = node.encryption.raftEnvelopeCutoverIndex;
  // The sidecar writes "no cutover" as 0, and every index is greater than that.
  if (cutover === 0n) return false;
  // Strictly greater: the cutover entry itself is plaintext, since it is what tells a replica to
  // decrypt. `>=` works until a restart replays that entry with its index already recorded.
  return index > cutover;
}

function unwrap(node: Node, index: bigint, envelope: Uint8Array): Uint8Array {
  try {
    return node.encryption.unwrap(envelope);
  } catch (cause) {
    // ErrRaftUnwrapFailed. Other replicas may have applied this entry, so skipping it would
    // diverge silently. A halt leaves the applied index alone, and the next start tries again.
    throw new StoreError('raft-unwrap-failed', `entry ${index} does not decrypt`, { cause });
  }
}
