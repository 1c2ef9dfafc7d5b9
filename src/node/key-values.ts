/**
 * Key-value requests: the smallest thing that a node can have to lose. A put is one request, and its value stands in the store of the state
 * machine as the storage layer has it: clear, or sealed once the storage envelope is active.
 *
 * Uses base/write-decision and base/read-sealed (spec/base/storage-envelope.md, storage-read.md). There is one version of each value, at
 * commit timestamp 0, and none expires.
 */
import { concat, u32be, view } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import { narrowNodeId, type Millis } from '../base/ids.js';
import type { NonceFactory } from '../base/nonce.js';
import { storageView, type StorageView } from '../base/applier.js';
import { storeKey } from '../base/storage-envelope.js';
import { systemRandom } from '../ports/random.js';
import { scanRows, type Store, type StoreChange } from '../ports/store.js';
import type { Design } from './design.js';
import type { RequestParts, Requests } from './requests.js';

const SINGLE_REQUEST = 0x00;
const KEY_AT = 5; // tag, length of the key
/** In front of the keys of clients, so that none is one of the state machine's own. */
const PREFIX = new TextEncoder().encode('value|');
const BEHIND = new TextEncoder().encode('value}');
const ALWAYS = 0n as Millis;

/**
 * Every stored value, with the store key that its encryption authenticates.
 *
 * @clause base/store-key
 */
export async function* storedValues(store: Store): AsyncGenerator<KeyValue> {
  for await (const page of scanRows(store, PREFIX, BEHIND)) {
    for (const [key, value] of page) yield { key: key.subarray(PREFIX.length), value };
  }
}

/** One key and its value. */
export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * The payload of a put: `00 ‖ length of the key u32 ‖ key ‖ value`.
 *
 * @clause base/first-byte-dispatch
 */
export const encodePut = ({ key, value }: KeyValue): Uint8Array => concat(Uint8Array.of(SINGLE_REQUEST), u32be(key.length), key, value);

/**
 * Key and value of a put, as views into the payload.
 *
 * @clause base/first-byte-dispatch
 * @throws Refusal `request-protobuf`
 */
export function decodePut(payload: Uint8Array): KeyValue {
  const end = payload.length < KEY_AT ? Infinity : KEY_AT + view(payload).getUint32(1);
  if (payload[0] !== SINGLE_REQUEST || end > payload.length) {
    refuse('request-protobuf', { clause: 'base/first-byte-dispatch', field: 'request', expected: 'a put', got: `${payload.length} bytes that do not decode as a put` });
  }
  return { key: payload.subarray(KEY_AT, end), value: payload.subarray(end) };
}

/**
 * The values of one replica.
 *
 * @clause base/write-decision base/read-sealed base/storage-view repair/copies-apart repair/nothing-readable
 */
export class KeyValues implements Requests {
  readonly rows = [PREFIX, BEHIND] as const;
  readonly #design: Design;
  readonly #parts: RequestParts;
  /** Counted under the storage epoch of this load. */
  readonly #nonces: Pick<NonceFactory, 'next'>;
  #view: StorageView;

  /** @throws Refusal of a sidecar that cannot be read */
  constructor(design: Design, parts: RequestParts) {
    this.#design = design;
    this.#parts = parts;
    const consumed = design.usedAtFirst(parts.random ?? systemRandom);
    this.#nonces = design.formats.nonceFactory({ nodeId16: narrowNodeId(parts.nodeId), localEpoch: parts.epochs.storage }, consumed);
    this.#view = storageView(parts.sidecar.read());
  }

  /**
   * Turns a write into a change of the store. After the storage cutover, `writeValue` encrypts its value. The log holds
   * the value too, and there the whole proposal is wrapped after the cutover of the log.
   *
   * @main repair/nothing-readable
   */
  take(payload: Uint8Array): readonly StoreChange[] {
    const { key: userKey, value } = decodePut(payload);
    const key = storeKey(userKey, ALWAYS);
    const { storageKey: activeKey, storageActive: cutoverGate } = this.#view;
    const site = { keys: this.#parts.keys, nonces: this.#nonces, activeKey, cutoverGate, registrationGate: null, path: 'replicated' } as const;
    return [{ key: concat(PREFIX, key), value: this.#design.formats.writeValue(site, key, { value, expireAt: ALWAYS }) }];
  }

  keepView(view: StorageView): void {
    this.#view = view;
  }

  /**
   * The value of a key as it was last applied; null: there is none.
   *
   * @throws Refusal `stored-value-integrity`, `key-not-loaded`, `cipher-absent`, of the header
   */
  get(userKey: Uint8Array): Uint8Array | null {
    const stored = this.#parts.store.get(concat(PREFIX, storeKey(userKey, ALWAYS)));
    if (stored === null) return null;
    const read = this.#design.formats.readValue(this.#parts.keys, { userKey, commitTs: ALWAYS, stored, readTs: ALWAYS });
    return read.found ? read.value : null;
  }
}
