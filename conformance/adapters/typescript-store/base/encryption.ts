/** The node's keys: the KEK, the sidecar that holds the wrapped data keys, epochs and nonces. */
import { createHash } from 'node:crypto';
import type { Place } from '#kit/replica';
import { raiseAppliedIndex, type ApplierParts, type RegistryRows } from 'cutcheck/base/applier';
import { NO_SIDECAR } from 'cutcheck/base/apply-bootstrap';
import { unlessRefused } from 'cutcheck/base/errors';
import * as ids from 'cutcheck/base/ids';
import { importKek, kekUnwrap, type Kek } from 'cutcheck/base/kek';
import { KeyStore } from 'cutcheck/base/key-store';
import { encodeNonce } from 'cutcheck/base/nonce';
import { sidecarKeyId, type Purpose, type SidecarState } from 'cutcheck/base/sidecar';
import { epochAbove } from 'cutcheck/base/sidecar-epochs';
import { hydrateKeyStore } from 'cutcheck/base/sidecar-hydrate';
import { nodeAead } from 'cutcheck/ports/aead-node';
import { systemClock } from 'cutcheck/ports/clock';
import type { Disk } from './disk.js';
import { raftUnwrap, raftWrap } from './formats.js';

export const MAX_EPOCH = 0xffff;

const CIPHER = { aead: nodeAead };

/** A data key of the sidecar. */
export interface Key {
  readonly id: ids.KeyId;
  readonly purpose: string;
  readonly epoch: ids.LocalEpoch;
  readonly active: boolean;
  readonly loaded: boolean;
}

/** The suite starts some nodes without a KEK, or with a wrong one. */
function kekOf({ kek, as }: Place): Kek | null {
  if (as['encryption'] === false || as['kek'] === 'none') return null;
  const bytes = as['kek'] === 'other' ? createHash('sha256').update(kek).digest() : kek;
  return importKek(CIPHER, 'the KEK', bytes);
}

export class Encryption {
  readonly isEnabled: boolean;
  /** The epochs of this run, which make its nonces differ from those of earlier runs. */
  readonly epochs = { storage: ids.localEpoch(0), raft: ids.localEpoch(0) };
  private readonly kek: Kek | null;
  private readonly keyStore = new KeyStore(nodeAead);
  private readonly nodeId16: ids.NodeId16;
  private noncesUsed = 0n;

  constructor(place: Place, private readonly disk: Disk) {
    this.isEnabled = place.as['encryption'] !== false;
    this.kek = kekOf(place);
    this.nodeId16 = ids.narrowNodeId(ids.deriveNodeId(place.node));
  }

  get hasKek(): boolean {
    return this.kek !== null;
  }

  get hasSidecar(): boolean {
    return this.disk.has('sidecar');
  }

  /** Before the bootstrap, an empty sidecar. */
  get sidecar(): SidecarState {
    return this.disk.sidecar.read() ?? NO_SIDECAR;
  }

  /** The index of the cutover entry, or 0 before the cutover. */
  get raftEnvelopeCutoverIndex(): ids.RaftIndex {
    return this.sidecar.raftEnvelopeCutover;
  }

  /** By ascending id. */
  get keys(): Key[] {
    const { keys, active } = this.sidecar;
    const described = [...keys ?? []].map(([name, { purpose, localEpoch }]) => {
      const id = sidecarKeyId(name);
      const loaded = this.keyStore.get(id) !== null;
      return { id, purpose, epoch: localEpoch, active: Object.values(active).includes(id), loaded };
    });
    return described.sort((one, other) => one.id - other.id);
  }

  activeKey(purpose: Purpose): Key | undefined {
    return this.keys.find((key) => key.active && key.purpose === purpose);
  }

  kekOpens({ id }: Key): boolean {
    const { kek } = this;
    const wrapped = this.sidecar.keys?.get(`${id}`)?.wrapped ?? new Uint8Array();
    return kek !== null && unlessRefused(() => kekUnwrap(CIPHER, kek, wrapped)) !== null;
  }

  /** Loads the keys, and durably takes a new epoch for each key that this run encrypts with. */
  start(): void {
    if (this.kek === null) return;
    hydrateKeyStore(CIPHER, this.keyStore, this.kek, this.sidecar);
    this.raiseEpoch('storage');
    if (this.raftEnvelopeCutoverIndex !== 0n) this.raiseEpoch('raft');
  }

  private raiseEpoch(purpose: Purpose): void {
    const { sidecar } = this;
    const name = `${sidecar.active[purpose]}`;
    const key = sidecar.keys?.get(name);
    if (key === undefined) return;
    const localEpoch = epochAbove(key.localEpoch, name, 'base/start-raises-epochs');
    const keys = new Map(sidecar.keys).set(name, { ...key, localEpoch });
    this.disk.sidecar.write({ ...sidecar, keys });
    this.epochs[purpose] = localEpoch;
  }

  /** Durably records in the sidecar that the entry at `index` is applied, with its changes. */
  updateSidecar(index: ids.RaftIndex, changes: Partial<SidecarState>): void {
    const raftAppliedIndex = raiseAppliedIndex(this.sidecar.raftAppliedIndex, index);
    this.disk.sidecar.write({ ...this.sidecar, ...changes, raftAppliedIndex });
  }

  /** Encrypts a payload under the active raft key, with a new nonce. */
  wrap(payload: Uint8Array): Uint8Array {
    this.noncesUsed += 1n;
    const writer = { nodeId16: this.nodeId16, localEpoch: this.epochs.raft };
    const nonce = encodeNonce(writer, ids.writeCount(this.noncesUsed));
    return raftWrap(this.keyStore, this.sidecar.active.raft, nonce, payload);
  }

  /** Decrypts an envelope under the key that it names. */
  unwrap(envelope: Uint8Array): Uint8Array {
    return raftUnwrap(this.keyStore, envelope);
  }

  /** What the appliers of `cutcheck/base` read and write. */
  applierParts(rows: RegistryRows): ApplierParts {
    const { kek, keyStore: keys, epochs, disk: { sidecar } } = this;
    return { kek, keys, sidecar, rows, epochs, clock: systemClock, installer: null, keepView() {} };
  }
}
