/**
 * Level L2: what your store implements as a leader, and what it gets from the kit in place of its Raft core.
 *
 * Your methods are ordinary `async` methods. The suite pauses them in `Raft.propose` and in `reached`, and injects
 * events there. Whatever a method returns or throws is what its caller is told: the kit never corrects it.
 */
import type { Adapter, Entry, Place, Store } from './replica.ts';

/** The class of a proposal's caller. The first three are users; the others have the tag `encryption_admin`. */
export type Caller =
  | 'client-write' | 'forwarded-write' | 'lease-renewal'
  | 'registration' | 'pre-registration' | 'rotation' | 'storage-cutover' | 'bootstrap';

export interface Raft {
  /**
   * Resolves when the suite has admitted the entry. It is then durable in your log, and not committed yet.
   * Rejects, with nothing appended, if the signal aborts, the node does not lead, Raft drops the proposal, or
   * `mayAppend` throws. A queue or a batcher may call it, with one entry for each write, and with that write's signal.
   */
  propose(data: Uint8Array, signal?: AbortSignal): Promise<Entry>;
}

export interface LeaderPlace extends Place {
  readonly raft: Raft;
  /** Like `AbortSignal.timeout`, on the suite's clock. Real time never passes for a node. */
  readonly timeout: (ms: number) => AbortSignal;
}

export interface ReadIndex {
  /**
   * Returns the commit index, which need not be applied yet: wait for that before you read. It throws `not-leader` on a
   * follower, and `leader-not-ready` until the no-op is committed, where etcd's raft would postpone the request.
   * See `Node.ReadIndex` at https://pkg.go.dev/go.etcd.io/raft/v3#Node.
   */
  readonly readIndex: () => bigint;
}

/** What holds after a step of the barrier. The kit sees the phase `proposed` by itself. */
export type Phase = 'gated' | 'drained' | 'applied' | 'switched';

export interface CutoverCall {
  /** Aborts when the caller cancels. If the entry is appended by then, the method should still finish its steps. */
  readonly signal: AbortSignal;
  /** Await it after each step of the barrier. In production it does nothing. */
  readonly reached: (phase: Phase) => Promise<void>;
}

export interface CutoverResult {
  /** The cutover index. */
  readonly index: bigint;
  readonly wasAlreadyActive: boolean;
}

export interface Leader extends Store {
  /** This node leads `term`. Its no-op is in the log at `noOpIndex`. */
  lead(term: bigint, noOpIndex: bigint): void | Promise<void>;
  /** The node follows, or has halted. Answer the callers that still wait. `leader` is null if none is known. */
  follow(leader: string | null): void | Promise<void>;
  /**
   * Your write path: checks the gate, encrypts, calls `Raft.propose`, and resolves once the entry is applied.
   * Return the state machine's error if it rejected the payload. A null payload asks to register this node.
   */
  propose(caller: Caller, payload: Uint8Array | null, signal: AbortSignal): Promise<Error | void>;
  /** Runs the barrier, without asking the members. */
  cutover(call: CutoverCall): Promise<CutoverResult>;
  /** Your check at the append itself. Throw to keep the entry out of the log. */
  mayAppend?(entry: Entry): void;
  /** Throw if the node does not lead, or would not hand over its leadership now. Without it, any leader agrees. */
  transfer?(to: string): void | Promise<void>;
  /** Time has passed. You need this only if you do not use `timeout`. */
  tick?(ms: number): void | Promise<void>;
  /** For the capability `admin.enable`. */
  readonly admin?: AdminService;
}

/** The RPCs `EnableRaftEnvelope` and `GetCapability`. */
export interface AdminService {
  /** The Raft core reports the configuration. */
  setMembers(configuration: Configuration): void;
  getCapability(): CapabilityReport | Promise<CapabilityReport>;
  enableRaftEnvelope(request: EnableRequest, call: EnableCall): Promise<EnableResponse>;
  /** The gRPC code for an error of these two methods. */
  codeOf(error: unknown): ErrorCode;
}

export type ErrorCode =
  | 'CANCELLED' | 'UNKNOWN' | 'INVALID_ARGUMENT' | 'DEADLINE_EXCEEDED'
  | 'FAILED_PRECONDITION' | 'INTERNAL' | 'UNAVAILABLE';

export interface Configuration {
  readonly index: bigint;
  readonly members: readonly { readonly node: string; readonly learner: boolean }[];
  /** The log has a membership change that is not applied. */
  readonly pending: boolean;
  /** The number of Raft groups that share the sidecar. */
  readonly groups: number;
}

export interface CapabilityReport {
  readonly encryptionCapable: boolean;
  readonly buildSha: string;
  readonly sidecarPresent: boolean;
  readonly fullNodeId: bigint;
  readonly localEpoch: number;
  // Only the profile `repaired` needs these.
  readonly protocolVersion?: number;
  readonly kekOpened?: boolean;
  readonly raftDekLoaded?: boolean;
  readonly groupCount?: number;
  readonly appliedIndex?: bigint;
}

export interface EnableRequest {
  readonly proposerNodeId: bigint;
  readonly proposerLocalEpoch: number;
}

export interface EnableCall extends CutoverCall {
  /** Another node has forwarded this call. */
  readonly forwarded: boolean;
  /** Calls `GetCapability` on a member. Resolves with null if it is unreachable; rejects if the signal aborts. */
  readonly askMember: (member: string, signal: AbortSignal) => Promise<CapabilityReport | null>;
}

export interface EnableResponse extends CutoverResult {
  readonly capabilitySummary: readonly CapabilityReport[];
  /** Whom the entry registered, if not the proposer in the request. */
  readonly registered?: { readonly fullNodeId: bigint; readonly localEpoch: number };
}

/** A follower throws it from `enableRaftEnvelope` to forward the call. */
export class Forward extends Error {
  readonly leader: string;
  constructor(leader: string) {
    super(`forward to ${leader}`);
    this.leader = leader;
  }
}

export interface LeaderAdapter<Of extends Leader = Leader> extends Omit<Adapter<Of>, 'open'> {
  readonly open: (place: LeaderPlace & ReadIndex) => Of | Promise<Of>;
  /**
   * Lengthens the grace period: the milliseconds that a call gets before the kit reports that it waits. Set it if a
   * call awaits a slow socket, a worker or a timer of more than 250 ms.
   */
  readonly graceMs?: number;
  /** Milliseconds that the kit waits after every request. Set it only for such work outside of any call. */
  readonly quietMs?: number;
}
