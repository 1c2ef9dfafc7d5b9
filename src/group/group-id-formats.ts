/**
 * How the group id travels: in one log entry, and in front of every Raft message. Earlier versions accept both.
 *
 * Uses base/first-byte-dispatch (spec/base/fsm-dispatch.md) and base/leader-role (spec/base/leader.md).
 */
import { concat, equal, hex } from '../base/bytes.js';

/** @clause base/leader-role */
export const GROUP_ID_BYTES = 16;

/** Its first byte makes the payload a request, and not a put. So every version refuses it, and none halts. */
const ENTRY = new TextEncoder().encode('group-id:');
/** The tag of protobuf field 100, which raft-rs does not know and skips. Its own messages begin with field 1. */
const FIELD = Uint8Array.of(0xa2, 0x06);

/** The payload of the entry that gives a group its id. @clause base/first-byte-dispatch */
export const encodeGroupId = (id: Uint8Array): Uint8Array => concat(ENTRY, id);

/** The id in a plain payload, in hex; null for any other payload. @clause base/first-byte-dispatch */
export function decodeGroupId(payload: Uint8Array): string | null {
  const isId = payload.length === ENTRY.length + GROUP_ID_BYTES && equal(payload.subarray(0, ENTRY.length), ENTRY);
  return isId ? hex(payload.subarray(ENTRY.length)) : null;
}

/** What a member puts in front of its messages. Without an id, the field is empty. @clause base/leader-role */
export function messagePrefix(group: string | null): Uint8Array {
  const id = Buffer.from(group ?? '', 'hex');
  return concat(FIELD, Uint8Array.of(id.length), id);
}

/** A received message. */
export interface GroupMessage {
  /** The group id of the sender. Null: it has none yet. Undefined: it runs an earlier version, and may have one. */
  readonly group: string | null | undefined;
  /** The message of the raft core. */
  readonly message: Uint8Array;
}

/** @clause base/leader-role */
export function splitMessage(bytes: Uint8Array): GroupMessage {
  if (bytes[0] !== FIELD[0] || bytes[1] !== FIELD[1]) return { group: undefined, message: bytes };
  const from = FIELD.length + 1;
  const end = from + (bytes[FIELD.length] ?? 0);
  return { group: end === from + GROUP_ID_BYTES ? hex(bytes.subarray(from, end)) : null, message: bytes.subarray(end) };
}
