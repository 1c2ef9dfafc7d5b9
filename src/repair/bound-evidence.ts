/**
 * Evidence and identity: what the "yes" of a member must contain, for how long it counts, and which node an entry registers.
 *
 * Implements repair/bound-evidence and repair/derived-identity (spec/repair/bound-evidence.md).
 *
 * Sources: Not in the design document. Repairs §2.1.
 */
import type { AdminMessage } from '../6E-1/admin-messages.js';
import type { AdminNode, Configuration } from '../6E-1/admin-node.js';
import type { Needed } from '../6E-1/capability-fan-out.js';
import { findRow } from '../base/apply-registration.js';
import { refuse } from '../base/errors.js';
import type { WriterRow } from '../base/fsm-entries.js';
import { narrowNodeId, type KeyId } from '../base/ids.js';

/** The version of the cutover protocol. A member that does not report one counts as version 0. */
const PROTOCOL = 1;
const U16_MAX = 0xffff;

/**
 * A "yes" must report the version, an open KEK and a single group. If the entry needs them, it must also report a loaded raft key, and that the
 * member has applied every key change.
 *
 * @clause repair/bound-evidence
 */
export const isCapable = (report: AdminMessage<'CapabilityReport'>, { raftKey, through }: Needed): boolean =>
  report.encryptionCapable && report.protocolVersion >= PROTOCOL && report.kekOpened && report.groupCount === 1
  && (report.raftDekLoaded || !raftKey) && report.appliedIndex >= through;

/**
 * The answers count only while the members are those that the leader asked, and no change of members is pending.
 *
 * @clause repair/bound-evidence
 */
export const evidenceHolds = (asked: Configuration, now: Configuration | null): boolean => now !== null && now.index === asked.index && !now.pending;

/**
 * Checks that every member could register after the cutover. Its registry row must be free of other nodes, and no other member may need the same row.
 *
 * @clause repair/derived-identity
 * @throws Refusal `node-id16-taken`
 */
export function checkMembers(node: AdminNode, { members }: Configuration): void {
  const raftKey = node.sidecar.read()?.active.raft ?? 0 as KeyId;
  const taken = new Map(members.map(({ fullNodeId }) => [narrowNodeId(fullNodeId), fullNodeId]));
  for (const { raftId, fullNodeId } of members) {
    const { row } = findRow(node.rows, { dekId: raftKey, fullNodeId });
    const holder = row !== null && row.fullNodeId !== fullNodeId ? row.fullNodeId : taken.get(narrowNodeId(fullNodeId));
    if (holder !== fullNodeId) {
      refuse('node-id16-taken', { clause: 'repair/derived-identity', field: `member ${raftId}`, expected: 'low 16 bits of its own', got: `those of ${holder ?? 0n}` });
    }
  }
}

/**
 * Checks the writer that a request registers. Its key must exist, its epoch must not be the last one, and it must not take the registry row
 * of a member.
 *
 * @clause repair/derived-identity repair/refuse-before-append
 * @throws Refusal `key-not-in-sidecar`, `local-epoch-exhausted`, `node-id16-taken`
 */
export function checkNewWriter({ members }: Pick<Configuration, 'members'>, { dekId, fullNodeId, localEpoch }: WriterRow, known: boolean): void {
  const clause = 'repair/refuse-before-append';
  if (!known) refuse('key-not-in-sidecar', { clause, field: 'dek_id', expected: 'a key that there is', got: `${dekId}` });
  if (localEpoch === U16_MAX) refuse('local-epoch-exhausted', { clause, field: `epoch of writer ${fullNodeId}`, expected: `below ${U16_MAX}`, got: `${localEpoch}` });
  const member = members.find((other) => narrowNodeId(other.fullNodeId) === narrowNodeId(fullNodeId));
  if (member !== undefined && member.fullNodeId !== fullNodeId) {
    refuse('node-id16-taken', { clause: 'repair/derived-identity', field: `writer ${fullNodeId}`, expected: 'low 16 bits of no member', got: `those of ${member.raftId}` });
  }
}
