/** What a store says of itself. docs/protocol.md describes each field, under `state`. */

/** A 64-bit integer: a bigint, or its decimal digits. A number would lose precision. */
type U64 = bigint | string;

/** Leave out what your store does not have. */
export interface State {
  /** The index of the last applied entry; 0: none. */
  readonly applied: bigint;
  /** The index of the last entry of the log; 0: none. */
  readonly last: bigint;
  /** The index of the first entry of the log; 1 if left out. */
  readonly first?: bigint;
  /** The cutover index; 0: none. */
  readonly cutover?: bigint;
  /** Whether the node encrypts what it proposes. */
  readonly wrap?: boolean;
  /** Null if there is no sidecar on disk. */
  readonly sidecar?: SidecarState | null | undefined;
  readonly keys?: readonly KeyState[] | undefined;
  readonly epochs?: { readonly storage?: number; readonly raft?: number } | undefined;
  readonly registry?: readonly RegistryRow[] | undefined;
  readonly lease_ms?: U64 | undefined;
  /** For each class of callers, `open` or `closed`. */
  readonly gate?: { readonly users?: string; readonly admins?: string } | undefined;
  /** The number of proposals that a drain would wait for. */
  readonly in_flight?: number | undefined;
  /** Only if the store decides halts: its reasons, or null. */
  readonly halted?: readonly string[] | null | undefined;
  /** The kit computes it. A store that keeps it in its state, as bytes or hex, gets its snapshots checked too. */
  readonly chain?: Uint8Array | string | undefined;
  readonly [more: string]: unknown;
}

interface SidecarState {
  readonly index: U64;
  readonly cutover: U64;
  readonly storage: boolean;
  readonly storage_cutover: U64;
}

interface KeyState {
  readonly id: number;
  /** `storage` or `raft`. */
  readonly purpose: string;
  readonly epoch: number;
  readonly loaded: boolean;
  readonly active: boolean;
}

interface RegistryRow {
  readonly dek_id: number;
  readonly full_node_id: U64;
  readonly first_seen: number;
  readonly last_seen: number;
}
