/**
 * The two encodings of the group id: as a log entry, and as a prefix of every Raft message.
 *
 * Invariant: versions without group ids ignore both, so they can share a group with this one during a rolling upgrade.
 *
 * Uses base/first-byte-dispatch (spec/base/fsm-dispatch.md) and base/leader-role (spec/base/leader.md).
 */
import { concat, equal, hex } from '../base/bytes.js';

/** @clause base/leader-role */
export const GROUP_ID_BYTES = 16;

/** The first byte marks a client request, but not a put. So every version rejects the entry, and none halts on it. */
const ENTRY_PREFIX = new TextEncoder().encode('group-id:');
/** The tag of protobuf field 100, which raft-rs does not know and skips. Its own messages begin with field 1. */
const FIELD_TAG = Uint8Array.of(0xa2, 0x06);

/** The payload of the entry that gives a group its id. @clause base/first-byte-dispatch */
export const encodeGroupId = (id: Uint8Array): Uint8Array => concat(ENTRY_PREFIX, id);

/** The id in a plaintext payload, in hex; null for any other payload. @clause base/first-byte-dispatch */
export function decodeGroupId(payload: Uint8Array): string | null {
  const { length } = ENTRY_PREFIX;
  const isId = payload.length === length + GROUP_ID_BYTES && equal(payload.subarray(0, length), ENTRY_PREFIX);
  return isId ? hex(payload.subarray(length)) : null;
}

/** The prefix of a member's Raft messages. Without an id, the field is empty. @clause base/leader-role */
export function messagePrefix(group: string | null): Uint8Array {
  const id = Buffer.from(group ?? '', 'hex');
  return concat(FIELD_TAG, Uint8Array.of(id.length), id);
}

/** A received message. */
export interface GroupMessage {
  /** The group id of the sender. Null: it has none yet. Undefined: it runs an earlier version, and may have one. */
  readonly group: string | null | undefined;
  /** The message of the raft core. */
  readonly message: Uint8Array;
}

/** Splits received bytes into the sender's group id and the Raft message. @clause base/leader-role */
export function splitMessage(bytes: Uint8Array): GroupMessage {
  if (bytes[0] !== FIELD_TAG[0] || bytes[1] !== FIELD_TAG[1]) return { group: undefined, message: bytes };
  const from = FIELD_TAG.length + 1;
  const end = from + (bytes[FIELD_TAG.length] ?? 0);
  return { group: end === from + GROUP_ID_BYTES ? hex(bytes.subarray(from, end)) : null, message: bytes.subarray(end) };
}
