/**
 * The operator's side of the calls. It asks the node for everything that the node knows, so that the operator need not type it. Data keys
 * are made here, and wrapped before they are sent. The KEK is never sent.
 */
import { status } from '@grpc/grpc-js';
import { ADMIN_PURPOSE, adminMessage, type AdminMessage, type AdminRequest, type AdminResponse, type AdminRpc } from '../6E-1/admin-messages.js';
import type { Kek } from '../base/kek.js';
import type { Purpose } from '../base/sidecar.js';
import { KEY_LENGTH } from '../ports/aead.js';
import { systemRandom } from '../ports/random.js';
import { decodeMembers } from '../ports/raft-core-members.js';
import { CallFailed } from './client.js';
import type { Caller } from './group-client.js';
import { adminService, groupService } from './services.js';

/** A writer and its epoch. */
export type Writer = AdminMessage<'WriterRegistryEntry'>;

/** A data key to be brought: its id, and the key under the KEK. */
export interface WrappedKey {
  readonly id: number;
  readonly wrapped: Uint8Array;
}

const PURPOSES: Readonly<Record<Purpose, number>> = { storage: ADMIN_PURPOSE.PURPOSE_STORAGE, raft: ADMIN_PURPOSE.PURPOSE_RAFT };

/** A new data key under a KEK. Its plain bytes are gone when this returns. */
export function newKey(kek: Kek, id: number): WrappedKey {
  const dek = systemRandom(KEY_LENGTH);
  try {
    return { id, wrapped: kek.wrap(dek, systemRandom) };
  } finally {
    dek.fill(0);
  }
}

/** The calls to one node. Every one throws CallFailed as the client does. */
export class Operator {
  readonly #client: Caller;

  constructor(client: Caller) {
    this.#client = client;
  }

  async capability(): Promise<AdminMessage<'CapabilityReport'>> {
    return await this.#ask('GetCapability', adminMessage('Empty'));
  }

  async sidecar(): Promise<AdminMessage<'SidecarStateReport'>> {
    return await this.#ask('GetSidecarState', adminMessage('Empty'));
  }

  /** The active storage key and raft key of the node's sidecar, as they are wrapped there. */
  async activeKeys(): Promise<readonly [WrappedKey, WrappedKey]> {
    const { activeStorageId, activeRaftId, wrappedDeksById } = await this.sidecar();
    const keyOf = (id: number): WrappedKey => ({ id, wrapped: wrappedDeksById.get(id) ?? new Uint8Array() });
    return [keyOf(activeStorageId), keyOf(activeRaftId)];
  }

  /** All members of the group: the node that is called in the epoch in which it would write, the others in their first. */
  async members(): Promise<readonly Writer[]> {
    const self = await this.#self();
    try {
      const { voters, learners } = decodeMembers((await this.#client.call(groupService, 'Members', {})).response.kept);
      return [self, ...[...voters, ...learners].filter((id) => id !== self.fullNodeId).map((fullNodeId) => ({ fullNodeId, localEpoch: 0 }))];
    } catch (error) {
      // Others serve the same admin calls, and know nothing of these.
      if (error instanceof CallFailed && error.code === status.UNIMPLEMENTED) return [self];
      throw error;
    }
  }

  /** The first two keys. @param writers null: all members */
  async bootstrap(storage: WrappedKey, raft: WrappedKey, writers: readonly Writer[] | null = null): Promise<AdminResponse<'BootstrapEncryption'>> {
    return await this.#ask('BootstrapEncryption', {
      storageDekId: storage.id, wrappedStorageDek: storage.wrapped, raftDekId: raft.id, wrappedRaftDek: raft.wrapped, writerBatch: writers ?? await this.members(),
    });
  }

  async rotate(purpose: Purpose, key: WrappedKey): Promise<AdminResponse<'RotateDEK'>> {
    return await this.#ask('RotateDEK', { purpose: PURPOSES[purpose], newDekId: key.id, wrappedNewDek: key.wrapped, ...await this.#proposer() });
  }

  async register(dekId: number, writer: Writer | null = null): Promise<AdminResponse<'RegisterEncryptionWriter'>> {
    return await this.#ask('RegisterEncryptionWriter', { dekId, writers: [writer ?? await this.#self()] });
  }

  async enableStorage(proposer: Writer | null = null): Promise<AdminResponse<'EnableStorageEnvelope'>> {
    return await this.#ask('EnableStorageEnvelope', await this.#proposer(proposer));
  }

  /** The cutover. */
  async enableRaft(proposer: Writer | null = null): Promise<AdminResponse<'EnableRaftEnvelope'>> {
    return await this.#ask('EnableRaftEnvelope', await this.#proposer(proposer));
  }

  async #self(): Promise<Writer> {
    const { fullNodeId, localEpoch } = await this.capability();
    return { fullNodeId, localEpoch };
  }

  async #proposer(given: Writer | null = null): Promise<{ readonly proposerNodeId: bigint; readonly proposerLocalEpoch: number }> {
    const { fullNodeId, localEpoch } = given ?? await this.#self();
    return { proposerNodeId: fullNodeId, proposerLocalEpoch: localEpoch };
  }

  async #ask<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>): Promise<AdminResponse<Rpc>> {
    return (await this.#client.call(adminService, rpc, request)).response;
  }
}
