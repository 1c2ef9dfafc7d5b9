/**
 * Requests: what the state machine of a replica makes of the payloads of clients. To the clauses of the cutover they are opaque; a node
 * that serves clients has values to keep.
 *
 * Implements the requests of base/first-byte-dispatch (spec/base/fsm-dispatch.md) as far as a node may choose them.
 */
import type { SidecarAtPath, StorageView } from '../base/applier.js';
import type { FullNodeId, LocalEpoch } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { Purpose } from '../base/sidecar.js';
import type { RandomBytes } from '../ports/random.js';
import type { Store, StoreChange } from '../ports/store.js';

/** Takes requests, one after the other. */
export interface Requests {
  /**
   * What a request changes in the store: it becomes durable in one batch with the applied index.
   *
   * @throws Refusal, which is an ordinary answer; an I/O error, which halts the replica
   */
  take(payload: Uint8Array): readonly StoreChange[];
  /** The sidecar was written: what of it is about the writing of values. */
  keepView(view: StorageView): void;
  /** The rows that are its own, from the first key to the one after the last: a snapshot for another member carries them. Left out: it keeps none. */
  readonly rows?: readonly [from: Uint8Array, to: Uint8Array];
}

/** The parts of a node that values are kept with. */
export interface RequestParts {
  readonly store: Pick<Store, 'get'>;
  /** Null where it has no cipher. */
  readonly keys: KeyStore | null;
  readonly sidecar: Pick<SidecarAtPath, 'read'>;
  readonly nodeId: FullNodeId;
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
  /** Left out: that of the platform. */
  readonly random?: RandomBytes;
}

/** What takes the requests of one replica that has started. */
export type OpenRequests<Of extends Requests = Requests> = (parts: RequestParts) => Of;

/**
 * Requests as bytes without a meaning: the replica keeps only their chain of digests.
 *
 * @clause base/first-byte-dispatch
 */
export const opaqueRequests: OpenRequests = () => ({ take: () => [], keepView: () => {} });
