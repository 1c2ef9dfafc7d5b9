/**
 * Kept state: what the store of a state machine has beside the rows of the registry and the values of clients, as one record.
 *
 * Implements the layout of base/applied-index (spec/base/replica.md): each field stands under a key of its own, and a batch has
 * those that changed.
 */
import { concat, u64be, view } from '../base/bytes.js';
import { Refusal, refuse, refusingSystem } from '../base/errors.js';
import type { Millis, RaftIndex } from '../base/ids.js';
import { decodeReplicatedKeys, encodeReplicatedKeys, NO_KEYS, REPLICATED_KEYS_LENGTH, type ReplicatedKeys } from '../base/replicated-keys.js';
import type { Store, StoreChange } from '../ports/store.js';
import { decodeValues, type Snapshot } from './value-rows.js';

export type { Snapshot } from './value-rows.js';

/** The state as of one entry. */
export interface KeptState {
  readonly applied: RaftIndex;
  /** A digest over all payloads that were applied. */
  readonly chain: Uint8Array;
  /** The last entry that wrote rows of the registry; 0: none did. */
  readonly rowsMark: RaftIndex;
  /** The last entry that leaves a sidecar; 0: none does. */
  readonly sidecarMark: RaftIndex;
  /** The cutover that an applied entry has recorded in the sidecar; 0: none has. */
  readonly cutover: RaftIndex;
  readonly keys: ReplicatedKeys;
  /** The header of the newest snapshot, which stands for the beginning of the log; null: there is none. */
  readonly header: Uint8Array | null;
  /** The last entry for which it stands; 0 also where a version that did not keep it has written the header. */
  readonly headerAt: RaftIndex;
  /** The lease ceiling that this snapshot left. */
  readonly ceiling: Millis;
}

const CHAIN_LENGTH = 32;
const STAGED_HEAD_LENGTH = 16; // index, term

const text = (key: string): Uint8Array => new TextEncoder().encode(key);
const KEY: Readonly<Record<keyof KeptState, Uint8Array>> = {
  applied: text('applied'), chain: text('chain'), rowsMark: text('rows-mark'), sidecarMark: text('sidecar-mark'), cutover: text('cutover'), keys: text('keys'),
  header: text('snapshot-header'), headerAt: text('snapshot-index'), ceiling: text('snapshot-ceiling'),
};
/** A snapshot that is being installed, without values; with them, which stand beside it in parts; and those of versions before there were parts. */
const STAGED = text('snapshot');
const STAGED_IN_PARTS = text('snapshot-in-parts');
const STAGED_VALUES = text('snapshot-values');
/** The key check values belong to this node alone, so they are in no snapshot and no digest. */
const KEY_CHECKS = text('key-checks');

/**
 * The store has something else there than this layout.
 *
 * @clause base/applied-index
 * @throws Refusal `log-unreadable`
 */
export const unreadable = (field: string, expected: string, got: string): never =>
  refuse('log-unreadable', { clause: 'base/applied-index', field, expected, got });

/** @clause base/applied-index */
export const unread = (got: string): Refusal => new Refusal('log-unreadable', { clause: 'base/applied-index', field: 'state', expected: 'a store that can be read', got });

/**
 * The state that a store holds; that of the beginning where it has none.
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
 * What a batch has to change in a store that holds one state, so that it holds another.
 *
 * @clause base/applied-index
 */
export const changesBetween = (before: KeptState, after: KeptState): readonly StoreChange[] =>
  (Object.keys(KEY) as (keyof KeptState)[]).filter((name) => after[name] !== before[name]).map((name) => ({ key: KEY[name], value: bytesOf(after[name]) }));

/**
 * The snapshot whose installation is not done; null when there is none.
 *
 * @clause repair/snapshot-adoption
 * @throws Refusal `log-unreadable`
 */
export function readStaged(store: Pick<Store, 'get'>): Snapshot | null {
  const inParts = refusingSystem(() => store.get(STAGED_IN_PARTS), unread);
  const found = inParts ?? refusingSystem(() => store.get(STAGED), unread);
  if (found === null) return null;
  if (found.length < STAGED_HEAD_LENGTH) unreadable('snapshot', `at least ${STAGED_HEAD_LENGTH} bytes`, `${found.length}`);
  const values = inParts === null ? refusingSystem(() => store.get(STAGED_VALUES), unread) : null;
  return {
    index: view(found).getBigUint64(0) as RaftIndex, term: view(found).getBigUint64(8), data: found.subarray(STAGED_HEAD_LENGTH),
    ...(values !== null && { values: decodeValues(values) }), ...(inParts !== null && { inParts: true }),
  };
}

/**
 * Puts a snapshot aside, or takes it away.
 *
 * @clause repair/snapshot-adoption
 */
export function staging(snapshot: Snapshot | null): readonly StoreChange[] {
  const value = snapshot && concat(u64be(snapshot.index), u64be(snapshot.term), snapshot.data);
  const inParts = snapshot?.inParts === true;
  return [{ key: STAGED, value: inParts ? null : value }, { key: STAGED_IN_PARTS, value: inParts ? value : null }, { key: STAGED_VALUES, value: null }];
}

/** The row of key check values; empty if there is none. @clause repair/log-decides @throws Refusal `log-unreadable` */
export const readKeyChecks = (store: Pick<Store, 'get'>): Uint8Array =>
  refusingSystem(() => store.get(KEY_CHECKS), unread) ?? new Uint8Array();

/** Replaces that row. @clause repair/log-decides */
export const keyChecksRow = (value: Uint8Array): StoreChange => ({ key: KEY_CHECKS, value });

const bytesOf = (value: KeptState[keyof KeptState]): Uint8Array | null =>
  typeof value === 'bigint' ? u64be(value) : value === null || value instanceof Uint8Array ? value : encodeReplicatedKeys(value);

function bytesAt(store: Pick<Store, 'get'>, key: Uint8Array, length: number, field: string): Uint8Array | null {
  const found = store.get(key);
  if (found !== null && found.length !== length) unreadable(field, `${length} bytes`, `${found.length}`);
  return found;
}

function u64At(store: Pick<Store, 'get'>, key: Uint8Array, field: string): RaftIndex {
  const found = bytesAt(store, key, 8, field);
  return (found === null ? 0n : view(found).getBigUint64(0)) as RaftIndex;
}
