/**
 * The form of the requests: the checks that do not depend on the state of the cluster, in their order.
 *
 * Implements 6E-1/admin-requests and the part of 6E-1/epoch-in-range that is about requests (spec/6E-1/admin-service.md,
 * spec/6E-1/enable-raft-envelope.md).
 *
 * Sources: Design document §3.3.
 */
import type { ClauseId } from '../../spec/clauses.js';
import { refuse } from '../base/errors.js';
import { narrowNodeId, type FullNodeId, type LocalEpoch } from '../base/ids.js';
import type { AdminMessage, AdminRequest } from './admin-messages.js';
import { ADMIN_PURPOSE } from './admin-messages.js';
import type { Proposer } from './admin-node.js';

const CLAUSE = '6E-1/admin-requests';
const MOST_WRAPPED = 4096;
/** A bootstrap entry has at most 16384 registry rows, and each writer gets two. */
const MOST_WRITERS = 16384 / 2;
const U16_MAX = 0xffff;

/** @throws Refusal `proposer-absent` */
function checkNode(id: bigint, field: string): FullNodeId {
  if (id === 0n) refuse('proposer-absent', { clause: CLAUSE, field, expected: 'the id of a node', got: '0' });
  return id as FullNodeId;
}

/**
 * Checks the epoch of a request or of a member. It has 32 bits in a message, and 16 bits where it is stored.
 * `checkMemberEpoch` also compares a member's epoch with its registry row.
 *
 * @main 6E-1/epoch-in-range
 * @throws Refusal `local-epoch-out-of-range`
 */
export function checkEpoch(epoch: number, field: string, clause: ClauseId = '6E-1/epoch-in-range'): LocalEpoch {
  if (epoch > U16_MAX) refuse('local-epoch-out-of-range', { clause, field, expected: `at most ${U16_MAX}`, got: `${epoch}` });
  return epoch as LocalEpoch;
}

function checkKeyId(id: number, field: string): void {
  if (id === 0) refuse('key-id-reserved', { clause: CLAUSE, field, expected: '1 or more', got: '0' });
}

function checkWrapped({ length }: Uint8Array, field: string): void {
  if (length === 0 || length > MOST_WRAPPED) refuse('wrapped-key-size', { clause: CLAUSE, field, expected: `1 to ${MOST_WRAPPED} bytes`, got: `${length}` });
}

/**
 * The proposer that a cutover of either envelope names.
 *
 * @clause 6E-1/admin-requests 6E-1/epoch-in-range
 * @throws Refusal `proposer-absent`, `local-epoch-out-of-range`
 */
export const checkProposer = (request: AdminRequest<'EnableRaftEnvelope' | 'EnableStorageEnvelope'>): Proposer => ({
  // 1. The id. 2. The epoch.
  fullNodeId: checkNode(request.proposerNodeId, 'proposer_node_id'), localEpoch: checkEpoch(request.proposerLocalEpoch, 'proposer_local_epoch'),
});

/**
 * A rotation, and the proposer that it names.
 *
 * @clause 6E-1/admin-requests 6E-1/epoch-in-range
 * @throws Refusal `purpose-unknown`, `key-id-reserved`, `wrapped-key-size`, `local-epoch-out-of-range`, `proposer-absent`
 */
export function checkRotation({ purpose, newDekId, wrappedNewDek, proposerNodeId, proposerLocalEpoch }: AdminRequest<'RotateDEK'>): Proposer {
  // 1. Purpose.
  if (purpose !== ADMIN_PURPOSE.PURPOSE_STORAGE && purpose !== ADMIN_PURPOSE.PURPOSE_RAFT) {
    refuse('purpose-unknown', { clause: CLAUSE, field: 'purpose', expected: 'PURPOSE_STORAGE or PURPOSE_RAFT', got: `${purpose}` });
  }
  // 2. and 3. The key.
  checkKeyId(newDekId, 'new_dek_id');
  checkWrapped(wrappedNewDek, 'wrapped_new_dek');
  // 4. and 5. The proposer; here the epoch comes first.
  const localEpoch = checkEpoch(proposerLocalEpoch, 'proposer_local_epoch');
  return { fullNodeId: checkNode(proposerNodeId, 'proposer_node_id'), localEpoch };
}

/**
 * A registration: of one writer.
 *
 * @clause 6E-1/admin-requests 6E-1/epoch-in-range
 * @throws Refusal `key-id-reserved`, `writers-count`, `local-epoch-out-of-range`, `proposer-absent`
 */
export function checkRegistration({ dekId, writers }: AdminRequest<'RegisterEncryptionWriter'>): Proposer {
  // 1. The key.
  checkKeyId(dekId, 'dek_id');
  // 2. One writer.
  const [writer] = writers;
  if (writer === undefined || writers.length !== 1) return refuse('writers-count', { clause: CLAUSE, field: 'writers', expected: 'one', got: `${writers.length}` });
  // 3. and 4. Its epoch, then its id.
  const localEpoch = checkEpoch(writer.localEpoch, 'local_epoch');
  return { fullNodeId: checkNode(writer.fullNodeId, 'full_node_id'), localEpoch };
}

/**
 * A bootstrap, and its writers.
 *
 * @main 6E-1/admin-requests
 * @clause 6E-1/epoch-in-range
 * @throws Refusal `key-id-reserved`, `key-ids-equal`, `wrapped-key-size`, `writers-count`, `proposer-absent`, `local-epoch-out-of-range`,
 *   `writer-twice`, `node-id-collision`
 */
export function checkBootstrap(request: AdminRequest<'BootstrapEncryption'>): readonly Proposer[] {
  const { storageDekId, raftDekId, wrappedStorageDek, wrappedRaftDek, writerBatch } = request;
  // 1. and 2. The ids of the keys.
  checkKeyId(storageDekId, 'storage_dek_id');
  checkKeyId(raftDekId, 'raft_dek_id');
  if (storageDekId === raftDekId) refuse('key-ids-equal', { clause: CLAUSE, field: 'raft_dek_id', expected: 'another than storage_dek_id', got: `${raftDekId}` });
  // 3. The keys.
  checkWrapped(wrappedStorageDek, 'wrapped_storage_dek');
  checkWrapped(wrappedRaftDek, 'wrapped_raft_dek');
  // 4. The number of writers.
  if (writerBatch.length === 0 || writerBatch.length > MOST_WRITERS) {
    refuse('writers-count', { clause: CLAUSE, field: 'writer_batch', expected: `1 to ${MOST_WRITERS}`, got: `${writerBatch.length}` });
  }
  // 5. Each writer, also compared with the earlier ones.
  return checkWriters(writerBatch);
}

function checkWriters(batch: readonly AdminMessage<'WriterRegistryEntry'>[]): readonly Proposer[] {
  const taken = new Map<number, bigint>();
  return batch.map((writer, at) => {
    const field = `writer_batch[${at}]`;
    const fullNodeId = checkNode(writer.fullNodeId, `${field}.full_node_id`);
    const localEpoch = checkEpoch(writer.localEpoch, `${field}.local_epoch`);
    const narrow = narrowNodeId(fullNodeId);
    const before = taken.get(narrow);
    if (before === fullNodeId) refuse('writer-twice', { clause: CLAUSE, field, expected: 'another than those before it', got: `${fullNodeId}` });
    if (before !== undefined) {
      refuse('node-id-collision', { clause: CLAUSE, field, expected: `one that differs from ${before} in the low 16 bits`, got: `${fullNodeId}` });
    }
    taken.set(narrow, fullNodeId);
    return { fullNodeId, localEpoch };
  });
}
