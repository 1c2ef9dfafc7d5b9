/**
 * Pre-registration: before a member is added, the leader writes its registry rows.
 *
 * Implements base/pre-registration (spec/base/writer-registry.md). This generator yields one registration at a time. The leader
 * proposes it, and then asks for the next one.
 */
import type { RegistryRows, SidecarAtPath } from './applier.js';
import { findRow } from './apply-registration.js';
import { refuse } from './errors.js';
import type { WriterRow } from './fsm-entries.js';
import type { FullNodeId, KeyId, LocalEpoch } from './ids.js';

/** The parts of the leader that this needs. */
export interface MembershipParts {
  /** The active storage key of the node's view; null when there is none. */
  readonly storageKey: KeyId | null;
  /** Null if the node has no path for a sidecar. */
  readonly sidecar: Pick<SidecarAtPath, 'read'> | null;
  readonly rows: Pick<RegistryRows, 'get'>;
}

/**
 * The registrations that have to be committed before the member is added.
 *
 * @clause base/pre-registration
 * @throws Refusal `node-id16-taken`, `registry-value-malformed`, `store-failure`, or of the sidecar: the member is not added
 */
export function* preRegistrations({ storageKey, sidecar, rows }: MembershipParts, member: FullNodeId): Generator<WriterRow, void> {
  // 1. Without an active storage key, there is nothing to register.
  if (storageKey === null) return;
  // 2. The row of the active storage key.
  yield* missingRow(rows, storageKey, member);
  // 3. The active raft key in the sidecar.
  const raftKey = sidecar?.read()?.active.raft ?? 0;
  if (raftKey === 0) return;
  // 4. The row of the active raft key.
  yield* missingRow(rows, raftKey, member);
}

/** The registration for a missing row. If the member has a row, it stays, with any epoch. */
function* missingRow(rows: Pick<RegistryRows, 'get'>, dekId: KeyId, fullNodeId: FullNodeId): Generator<WriterRow, void> {
  const { row } = findRow(rows, { dekId, fullNodeId });
  if (row === null) yield { dekId, fullNodeId, localEpoch: 0 as LocalEpoch };
  else if (row.fullNodeId !== fullNodeId) {
    refuse('node-id16-taken',
      { clause: 'base/pre-registration', field: 'full_node_id', expected: `${row.fullNodeId}, the owner of the registry row`, got: `${fullNodeId}` });
  }
}
