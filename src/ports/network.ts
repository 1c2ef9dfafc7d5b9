/** The port to the other members of a group. Messages may be lost, delayed, duplicated or reordered. */

/** Members are addressed by their full node ids. */
export interface Network {
  /** Sends a message of the raft core. The sender does not learn whether it arrives. */
  send(to: bigint, message: Uint8Array): void;
  /** Sends a snapshot with its message. Returns false if the snapshot did not arrive in time, or the member refused it. */
  sendSnapshot(to: bigint, message: Uint8Array, snapshot: Uint8Array): Promise<boolean>;
  /** Streams a snapshot in parts. Without this method, the caller joins the parts and calls `sendSnapshot`. */
  sendParts?(to: bigint, message: Uint8Array, parts: AsyncIterable<Uint8Array>): Promise<boolean>;
}
