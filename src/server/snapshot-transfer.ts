/** Snapshots on their way from one member to another: in parts, since a call is limited. */
import { NodeClient } from './client.js';
import type { Peer } from './known-members.js';
import { MESSAGE_LIMIT, type TlsMaterial } from './server.js';
import { groupService } from './services.js';

const PART = MESSAGE_LIMIT / 2;
const CALL_TIMEOUT_MS = 60_000;

/** Who sends to whom. */
export interface SnapshotWay {
  readonly from: string;
  readonly peer: Peer;
  readonly tls: TlsMaterial | null;
  readonly group: string;
}

/** Sends a snapshot, and with its last part the message that it belongs to. @returns false: it was not taken @throws CallFailed */
export async function sendSnapshot({ from, peer, tls, group }: SnapshotWay, message: Uint8Array, parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<boolean> {
  const client = new NodeClient(peer.address, { tls, group, timeoutMs: CALL_TIMEOUT_MS });
  let offset = 0n;
  const send = async (data: Uint8Array, last: boolean): Promise<boolean> => {
    const { response: { taken } } = await client.call(groupService, 'Snapshot', { from, to: peer.name, offset, data, message: last ? message : new Uint8Array() });
    offset += BigInt(data.length);
    return taken;
  };
  try {
    let before: Uint8Array | null = null;
    for await (const part of parts) {
      for (let at = 0; at < part.length; at += PART) {
        if (before !== null && !await send(before, false)) return false;
        before = part.subarray(at, at + PART);
      }
    }
    return await send(before ?? new Uint8Array(), true);
  } finally {
    client.close();
  }
}
