/**
 * What a message of the raft core says about the log of its sender. The core encodes its messages in protobuf (`eraftpb.proto` of raft-rs).
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the messages to the core.
 */
import { fieldsOf } from './protobuf.js';

/** An entry, without what it holds. */
export interface LogPoint {
  readonly index: bigint;
  readonly term: bigint;
}

/** A message in which a leader names entries of its log: it brings entries or a snapshot, or answers a read. */
export interface LeaderMessage {
  readonly from: bigint;
  /** The term that the sender leads. */
  readonly term: bigint;
  /** The entry after which the new ones come, the last one of the snapshot, or the one that the read must see. */
  readonly after: LogPoint;
  /** The new ones. */
  readonly entries: () => readonly LogPoint[];
}

const [APPEND, SNAPSHOT, HEARTBEAT, READ_ANSWER] = [3n, 7n, 8n, 16n];
const MESSAGE = { type: 1, from: 3, term: 4, logTerm: 5, index: 6, entries: 7, commit: 8, snapshot: 9 } as const;
const ENTRY = { term: 2, index: 3 } as const;
const SNAPSHOT_METADATA = 2;
const METADATA = { index: 2, term: 3 } as const;

/** @returns null for a message that names no entry of a leader @clause base/leader-role */
export function leaderMessage(message: Uint8Array): LeaderMessage | null {
  const type = numberIn(message, MESSAGE.type);
  const head = { from: numberIn(message, MESSAGE.from), term: numberIn(message, MESSAGE.term) };
  if (type === APPEND) return { ...head, after: pointIn(message, { index: MESSAGE.index, term: MESSAGE.logTerm }), entries: () => partsOf(message, MESSAGE.entries).map((entry) => pointIn(entry, ENTRY)) };
  // A leader answers reads only when the last committed entry is of its own term.
  if (type === READ_ANSWER) return { ...head, after: pointIn(message, { index: MESSAGE.index, term: MESSAGE.term }), entries: () => [] };
  const [metadata] = type === SNAPSHOT ? partsOf(message, MESSAGE.snapshot).flatMap((snapshot) => partsOf(snapshot, SNAPSHOT_METADATA)) : [];
  return metadata === undefined ? null : { ...head, after: pointIn(metadata, METADATA), entries: () => [] };
}

/**
 * The term in which the receiver has confirmed entries, according to a heartbeat. A leader names a commit index only up to what the receiver has confirmed to it.
 *
 * @clause base/leader-role
 * @returns 0 for another message, and for a heartbeat that names no commit index
 */
export const termOfConfirmation = (message: Uint8Array): bigint =>
  numberIn(message, MESSAGE.type) === HEARTBEAT && numberIn(message, MESSAGE.commit) > 0n ? numberIn(message, MESSAGE.term) : 0n;

const pointIn = (bytes: Uint8Array, { index, term }: { readonly index: number; readonly term: number }): LogPoint => ({ index: numberIn(bytes, index), term: numberIn(bytes, term) });

/** A number that is 0 is left out. */
function numberIn(bytes: Uint8Array, field: number): bigint {
  for (const { number, value } of fieldsOf(bytes)) if (number === field && typeof value === 'bigint') return value;
  return 0n;
}

function partsOf(bytes: Uint8Array, field: number): readonly Uint8Array[] {
  return [...fieldsOf(bytes)].flatMap(({ number, value }) => number === field && typeof value !== 'bigint' ? [value] : []);
}
