/**
 * The admin call that starts Phase 2, the encrypted log. Design document: §2.1 and §3.1.
 *
 * A cutover cannot be undone, so every check comes before the first effect.
 */
import type {
  AdminService, CapabilityReport, Configuration, CutoverCall, CutoverResult,
  EnableCall, EnableRequest, EnableResponse, ErrorCode,
} from '#kit/leader';
import { fullNodeId, localEpoch } from 'cutcheck/base/ids';
import { MAX_EPOCH } from '../base/encryption.js';
import { grpcCodeOf, StoreError } from '../base/errors.js';
import type { Node, Writer } from '../base/node.js';
import { checkCapabilities, getCapability } from './capability-check.js';
import { cutoverEntry } from './cutover-entry.js';

/** Gets a cutover entry committed and applied, and returns the cutover index. */
export type ProposeCutover = (entry: Uint8Array, call: CutoverCall) => Promise<bigint>;

export class EncryptionAdmin implements AdminService {
  constructor(private readonly node: Node, private readonly proposeCutover: ProposeCutover) {}

  async enableRaftEnvelope(request: EnableRequest, call: EnableCall): Promise<EnableResponse> {
    this.node.engine.checkLeads();
    const proposer = readProposer(request);
    const capabilitySummary = this.needsCutover() ? await checkCapabilities(this.node, call) : [];
    return { ...await this.cutover(call, proposer), capabilitySummary };
  }

  /** The part of the call after the capability check. The suite also calls it directly. */
  async cutover(call: CutoverCall, proposer = this.node.writer): Promise<CutoverResult> {
    // An operator whose call timed out will repeat it, so a repeat must propose nothing.
    if (!this.needsCutover()) {
      return { index: this.node.encryption.raftEnvelopeCutoverIndex, wasAlreadyActive: true };
    }
    const index = await this.proposeCutover(cutoverEntry(this.node, proposer), call);
    return { index, wasAlreadyActive: false };
  }

  /** False if the cutover is already recorded. Throws if this node cannot make it. */
  private needsCutover(): boolean {
    const { engine, encryption, configuration } = this.node;
    engine.checkLeads();
    // ErrEncryptionNotBootstrapped: nobody could encrypt or decrypt after this cutover.
    if (encryption.sidecar.active.raft === 0) {
      throw new StoreError('not-bootstrapped', 'the sidecar has no raft key; bootstrap first');
    }
    if (encryption.raftEnvelopeCutoverIndex !== 0n) return false;
    // A sidecar holds one index, and an index has a meaning in only one log.
    if (configuration.groups !== 1) {
      throw new StoreError('more-than-one-group', 'give each Raft group its own sidecar');
    }
    return true;
  }

  getCapability(): CapabilityReport {
    return getCapability(this.node);
  }

  setMembers({ members, groups }: Configuration): void {
    this.node.configuration = { members: members.map((member) => member.node), groups };
  }

  codeOf(error: unknown): ErrorCode {
    return grpcCodeOf(error);
  }
}

function readProposer({ proposerNodeId, proposerLocalEpoch }: EnableRequest): Writer {
  if (proposerNodeId === 0n) {
    throw new StoreError('proposer-absent', 'proposer_node_id: expected a node id, got 0');
  }
  // The request has 32 bits for the epoch, and a nonce has only 16.
  if (proposerLocalEpoch > MAX_EPOCH) {
    const range = `expected 0 to ${MAX_EPOCH}, got ${proposerLocalEpoch}`;
    throw new StoreError('local-epoch-out-of-range', `proposer_local_epoch: ${range}`);
  }
  return { fullNodeId: fullNodeId(proposerNodeId), localEpoch: localEpoch(proposerLocalEpoch) };
}
