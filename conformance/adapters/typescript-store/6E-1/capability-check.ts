/**
 * The capability check. Design document: §2.1, §3.1 and, for the epochs, §3.3.
 *
 * A member that cannot decrypt would halt at the first entry after the cutover. So the leader asks
 * every member first. Learners count too, because they apply the same log.
 */
import type { CapabilityReport as Report, EnableCall } from '#kit/leader';
import { deriveNodeId } from 'cutcheck/base/ids';
import { MAX_EPOCH } from '../base/encryption.js';
import { StoreError } from '../base/errors.js';
import type { Node } from '../base/node.js';

const FAN_OUT_TIMEOUT_MS = 5000;

/** The RPC `GetCapability`: what this node says about itself. */
export function getCapability(node: Node): Report {
  return {
    encryptionCapable: node.encryption.hasKek,
    buildSha: 'example',
    sidecarPresent: node.encryption.hasSidecar,
    ...node.writer,
  };
}

/** Asks all members at once. Returns their reports, or throws for the first that is not ready. */
export async function checkCapabilities(node: Node, call: EnableCall): Promise<Report[]> {
  const { members } = node.configuration;
  if (members.length === 0) {
    throw new StoreError('members-unknown', 'the Raft configuration has no members yet');
  }

  const deadline = AbortSignal.any([call.signal, node.place.timeout(FAN_OUT_TIMEOUT_MS)]);
  const ask = async (member: string): Promise<Report | null> =>
    member === node.name ? getCapability(node) : call.askMember(member, deadline).catch(() => null);
  const reports = await Promise.all(members.map(ask));
  call.signal.throwIfAborted();

  return members.map((member, at) => checkReport(node, member, reports[at] ?? null));
}

function checkReport(node: Node, member: string, report: Report | null): Report {
  const fullNodeId = deriveNodeId(member);
  // An answer under another id comes from a different node at the member's address.
  if (report === null || report.fullNodeId !== fullNodeId) {
    throw new StoreError('member-unreachable', `${member} did not answer; retry when it is up`);
  }
  if (!report.encryptionCapable) {
    throw new StoreError('member-not-capable', `${member} cannot decrypt; start it with the KEK`);
  }

  // The epoch is part of every nonce. A member that is back at an old one would repeat nonces.
  const row = node.fsm.findRow(node.encryption.sidecar.active.raft, fullNodeId);
  const lowest = row?.fullNodeId === fullNodeId ? row.lastSeen : 0;
  if (report.localEpoch < lowest || report.localEpoch > MAX_EPOCH) {
    const range = `expected epoch ${lowest} to ${MAX_EPOCH}, got ${report.localEpoch}`;
    const cause = new StoreError('local-epoch-out-of-range', range);
    throw new StoreError('member-not-capable', `${member} has no usable epoch`, { cause });
  }
  return report;
}
