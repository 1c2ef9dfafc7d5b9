/** The capability `admin.enable`: turns a call of the store's `AdminService` into what it needs next. */
import { Barrier } from './barrier.ts';
import { Invocation } from './invocation.ts';
import { Forward, type AdminService, type CapabilityReport, type EnableResponse } from './leader.ts';
import type { RaftCore } from './raft-core.ts';
import { Unsupported, type Members } from './serve.ts';

export function adminOf({ store }: RaftCore): AdminService {
  if (store.admin === undefined) throw new Unsupported('admin.enable: the store has no "admin"');
  return store.admin;
}

/** One call of `EnableRaftEnvelope`. */
export class EnableRpc {
  readonly barrier: Barrier<EnableResponse>;
  readonly #core: RaftCore;
  /** The members that the store has asked and that have not answered. */
  readonly #probes = new Map<string, (report: CapabilityReport | null) => void>();

  constructor(name: string, core: RaftCore) {
    this.barrier = new Barrier(name, core);
    this.#core = core;
  }

  start(fields: Members, forwarded: boolean): Promise<void> {
    const admin = adminOf(this.#core);
    const request = {
      proposerNodeId: u64(fields['proposer_node_id']),
      proposerLocalEpoch: Number(fields['proposer_local_epoch'] ?? 0),
    };
    const askMember = this.#askMember.bind(this);
    return this.barrier.start((call) => admin.enableRaftEnvelope(request, { ...call, forwarded, askMember }));
  }

  answerProbe(member: string, report: Members | null): void {
    this.#probes.get(member)?.(report === null ? null : readReport(report));
    this.#probes.delete(member);
  }

  async next(): Promise<object> {
    await this.barrier.waitForStep(() => this.#probes.size > 0);
    const { invocation, isAbandoned, hasBegun, name } = this.barrier;
    const { result } = invocation;
    if (isAbandoned) return { is: 'answer', code: 'UNKNOWN', outcome: 'unknown' };
    if (result !== null && 'value' in result) return enableAnswer(result.value);
    if (result !== null) return errorAnswer(this.#core, invocation, result.error);
    if (hasBegun) return { is: 'waits', for: 'barrier', cutover: name };
    return this.#probes.size > 0 ? { is: 'probes', members: [...this.#probes.keys()] } : { is: 'waits', for: 'turn' };
  }

  async #askMember(member: string, signal: AbortSignal): Promise<CapabilityReport | null> {
    signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      this.#probes.set(member, resolve);
      signal.addEventListener('abort', () => {
        this.#probes.delete(member);
        reject(signal.reason);
      });
    });
  }
}

/** Answers `GetCapability`, which waits for nothing. */
export async function getCapability(core: RaftCore): Promise<object> {
  const admin = adminOf(core);
  try {
    return { is: 'answer', code: 'OK', outcome: 'not-appended', response: writeReport(await admin.getCapability()) };
  } catch (error) {
    return errorAnswer(core, new Invocation(), error);
  }
}

function enableAnswer({ index, wasAlreadyActive, capabilitySummary, registered }: EnableResponse): object {
  const response = {
    applied_index: index,
    was_already_active: wasAlreadyActive,
    capability_summary: capabilitySummary.map(writeSummary),
  };
  const proposer = registered && { full_node_id: registered.fullNodeId, local_epoch: registered.localEpoch };
  return { is: 'answer', code: 'OK', outcome: 'applied', response, proposer };
}

function errorAnswer(core: RaftCore, invocation: Invocation<unknown>, error: unknown): object {
  if (error instanceof Forward) return { is: 'forward', to: error.leader };
  const { is: outcome, ...reasons } = invocation.failure(error, core.reasons);
  return { is: 'answer', code: adminOf(core).codeOf(error), outcome, ...reasons };
}

/** As in proto3, a missing field is 0, false or empty. */
const u64 = (field: unknown): bigint => BigInt(String(field ?? 0));

const readReport = (fields: Members): CapabilityReport => ({
  encryptionCapable: fields['encryption_capable'] === true,
  buildSha: String(fields['build_sha'] ?? ''),
  sidecarPresent: fields['sidecar_present'] === true,
  fullNodeId: u64(fields['full_node_id']),
  localEpoch: Number(fields['local_epoch'] ?? 0),
  protocolVersion: Number(fields['protocol_version'] ?? 0),
  kekOpened: fields['kek_opened'] === true,
  raftDekLoaded: fields['raft_dek_loaded'] === true,
  groupCount: Number(fields['group_count'] ?? 0),
  appliedIndex: u64(fields['applied_index']),
});

const writeSummary = (report: CapabilityReport): object => ({
  full_node_id: report.fullNodeId,
  encryption_capable: report.encryptionCapable,
  build_sha: report.buildSha,
  sidecar_present: report.sidecarPresent,
});

const writeReport = (report: CapabilityReport): object => ({
  ...writeSummary(report),
  local_epoch: report.localEpoch,
  protocol_version: report.protocolVersion,
  kek_opened: report.kekOpened,
  raft_dek_loaded: report.raftDekLoaded,
  group_count: report.groupCount,
  applied_index: report.appliedIndex,
});
