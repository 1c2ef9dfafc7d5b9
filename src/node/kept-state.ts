/**
 * The layout of the state machine's metadata in its store: the applied index, the active keys, the newest snapshot's
 * header, and the record of an unfinished snapshot install. Registry rows and clients' values have other keys.
 *
 * Invariant: the fields of `KeptState` change atomically. Each has its own key, and `changesBetween` returns all
 * changed ones for one batch.
 *
 * Implements the layout of base/applied-index (spec/base/replica.md).
 */
import { concat, u64be, view } from '../base/bytes.js';
import { Refusal, refuse, refusingSystem } from '../base/errors.js';
import type { Millis, RaftIndex } from '../base/ids.js';
import {
  decodeReplicatedKeys, encodeReplicatedKeys, NO_KEYS, REPLICATED_KEYS_LENGTH, type ReplicatedKeys,
} from '../base/replicated-keys.js';
import type { Store, StoreChange } from '../ports/store.js';
import { decodeValues, type Snapshot } from './value-rows.js';

export type { Snapshot } from './value-rows.js';

/** The state machine's metadata, as of its applied index. */
export interface KeptState {
  readonly applied: RaftIndex;
  /** A digest over all payloads that were applied. */
  readonly chain: Uint8Array;
  /** The spec's *row index*: the last entry that wrote to the writer registry; 0 if none did. */
  readonly rowsMark: RaftIndex;
  /** The spec's *key index*: the last entry whose effect the sidecar must have; 0 if there is none. */
  readonly sidecarMark: RaftIndex;
  /** The cutover index that an applied entry has recorded in the sidecar; 0 if none has. */
  readonly cutover: RaftIndex;
  readonly keys: ReplicatedKeys;
  /** The header of the newest snapshot; null if there is none. */
  readonly header: Uint8Array | null;
  /** The last index of that snapshot. It is 0 if an earlier version wrote the header without it. */
  readonly headerAt: RaftIndex;
  /** The lease ceiling as of that snapshot. */
  readonly ceiling: Millis;
}

const CHAIN_LENGTH = 32;
const STAGED_HEAD_LENGTH = 16; // index, term

const text = (key: string): Uint8Array => new TextEncoder().encode(key);
const KEY: Readonly<Record<keyof KeptState, Uint8Array>> = {
  applied: text('applied'), chain: text('chain'), rowsMark: text('rows-mark'), sidecarMark: text('sidecar-mark'),
  cutover: text('cutover'), keys: text('keys'),
  header: text('snapshot-header'), headerAt: text('snapshot-index'), ceiling: text('snapshot-ceiling'),
};
/** The snapshot that is being installed, if it has no values in the staging area (values-aside.ts). */
const STAGED = text('snapshot');
/** The snapshot that is being installed, if it has values there. */
const STAGED_IN_PARTS = text('snapshot-in-parts');
/** Earlier versions staged all values in this one row. */
const STAGED_VALUES = text('snapshot-values');
/** The key check values belong to this node alone, so they are in no snapshot and no digest. */
const KEY_CHECKS = text('key-checks');

/**
 * Refuses a stored field that does not match this layout.
 *
 * @clause base/applied-index
 * @throws Refusal `log-unreadable`
 */
export const unreadable = (field: string, expected: string, got: string): never =>
  refuse('log-unreadable', { clause: 'base/applied-index', field, expected, got });

/** The refusal for an I/O error while reading the state store. @clause base/applied-index */
export const unread = (got: string): Refusal => new Refusal('log-unreadable', {
  clause: 'base/applied-index', field: 'state', expected: 'a store that can be read', got,
});

/**
 * Reads the metadata. A missing field has its initial value.
 *
 * @clause base/applied-index
 * @throws Refusal `log-unreadable`
 */
export function readKeptState(store: Pick<Store, 'get'>): KeptState {
  const keys = bytesAt(store, KEY.keys, REPLICATED_KEYS_LENGTH, 'active keys');
  return {
    applied: u64At(store, KEY.applied, 'applied index'),
    chain: bytesAt(store, KEY.chain, CHAIN_LENGTH, 'chain') ?? new Uint8Array(CHAIN_LENGTH),
    rowsMark: u64At(store, KEY.rowsMark, 'mark of the rows'),
    sidecarMark: u64At(store, KEY.sidecarMark, 'mark of the sidecar'),
    cutover: u64At(store, KEY.cutover, 'cutover'),
    keys: keys === null ? NO_KEYS : decodeReplicatedKeys(keys),
    header: refusingSystem(() => store.get(KEY.header), unread),
    headerAt: u64At(store, KEY.headerAt, 'index of a snapshot'),
    ceiling: u64At(store, KEY.ceiling, 'ceiling of a snapshot') as bigint as Millis,
  };
}

/**
 * The writes that turn the stored metadata from `before` into `after`.
 *
 * @clause base/applied-index
 */
export const changesBetween = (before: KeptState, after: KeptState): readonly StoreChange[] =>
  (Object.keys(KEY) as (keyof KeptState)[])
    .filter((name) => after[name] !== before[name])
    .map((name) => ({ key: KEY[name], value: bytesOf(after[name]) }));

/**
 * The staged snapshot of an unfinished install; null if there is none.
 *
 * @clause repair/snapshot-adoption
 * @throws Refusal `log-unreadable`
 */
export function readStaged(store: Pick<Store, 'get'>): Snapshot | null {
  const inParts = refusingSystem(() => store.get(STAGED_IN_PARTS), unread);
  const found = inParts ?? refusingSystem(() => store.get(STAGED), unread);
  if (found === null) return null;
  if (found.length < STAGED_HEAD_LENGTH) {
    unreadable('snapshot', `at least ${STAGED_HEAD_LENGTH} bytes`, `${found.length}`);
  }
  const values = inParts === null ? refusingSystem(() => store.get(STAGED_VALUES), unread) : null;
  return {
    index: view(found).getBigUint64(0) as RaftIndex, term: view(found).getBigUint64(8),
    data: found.subarray(STAGED_HEAD_LENGTH),
    ...(values !== null && { values: decodeValues(values) }), ...(inParts !== null && { inParts: true }),
  };
}

/**
 * The writes that stage a snapshot, so that a restart can finish its install. With null, they delete that record.
 *
 * @clause repair/snapshot-adoption
 */
export function staging(snapshot: Snapshot | null): readonly StoreChange[] {
  const value = snapshot && concat(u64be(snapshot.index), u64be(snapshot.term), snapshot.data);
  const inParts = snapshot?.inParts === true;
  return [
    { key: STAGED, value: inParts ? null : value },
    { key: STAGED_IN_PARTS, value: inParts ? value : null },
    { key: STAGED_VALUES, value: null },
  ];
}

/** The row of key check values; empty if there is none. @clause repair/log-decides @throws Refusal `log-unreadable` */
export const readKeyChecks = (store: Pick<Store, 'get'>): Uint8Array =>
  refusingSystem(() => store.get(KEY_CHECKS), unread) ?? new Uint8Array();

/** Replaces that row. @clause repair/log-decides */
export const keyChecksRow = (value: Uint8Array): StoreChange => ({ key: KEY_CHECKS, value });

function bytesOf(value: KeptState[keyof KeptState]): Uint8Array | null {
  if (typeof value === 'bigint') return u64be(value);
  return value === null || value instanceof Uint8Array ? value : encodeReplicatedKeys(value);
}

function bytesAt(store: Pick<Store, 'get'>, key: Uint8Array, length: number, field: string): Uint8Array | null {
  const found = store.get(key);
  if (found !== null && found.length !== length) unreadable(field, `${length} bytes`, `${found.length}`);
  return found;
}

function u64At(store: Pick<Store, 'get'>, key: Uint8Array, field: string): RaftIndex {
  const found = bytesAt(store, key, 8, field);
  return (found === null ? 0n : view(found).getBigUint64(0)) as RaftIndex;
}
