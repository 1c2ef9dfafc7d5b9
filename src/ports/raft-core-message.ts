/**
 * Reads from a message of the Raft core what it reveals about its sender's log. The messages are protobuf
 * (`eraftpb.proto` of raft-rs).
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the messages to the core.
 */
import { fieldsOf } from './protobuf.js';

/** The position of an entry. */
export interface LogPoint {
  readonly index: bigint;
  readonly term: bigint;
}

/** A message that names entries of the leader's log: an append, a snapshot, or a ReadIndex response. */
export interface LeaderMessage {
  readonly from: bigint;
  /** The leader's term. */
  readonly term: bigint;
  /** The entry before the appended ones, the last entry of the snapshot, or the entry at the read index. */
  readonly after: LogPoint;
  /** The appended entries. */
  readonly entries: () => readonly LogPoint[];
}

const [APPEND, SNAPSHOT, HEARTBEAT, READ_ANSWER] = [3n, 7n, 8n, 16n];
const [APPEND_ANSWER, HEARTBEAT_ANSWER] = [4n, 9n];
const MESSAGE = { type: 1, from: 3, term: 4, logTerm: 5, index: 6, entries: 7, commit: 8, snapshot: 9, reject: 10 } as const;
const ENTRY = { term: 2, index: 3 } as const;
const SNAPSHOT_METADATA = 2;
const METADATA = { index: 2, term: 3 } as const;

/** @returns null for a message that names no entry of a leader @clause base/leader-role */
export function leaderMessage(message: Uint8Array): LeaderMessage | null {
  const type = typeOf(message);
  if (type !== APPEND && type !== READ_ANSWER && type !== SNAPSHOT) return null;
  const head = { from: numberIn(message, MESSAGE.from), term: numberIn(message, MESSAGE.term) };
  if (type === APPEND) return { ...head, after: pointIn(message, { index: MESSAGE.index, term: MESSAGE.logTerm }), entries: () => partsOf(message, MESSAGE.entries).map((entry) => pointIn(entry, ENTRY)) };
  // A leader serves ReadIndex only after it has committed an entry of its own term.
  if (type === READ_ANSWER) return { ...head, after: pointIn(message, { index: MESSAGE.index, term: MESSAGE.term }), entries: () => [] };
  const [metadata] = partsOf(message, MESSAGE.snapshot).flatMap((snapshot) => partsOf(snapshot, SNAPSHOT_METADATA));
  return metadata === undefined ? null : { ...head, after: pointIn(metadata, METADATA), entries: () => [] };
}

/**
 * Returns the term of a heartbeat that shows that its receiver has acknowledged entries: a leader sends a commit index
 * only up to what the receiver has acknowledged.
 *
 * @clause base/leader-role
 * @returns 0 for any other message, including a heartbeat without a commit index
 */
export const termOfConfirmation = (message: Uint8Array): bigint =>
  typeOf(message) === HEARTBEAT && numberIn(message, MESSAGE.commit) > 0n ? numberIn(message, MESSAGE.term) : 0n;

/** The sender of a message, and its role. `other` stands for messages of elections, transfers and reads. */
export interface Sender {
  readonly id: bigint;
  readonly role: 'leader' | 'follower' | 'other';
}

/** @clause base/leader-role */
export function senderOf(message: Uint8Array): Sender {
  const [id, type] = [numberIn(message, MESSAGE.from), typeOf(message)];
  if (type === APPEND || type === SNAPSHOT || type === HEARTBEAT) return { id, role: 'leader' };
  return { id, role: type === APPEND_ANSWER || type === HEARTBEAT_ANSWER ? 'follower' : 'other' };
}

/**
 * Is it an append whose entries do not follow its previous index? Leaders of earlier versions, which run with
 * `batch_append`, can send one. The core would acknowledge the previous index plus the number of entries.
 *
 * @clause base/leader-role
 */
export function isMisplacedAppend(message: Uint8Array): boolean {
  if (typeOf(message) !== APPEND) return false;
  for (const { number, value: first } of fieldsOf(message)) {
    if (number !== MESSAGE.entries || typeof first === 'bigint') continue;
    return numberIn(first, ENTRY.index) !== numberIn(message, MESSAGE.index) + 1n;
  }
  return false;
}

/** The index up to which a follower acknowledges the log; 0 for any other message. @clause base/leader-role */
export function acknowledgedIndex(message: Uint8Array): bigint {
  const accepts = typeOf(message) === APPEND_ANSWER && numberIn(message, MESSAGE.reject) === 0n;
  return accepts ? numberIn(message, MESSAGE.index) : 0n;
}

const pointIn = (bytes: Uint8Array, { index, term }: { readonly index: number; readonly term: number }): LogPoint => ({ index: numberIn(bytes, index), term: numberIn(bytes, term) });

/** Has a fast path, since it runs several times per message: the core writes the type first, in two bytes. */
function typeOf(message: Uint8Array): bigint {
  const type = message[1] ?? 0x80;
  return message[0] === MESSAGE.type << 3 && type < 0x80 ? BigInt(type) : numberIn(message, MESSAGE.type);
}

/** Protobuf omits a field whose value is 0, so 0 is the default. */
function numberIn(bytes: Uint8Array, field: number): bigint {
  for (const { number, value } of fieldsOf(bytes)) if (number === field && typeof value === 'bigint') return value;
  return 0n;
}

function partsOf(bytes: Uint8Array, field: number): readonly Uint8Array[] {
  return [...fieldsOf(bytes)].flatMap(({ number, value }) => number === field && typeof value !== 'bigint' ? [value] : []);
}
