/** Sends a snapshot to another member in chunks, since the size of a gRPC call is limited. */
import { NodeClient } from './client.js';
import type { Peer } from './known-members.js';
import { MESSAGE_LIMIT, type TlsMaterial } from './server.js';
import { groupService } from './services.js';

const CHUNK = MESSAGE_LIMIT / 2;
const CALL_TIMEOUT_MS = 60_000;

/** The sender, the receiver and how to connect. */
export interface SnapshotWay {
  readonly from: string;
  readonly peer: Peer;
  readonly tls: TlsMaterial | null;
  readonly group: string;
}

/**
 * The last chunk carries the Raft message of the snapshot.
 * @returns false if the receiver refused a chunk
 * @throws CallFailed
 */
export async function sendSnapshot({ from, peer, tls, group }: SnapshotWay, message: Uint8Array, parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<boolean> {
  const client = new NodeClient(peer.address, { tls, group, timeoutMs: CALL_TIMEOUT_MS });
  let offset = 0n;
  const send = async (data: Uint8Array, last: boolean): Promise<boolean> => {
    const { response: { taken } } = await client.call(groupService, 'Snapshot', { from, to: peer.name, offset, data, message: last ? message : new Uint8Array() });
    offset += BigInt(data.length);
    return taken;
  };
  try {
    let pending: Uint8Array | null = null;
    for await (const part of parts) {
      for (let at = 0; at < part.length; at += CHUNK) {
        if (pending !== null && !await send(pending, false)) return false;
        pending = part.subarray(at, at + CHUNK);
      }
    }
    return await send(pending ?? new Uint8Array(), true);
  } finally {
    client.close();
  }
}
