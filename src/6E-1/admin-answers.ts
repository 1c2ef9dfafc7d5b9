/**
 * What an admin call needs next, and the answer to its caller: a response or a refusal, with the gRPC code and the outcome.
 *
 * Implements 6E-1/admin-codes and 6E-1/admin-checks (spec/6E-1/admin-service.md).
 *
 * Sources: Not in the design document. Behaviour as in elastickv encryption_admin.go.
 */
import type { Reason } from '../../spec/reasons.js';
import type { AdminResponse, AdminRpc } from './admin-messages.js';
import type { Refusal } from '../base/errors.js';
import type { Member } from './admin-node.js';

/** The gRPC codes that answers have, with their numbers. @clause 6E-1/admin-codes */
export const GRPC_CODES = {
  OK: 0, CANCELLED: 1, UNKNOWN: 2, INVALID_ARGUMENT: 3, DEADLINE_EXCEEDED: 4, FAILED_PRECONDITION: 9, INTERNAL: 13, UNAVAILABLE: 14,
} as const;
export type GrpcCode = keyof typeof GRPC_CODES;

/**
 * The outcome of the call's entry. A call without an entry has the outcome `not-appended`.
 *
 * - `not-appended`: the log has no entry of this call that takes effect, and never will.
 * - `applied`: the entry is in the log, and this node has applied it, now or before the call.
 * - `unknown`: the entry may still take effect.
 */
export type AdminOutcome = 'not-appended' | 'applied' | 'unknown';

/** The gRPC trailers of every answer. */
export interface AdminTrailers {
  /** The outcome. If a client gets DEADLINE_EXCEEDED or CANCELLED without this trailer, it must assume `unknown`. */
  readonly 'cutcheck-outcome': AdminOutcome;
  /**
   * `<full node id>/<epoch>` in decimal: the pair that the leader has registered. Set only if the request named another pair (rule R14).
   * Clients should log it.
   */
  readonly 'cutcheck-proposer'?: string;
}

/** The answer to the caller. It never changes. */
export type AdminAnswer<Rpc extends AdminRpc = AdminRpc> =
  | { readonly is: 'response'; readonly code: 'OK'; readonly response: AdminResponse<Rpc>; readonly trailers: AdminTrailers }
  /** `refusal` is null for the outcome `unknown`, because nothing refused the call. The message has no key and no plaintext. */
  | { readonly is: 'refusal'; readonly code: Exclude<GrpcCode, 'OK'>; readonly refusal: Refusal | null; readonly message: string; readonly trailers: AdminTrailers };

/** What a call waits for. */
export type AdminWaits =
  /** Another call that changes keys must finish first. */
  | 'turn'
  /** The leader has not applied the first entry of its term. */
  | 'own-term-entry'
  /** The leader must apply more of the log. */
  | 'apply'
  /** The barrier must take its steps. */
  | 'barrier';

/** What a call needs before it can go on. The server does that, and then calls `poll`. */
export type AdminNeed =
  /** Call `GetCapability` of each of these members, and pass its answer to `capability`. `tick` ends the wait, not the transport. */
  | { readonly is: 'probes'; readonly members: readonly Member[] }
  /** Append this accepted proposal with `Leader.admit(ticket)`. If that refuses, the next `poll` returns the refusal. */
  | { readonly is: 'ticket'; readonly ticket: string }
  /** For `barrier`, call `Leader.step(cutover)` until the cutover has its answer, also after the caller has left. */
  | { readonly is: 'waits'; readonly for: AdminWaits; readonly cutover: string | null }
  /** This node is a follower. Make the same call on that node, marked as forwarded, and pass its answer to the caller. */
  | { readonly is: 'forward'; readonly to: string };

/** What a call needs next, or its answer, which ends it. */
export type AdminNext<Rpc extends AdminRpc = AdminRpc> = AdminNeed | { readonly is: 'answer'; readonly answer: AdminAnswer<Rpc> };

/**
 * The gRPC code of a refusal if the entry of the call was not appended. It is the code of the Go implementation, in every design.
 *
 * If the entry was appended and its outcome is unknown, `repaired` answers UNKNOWN, and never FAILED_PRECONDITION or UNAVAILABLE.
 * `proposal` answers as the Go implementation does: FAILED_PRECONDITION if the leader lost its term, CANCELLED if the caller left,
 * UNAVAILABLE otherwise.
 *
 * @clause 6E-1/admin-codes
 */
export function refusalCode({ reason, marks }: Pick<Refusal, 'reason' | 'marks'>): Exclude<GrpcCode, 'OK'> {
  // A refusal with an outer mark is no fault of the request: a member is not capable, or no replica could apply the entry.
  return marks.length > 0 ? 'FAILED_PRECONDITION' : CODES[reason] ?? 'FAILED_PRECONDITION';
}

/**
 * The reasons whose code is not FAILED_PRECONDITION. That code means that the cluster must change first: `not-leader`, `not-bootstrapped`,
 * `kek-not-configured`, a member that is not capable, a key entry that the replicas would refuse, or a key that is no longer active.
 */
const CODES: Readonly<Partial<Record<Reason, Exclude<GrpcCode, 'OK'>>>> = {
  // The request is wrong in every state of the cluster.
  'proposer-absent': 'INVALID_ARGUMENT', 'key-id-reserved': 'INVALID_ARGUMENT', 'key-ids-equal': 'INVALID_ARGUMENT', 'wrapped-key-size': 'INVALID_ARGUMENT',
  'purpose-unknown': 'INVALID_ARGUMENT', 'writers-count': 'INVALID_ARGUMENT', 'writer-twice': 'INVALID_ARGUMENT', 'node-id-collision': 'INVALID_ARGUMENT',
  'local-epoch-out-of-range': 'INVALID_ARGUMENT',
  // Nothing was appended, and a later retry may succeed by itself.
  'cutover-in-progress': 'UNAVAILABLE', 'leader-not-ready': 'UNAVAILABLE', 'hold-expired': 'UNAVAILABLE', 'replica-halted': 'UNAVAILABLE',
  'form-not-due': 'UNAVAILABLE',
  // The caller left before the append.
  'call-expired': 'CANCELLED',
  // The files or the store of this node failed.
  'store-failure': 'INTERNAL', 'unreadable': 'INTERNAL', 'json-syntax': 'INTERNAL', 'json-number': 'INTERNAL', 'json-type': 'INTERNAL', 'json-depth': 'INTERNAL', 'json-strict': 'INTERNAL',
  'base64': 'INTERNAL', 'sidecar-key-id-format': 'INTERNAL', 'sidecar-key-id-reserved': 'INTERNAL', 'sidecar-purpose': 'INTERNAL', 'sidecar-active-key-missing': 'INTERNAL',
  'sidecar-active-purpose-mismatch': 'INTERNAL', 'registry-value-malformed': 'INTERNAL', 'write-failed': 'INTERNAL', 'unsupported-filesystem': 'INTERNAL',
};
