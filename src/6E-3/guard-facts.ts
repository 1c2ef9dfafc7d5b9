/**
 * What the start-up guards see of a node.
 *
 * A guard gets facts and no files, so the suite can run it on a node that exists only in a test vector.
 *
 * Sources: Not in the design document. Behaviour as in elastickv main.go.
 */
import type { RegistryRows } from '../base/applier.js';
import type { FullNodeId, KeyId, LocalEpoch, RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';

/** What the guards of a start check. Functions read a file only when the first guard calls them. */
export interface StartUp {
  /** Is encryption switched on? */
  readonly encryption: boolean;
  readonly kekConfigured: boolean;
  /** Null if no KEK is configured or loaded. @throws Refusal of the KEK file */
  kek(): Kek | null;
  sidecarThere(): boolean;
  /** Null if there is none. @throws Refusal if it cannot be read */
  sidecar(): SidecarState | null;
  /** The first bytes of the newest snapshot; null if there is none. */
  newestSnapshot(): Uint8Array | null;
  /** @throws Refusal `unsupported-filesystem`, `write-failed` */
  probeFilesystem(): void;
  readonly members: readonly FullNodeId[];
  /** How many raft groups share the sidecar. */
  readonly groups: number;
  readonly nodeId: FullNodeId;
  readonly rows: Pick<RegistryRows, 'get'>;
  /** The epochs of this run. From step 10 on they are raised. */
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
  /** Null if this process does not run the group. */
  readonly group: OpenedGroup | null;
}

/** The raft group of this start, once its log and its state are open. */
export interface OpenedGroup {
  /** @throws Refusal `engine-absent` */
  applied(): RaftIndex;
  /** Looks for a change of keys in the log; null if the log cannot be read. */
  readonly scan: ((gap: Gap) => Promise<RaftIndex | null>) | null;
  /** The cutover index that the state machine restored; 0 if there is none, null if it does not know. */
  restored(): RaftIndex | null;
}

/** The entries after one index, up to another. */
export interface Gap {
  readonly after: RaftIndex;
  readonly through: RaftIndex;
}

/**
 * The cutover index of a sidecar; 0 if there is no sidecar, or it records none.
 *
 * @clause 6E-3/start-up-order
 */
export const cutoverOf = (sidecar: SidecarState | null): RaftIndex => sidecar?.raftEnvelopeCutover ?? 0n as RaftIndex;

/**
 * The active storage key; null if the node has no sidecar, or no such key.
 *
 * @clause 6E-3/start-up-order
 */
export function storageKeyOf(facts: StartUp): StorageKey | null {
  const sidecar = facts.sidecar();
  if (sidecar === null || sidecar.active.storage === 0) return null;
  const id = sidecar.active.storage;
  const epoch = sidecar.keys?.get(`${id}`)?.localEpoch ?? 0 as LocalEpoch;
  return { id, epoch, isInUse: sidecar.storageEnvelopeActive };
}

/** The active storage key, and its epoch in the sidecar. */
interface StorageKey {
  readonly id: KeyId;
  readonly epoch: LocalEpoch;
  /** True if values are encrypted under it. */
  readonly isInUse: boolean;
}
