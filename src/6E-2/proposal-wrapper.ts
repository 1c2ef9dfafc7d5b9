/**
 * What one run wraps its proposals with: its raft key, its nonces and its registration.
 *
 * AES-GCM leaks plaintext if a nonce repeats under one key (finding H24). So a run takes every nonce from one counter,
 * and notes under which keys it has registered its epoch.
 *
 * Implements the state behind spec/6E-2/wrap-on-propose.md. Its steps are in wrap-on-propose.ts.
 *
 * Sources: Design document §2.1. Behaviour as in parent design §4.1, Stage 7.
 */
import { refuse } from '../base/errors.js';
import type { Formats } from '../base/formats.js';
import type { WriterRow } from '../base/fsm-entries.js';
import {
  narrowNodeId, type FullNodeId, type KeyId, type LocalEpoch, type RaftIndex, type WriteCount,
} from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { NonceFactory } from '../base/nonce.js';
import { checkCutoverKey } from './start-up.js';
import { wrapOnPropose } from './wrap-on-propose.js';

/**
 * The wrapper of one run. Applying the cutover entry or a rotation installs its key.
 *
 * @clause 6E-2/wrap-switch 6E-2/writer-registered 6E-2/start-up-sets-switch base/nonce-factories-apart
 */
export class ProposalWrapper {
  readonly #formats: WrapperFormats;
  readonly #wrapping: Wrapping;
  /** One factory for the epoch of this wrapper, whichever raft key is active. */
  readonly #nonces: Pick<NonceFactory, 'next'>;
  /** The keys under which this run has registered. */
  readonly #registered = new Set<KeyId>();
  #cutover: RaftIndex;
  #raftKey: KeyId;

  /** @throws Refusal `raft-key-absent` for a cutover without a key */
  constructor(formats: WrapperFormats, wrapping: Wrapping) {
    // If a cutover is recorded, the switch is on from the start, and needs a key.
    const active = { storage: 0 as KeyId, raft: wrapping.raftKey };
    checkCutoverKey({ raftEnvelopeCutover: wrapping.cutover, active });
    this.#formats = formats;
    this.#wrapping = wrapping;
    const pin = { nodeId16: narrowNodeId(wrapping.nodeId), localEpoch: wrapping.raftEpoch };
    this.#nonces = formats.nonceFactory(pin, wrapping.consumed ?? 0n as WriteCount);
    this.#cutover = wrapping.cutover;
    this.#raftKey = wrapping.raftKey;
  }

  /** The cutover that was installed last; 0 if there is none. */
  get cutover(): RaftIndex {
    return this.#cutover;
  }

  /** The raft key that was installed last; 0 before the first. */
  get raftKey(): KeyId {
    return this.#raftKey;
  }

  /** Does the wrapper know of a registration of this run under the key? */
  isRegistered(dekId: KeyId): boolean {
    return this.#registered.has(dekId);
  }

  /** The registry row with which this run registers under the installed key. */
  get row(): WriterRow {
    return { dekId: this.#raftKey, fullNodeId: this.#wrapping.nodeId, localEpoch: this.#wrapping.raftEpoch };
  }

  /** `wrapOnPropose` for a wrapper outside a node: an installed cutover stands for the switch. */
  wrap(payload: Uint8Array): Uint8Array {
    return wrapOnPropose(this.#cutover !== 0n, this, payload, () => {}).payload;
  }

  /**
   * Does only step 3: it checks neither the switch nor the registration.
   *
   * @throws Refusal `write-count-exhausted`, `key-not-loaded`
   */
  seal(raftKey: KeyId, payload: Uint8Array): Uint8Array {
    const { keys } = this.#wrapping;
    if (keys === null) return refuseWithoutCipher(raftKey);
    return this.#formats.raftWrap(keys, raftKey, this.#nonces.next(), payload);
  }

  /** Notes a committed registration of this node. It ignores one for another epoch, which belongs to another run. */
  registered(dekId: KeyId, epoch: LocalEpoch): void {
    if (dekId !== 0 && epoch === this.#wrapping.raftEpoch) this.#registered.add(dekId);
  }

  /**
   * Takes the raft key while the cutover entry is applied, or a rotation after it. This does not set the switch.
   *
   * @throws Refusal `argument-zero`: then nothing has changed
   */
  install(cutover: RaftIndex, raftKey: KeyId): void {
    checkInstall(cutover, raftKey);
    if (this.#wrapping.committed(raftKey, this.#wrapping.raftEpoch)) this.#registered.add(raftKey);
    this.#raftKey = raftKey;
    this.#cutover = cutover;
  }

  /**
   * Takes the new raft key after a rotation. Before the cutover it does nothing, because nothing is wrapped yet.
   *
   * @throws Refusal `argument-zero`
   */
  rotate(raftKey: KeyId): void {
    if (this.#cutover !== 0n) this.install(this.#cutover, raftKey);
  }
}

/**
 * Refuses to install a key without a cutover, or a cutover without a key.
 *
 * @clause 6E-2/wrap-switch
 * @throws Refusal `argument-zero`
 */
export function checkInstall(cutover: RaftIndex, raftKey: KeyId): void {
  const clause = '6E-2/wrap-switch';
  if (cutover === 0n) refuse('argument-zero', { clause, field: 'cutover', expected: 'an index', got: '0' });
  if (raftKey === 0) refuse('argument-zero', { clause, field: 'raft key', expected: 'a key', got: '0' });
}

const refuseWithoutCipher = (raftKey: KeyId): never => refuse('key-not-loaded', {
  clause: '6E-2/wrap-switch', field: 'cipher', expected: `one with key ${raftKey}`, got: 'none',
});

type WrapperFormats = Pick<Formats, 'raftWrap' | 'nonceFactory'>;

/** The node that wraps its proposals. */
export interface Wrapping {
  /** Null if it has no cipher. Then it cannot wrap. */
  readonly keys: KeyStore | null;
  readonly nodeId: FullNodeId;
  /** The raft epoch of this run. */
  readonly raftEpoch: LocalEpoch;
  /** Its nonces begin after this count. Default: 0. */
  readonly consumed?: WriteCount;
  /** The cutover index and the raft key at the start; 0 if there is none. */
  readonly cutover: RaftIndex;
  readonly raftKey: KeyId;
  /** Is this node registered under the key with exactly this epoch? `install` asks it. */
  readonly committed: (dekId: KeyId, epoch: LocalEpoch) => boolean;
}
