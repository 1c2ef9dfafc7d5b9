/**
 * The member's side of the capability check: what it reports when the leader asks.
 *
 * A member that says "yes" and cannot decrypt halts at the cutover, or loses writes (findings N5 and H15).
 *
 * Implements the report of 6E-1/capability-check (spec/6E-1/enable-raft-envelope.md), and repair/kept-yes.
 *
 * Sources: Design document §2.1. Repairs §2.1.
 */
import { NO_SIDECAR } from '../base/apply-bootstrap.js';
import { adminMessage, type AdminMessage } from './admin-messages.js';
import type { AdminNode } from './admin-node.js';

/**
 * The report of a node on itself. It is capable only if it has opened the KEK: a configured path is not enough (N5).
 *
 * @clause 6E-1/capability-check repair/bound-evidence
 * @throws Refusal of the sidecar
 */
export function capabilityOf(node: AdminNode): AdminMessage<'CapabilityReport'> {
  const sidecar = node.sidecar.read();
  const raftKey = sidecar?.active.raft ?? 0;
  return adminMessage('CapabilityReport', {
    encryptionCapable: node.kekOpened, buildSha: node.buildSha, sidecarPresent: sidecar !== null,
    fullNodeId: node.fullNodeId, localEpoch: node.epochAhead,
    // Repair of H15: the evidence behind the "yes", which the leader judges.
    protocolVersion: 1, kekOpened: node.kekOpened, raftDekLoaded: raftKey !== 0 && node.isLoaded(raftKey),
    groupCount: node.configuration?.groups ?? 1, appliedIndex: node.applied,
    kekCheck: node.kekCheck ?? new Uint8Array(),
  });
}

/**
 * Before a node answers "yes", it writes a sidecar if it has none. With one, a later start without the KEK is refused
 * (6E-3/flag-and-sidecar), so the "yes" stays true. As published, it writes none.
 *
 * @main repair/kept-yes
 * @throws Refusal of the sidecar: then the node does not answer
 */
export function keepYes(design: KeptYes, { kekOpened, sidecar }: AdminNode): void {
  if (kekOpened && design.keepsYes() && sidecar.read() === null) sidecar.write(NO_SIDECAR);
}

/** What a "yes" needs of the design. */
export interface KeptYes {
  /** If a node has no sidecar, does it write one before it answers "yes"? */
  readonly keepsYes: () => boolean;
}
