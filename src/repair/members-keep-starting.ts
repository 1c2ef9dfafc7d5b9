/**
 * Members keep starting: a leader refuses an admin call after which a healthy member would refuse to start.
 *
 * Implements repair/members-keep-starting (spec/repair/bound-evidence.md). A number in a comment is that of the step.
 *
 * Sources: Not in the design document. Repairs §3.3.
 */
import type { AdminNode, Member } from '../6E-1/admin-node.js';
import { NO_SIDECAR } from '../base/apply-bootstrap.js';
import { findRow } from '../base/apply-registration.js';
import { refuse } from '../base/errors.js';
import type { WriterRow } from '../base/fsm-entries.js';
import { narrowNodeId, type KeyId } from '../base/ids.js';
import { sidecarKeyId } from '../base/sidecar.js';

const clause = 'repair/members-keep-starting';
/** The epochs from here on are reserved for a node's own starts. */
const FIRST_RESERVED_EPOCH = 0xffff - 1000;

/**
 * 1. A joining node must not share its 16-bit id with another member, or with the owner of a row of an inactive key.
 * The other two checks are `checkRotatedKey` and `checkRequestedEpoch`.
 *
 * @main repair/members-keep-starting
 * @throws Refusal `node-id16-taken`
 */
export function checkJoiningId(node: AdminNode, joining: Member): void {
  const { configuration } = node;
  const holder = configuration?.members.find(({ fullNodeId }) =>
    fullNodeId !== joining.fullNodeId && narrowNodeId(fullNodeId) === narrowNodeId(joining.fullNodeId));
  if (holder === undefined) return checkInactiveRows(node, joining);
  refuse('node-id16-taken', {
    clause, field: `member ${joining.raftId}`, expected: 'a 16-bit id of its own', got: `that of ${holder.raftId}`,
    remedy: 'Let the new node join under another raft id',
  });
}

/** A node that replays the log can restart under any earlier key. The pre-registration checks the active keys. */
function checkInactiveRows({ configuration, sidecar, rows }: AdminNode, { raftId, fullNodeId }: Member): void {
  if (configuration?.members.some((member) => member.raftId === raftId)) return;
  const { keys, active } = sidecar.read() ?? NO_SIDECAR;
  for (const name of keys?.keys() ?? []) {
    const dekId = sidecarKeyId(name);
    if (dekId === active.storage || dekId === active.raft) continue;
    const owner = findRow(rows, { dekId, fullNodeId }).row?.fullNodeId ?? fullNodeId;
    if (owner === fullNodeId) continue;
    refuse('node-id16-taken', {
      clause, field: `registry row of ${raftId} for key ${dekId}`, expected: 'none, or its own',
      got: `that of node ${owner}`, remedy: 'Let the new node join under another raft id',
    });
  }
}

/**
 * 2. Every member must be able to register under the key that a rotation makes active.
 *
 * @clause repair/members-keep-starting
 * @throws Refusal `node-id16-taken`
 */
export function checkRotatedKey({ configuration, rows }: AdminNode, dekId: KeyId): void {
  for (const { raftId, fullNodeId } of configuration?.members ?? []) {
    const { row } = findRow(rows, { dekId, fullNodeId });
    if (row === null || row.fullNodeId === fullNodeId) continue;
    refuse('node-id16-taken', {
      clause, field: `registry row of ${raftId} under key ${dekId}`, expected: 'its own, or none',
      got: `that of ${row.fullNodeId}`, remedy: 'Rotate to a key id that was never used',
    });
  }
}

/**
 * 3. A request must leave its writer epochs for more than 1,000 starts.
 *
 * @clause repair/members-keep-starting
 * @throws Refusal `local-epoch-exhausted`
 */
export function checkRequestedEpoch({ rows }: AdminNode, writer: WriterRow): void {
  if (writer.localEpoch < FIRST_RESERVED_EPOCH) return;
  const { row } = findRow(rows, writer);
  if (row !== null && row.lastSeen >= writer.localEpoch) return;
  refuse('local-epoch-exhausted', {
    clause, field: `epoch of writer ${writer.fullNodeId}`, expected: `below ${FIRST_RESERVED_EPOCH}`,
    got: `${writer.localEpoch}`, remedy: 'Name a lower epoch: each start of that node needs a higher one',
  });
}
