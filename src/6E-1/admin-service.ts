/**
 * The logic of the admin service: each of its eight calls step by step, without transport, clock or network. If a call needs something from
 * outside, it returns that as `AdminNext`. The server does it, or the suite.
 *
 * Implements 6E-1/admin-checks and 6E-1/follower-call (spec/6E-1/admin-service.md, spec/6E-1/enable-raft-envelope.md). A server does this for
 * each call, everything that touches the node in the queue of the node:
 *
 *     let { call, next } = await admin.call(rpc, request);
 *     for (;;) {
 *       switch (next.is) {
 *         case 'answer': return next.answer;                       // code, message or response, trailers
 *         case 'forward': return await callOf(next.to, rpc, request, { forwarded: true });
 *         case 'probes': ask all of them at once, and admin.capability(call, raftId, report) for each, null where it did not answer; break;
 *         case 'ticket': await leader.admit(next.ticket), whose refusal the next poll returns; replicate, commit and apply; break;
 *         case 'waits': next.cutover === null ? wait until more is applied : await leader.step(next.cutover), as long as it is not idle; break;
 *       }
 *       next = await admin.poll(call);
 *     }
 *
 * If the caller leaves, the server calls `expire`. The server takes the steps of a cutover until it is idle, also without the caller:
 * on a running node, the loop of the member does.
 */
import { type Refusal, refusalIn, refuse } from '../base/errors.js';
import { withDefaults, type Complete } from '../base/optional-rules.js';
import { refusalCode, type AdminAnswer, type AdminNext, type AdminOutcome, type AdminTrailers, type GrpcCode } from './admin-answers.js';
import { bootstrapEncryption, enableStorageEnvelope, registerEncryptionWriter, rotateDek, type EntryCalls } from './admin-entries.js';
import { ADMIN_RPCS, type AdminMessage, type AdminRequest, type AdminRpc } from './admin-messages.js';
import type { AdminNode, Member } from './admin-node.js';
import { resyncSidecar, sidecarState } from './admin-reads.js';
import { until, type Resumed, type Steps, type Told } from './admin-steps.js';
import { capabilityOf, FanOut, keepYes, type Ask, type KeptYes } from './capability-fan-out.js';
import { enableRaftEnvelope, type EnableRules } from './enable-raft-envelope.js';
import { addMember, type JoinRules } from './member-join.js';

/** What the service needs of the design. */
export interface AdminRules extends KeptYes, EntryCalls, EnableRules, JoinRules {
  readonly keepsYes: KeptYes['keepsYes'];
  readonly checksAgain: EnableRules['checksAgain'];
  /** What a follower does with a call. */
  readonly followerCall: (forwarded: boolean) => 'forward' | 'refuse';
  /** The gRPC code of the outcome `unknown`. */
  readonly codeOfUnknown: (callerGone: boolean) => Exclude<GrpcCode, 'OK'>;
}

/** How a call reaches the node. */
export interface CallOptions {
  /** True if another node has forwarded the call. Then this node does not forward it again. */
  readonly forwarded?: boolean;
}

/** How many calls are kept after their callers have got the answer. All other calls are kept. */
const TOLD_KEPT = 100;

/** A call, from its arrival on. */
interface OpenCall {
  readonly steps: Steps<Told>;
  fanOut: FanOut | null;
  next: AdminNext;
  callerGone: boolean;
}

/**
 * The calls of one run: all whose answer `call` or `poll` has not returned yet, and the last of the others. Not safe for concurrent use:
 * await each operation before the next one, and before the next one of the leader.
 *
 * @clause 6E-1/admin-checks 6E-1/follower-call 6E-1/admin-codes repair/honest-outcomes
 */
export class AdminService {
  readonly #design: Complete<AdminRules>;
  readonly #node: AdminNode;
  readonly #prefix: string;
  readonly #calls = new Map<string, OpenCall>();
  /** The names of the calls whose callers have got the answer, the oldest first. */
  readonly #told = new Set<string>();
  #given = 0;

  /** @param prefix the beginning of the names of its calls */
  constructor(design: AdminRules, node: AdminNode, prefix = '') {
    this.#design = withDefaults(design);
    this.#node = node;
    this.#prefix = prefix;
  }

  /** Takes a call. Returns its name, and what it needs next. A refusal is an answer, and is not thrown. */
  async call<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>, { forwarded = false }: CallOptions = {}): Promise<{ readonly call: string; readonly next: AdminNext<Rpc> }> {
    const taken = await this.#take((context) => stepsOf(context, rpc, request, forwarded));
    return taken as { readonly call: string; readonly next: AdminNext<Rpc> };
  }

  /**
   * Checks whether a member may join, or a learner may become a voter. Call this before you propose the change to the raft core. If it may,
   * the answer is an empty response.
   *
   * @clause base/pre-registration repair/bound-evidence
   */
  async join(member: Member): Promise<{ readonly call: string; readonly next: AdminNext }> {
    return await this.#take((context) => joinSteps(context, member));
  }

  /** Passes the answer of a member to a call; null if the member did not answer. If the call does not wait for this answer, it is ignored. */
  async capability(name: string, raftId: string, report: AdminMessage<'CapabilityReport'> | null): Promise<AdminNext> {
    const call = this.#find(name);
    call.fanOut?.answered(raftId, report);
    return await this.#advance(call, 'polled');
  }

  /** Goes on with a call. Returns what it needs next, or its answer. */
  async poll(name: string): Promise<AdminNext> {
    return this.#tell(name, await this.#advance(this.#find(name), 'polled'));
  }

  /** Call this when the caller leaves or its deadline has passed. The answer has the outcome that is known then. */
  async expire(name: string): Promise<AdminNext> {
    const call = this.#find(name);
    call.callerGone = true;
    return await this.#advance(call, 'caller-gone');
  }

  /**
   * Tells the service that time has passed. If a member has not answered in time, it counts as unreachable, and the next `poll` returns the
   * result.
   */
  async tick(ms: bigint): Promise<void> {
    for (const { fanOut } of this.#calls.values()) fanOut?.tick(ms);
  }

  async #take(begin: (context: CallContext) => Steps<Told>): Promise<{ readonly call: string; readonly next: AdminNext }> {
    this.#given += 1;
    const name = `${this.#prefix}a${this.#given}`;
    const ask: Ask = (members) => call.fanOut = new FanOut(members);
    const call: OpenCall = {
      steps: begin({ design: this.#design, node: this.#node, ask }), fanOut: null, callerGone: false, next: { is: 'waits', for: 'turn', cutover: null },
    };
    this.#calls.set(name, call);
    return { call: name, next: this.#tell(name, await this.#advance(call, 'polled')) };
  }

  /** Returns what a call needs next. If that is its answer, the call may be forgotten later. */
  #tell(name: string, next: AdminNext): AdminNext {
    if (next.is !== 'answer') return next;
    this.#told.add(name);
    const [oldest] = this.#told;
    if (this.#told.size > TOLD_KEPT && oldest !== undefined) {
      this.#told.delete(oldest);
      this.#calls.delete(oldest);
    }
    return next;
  }

  #find(name: string): OpenCall {
    const call = this.#calls.get(name);
    if (call === undefined) throw new Error(`this start has given no call "${name}", or has forgotten its answer`);
    return call;
  }

  /** Runs a call until it needs something, or has its answer. */
  async #advance(call: OpenCall, resumed: Resumed): Promise<AdminNext> {
    if (call.next.is === 'answer') return call.next;
    try {
      const { done, value } = await call.steps.next(resumed);
      call.next = done === true ? { is: 'answer', answer: this.#answer(value, call.callerGone) } : value;
    } catch (error) {
      call.next = { is: 'answer', answer: refusalAnswer(refusalIn(error)) };
    }
    return call.next;
  }

  #answer(told: Told, callerGone: boolean): AdminAnswer {
    if (told.outcome === 'unknown') {
      const message = 'the entry was appended, and nobody knows yet what comes of it: ask again';
      return { is: 'refusal', code: this.#design.codeOfUnknown(callerGone), refusal: null, message, trailers: trailers('unknown') };
    }
    const { outcome, response, registered } = told;
    return { is: 'response', code: 'OK', response, trailers: trailers(outcome, registered ? `${registered.fullNodeId}/${registered.localEpoch}` : undefined) };
  }
}

/** What the steps of a call can use. */
interface CallContext {
  readonly design: Complete<AdminRules>;
  readonly node: AdminNode;
  readonly ask: Ask;
}

/** The calls by name. */
const CALLS: { readonly [Rpc in AdminRpc]: (context: CallContext, request: AdminRequest<Rpc>) => Steps<Told<Rpc>> } = {
  GetCapability: async function* ({ design, node }) {
    const report = capabilityOf(node);
    keepYes(design, node);
    return read(report);
  },
  GetSidecarState: async function* ({ node }) { return read(sidecarState(node)); },
  BootstrapEncryption: ({ design, node, ask }, request) => bootstrapEncryption(design, node, ask, request),
  RotateDEK: ({ design, node }, request) => rotateDek(design, node, request),
  RegisterEncryptionWriter: ({ design, node }, request) => registerEncryptionWriter(design, node, request),
  ResyncSidecar: async function* ({ node }, request) { return read(yield* resyncSidecar(node, request)); },
  EnableStorageEnvelope: ({ design, node, ask }, request) => enableStorageEnvelope(design, node, ask, request),
  EnableRaftEnvelope: ({ design, node, ask }, request) => enableRaftEnvelope(design, node, ask, request),
};

const read = <Response>(response: Response): { readonly outcome: 'not-appended'; readonly response: Response } => ({ outcome: 'not-appended', response });

async function* joinSteps(context: CallContext, member: Member): Steps<Told> {
  yield* checkLeader(context, true);
  return yield* addMember(context.design, context.node, context.ask, member);
}

/** From the first check to the answer. */
async function* stepsOf<Rpc extends AdminRpc>(context: CallContext, rpc: Rpc, request: AdminRequest<Rpc>, forwarded: boolean): Steps<Told> {
  if (ADMIN_RPCS[rpc].leader) yield* checkLeader(context, forwarded);
  return yield* CALLS[rpc](context, request);
}

/** 1. Only a leader goes on. A follower forwards the call to the leader. @throws Refusal `not-leader`, which names the leader */
async function* checkLeader({ design, node }: CallContext, forwarded: boolean): Steps<void> {
  const { leads, leader } = node;
  if (leads) return;
  if (leader !== null && design.followerCall(forwarded) === 'forward') yield* until(() => false, () => ({ is: 'forward', to: leader }));
  refuse('not-leader', { clause: '6E-1/follower-call', field: 'role', expected: 'leader', got: leader === null ? 'follower, and no leader is known' : `follower; ${leader} leads` });
}

function refusalAnswer(refusal: Refusal): AdminAnswer {
  return { is: 'refusal', code: refusalCode(refusal), refusal, message: refusal.message, trailers: trailers('not-appended') };
}

const trailers = (outcome: AdminOutcome, proposer?: string): AdminTrailers => ({ 'cutcheck-outcome': outcome, ...(proposer !== undefined && { 'cutcheck-proposer': proposer }) });

/**
 * A follower forwards a call to the leader, but only once.
 *
 * @clause 6E-1/follower-call
 */
export const followerCall = (forwarded: boolean): 'forward' | 'refuse' => forwarded ? 'refuse' : 'forward';
