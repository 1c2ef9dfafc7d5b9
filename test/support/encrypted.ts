/** A node of one voter that gets keys, and both envelopes. */
import type { AdminRequest, AdminResponse, AdminRpc } from '../../src/6E-1/admin-messages.js';
import type { SoloNode } from '../../src/group/solo.js';
import { wrapped } from './replica-logs.js';

export async function encrypted(node: SoloNode): Promise<void> {
  const ask = async <Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>): Promise<AdminResponse<Rpc>> => {
    const answer = await node.admin(rpc, request, new AbortController().signal);
    if (answer.is !== 'response') throw new Error(`${rpc} was refused`);
    return answer.response;
  };
  const { fullNodeId, localEpoch } = await ask('GetCapability', {});
  const proposer = { proposerNodeId: fullNodeId, proposerLocalEpoch: localEpoch };
  await ask('BootstrapEncryption', {
    storageDekId: 7, wrappedStorageDek: wrapped(7), raftDekId: 8, wrappedRaftDek: wrapped(8), writerBatch: [{ fullNodeId, localEpoch }],
  });
  await ask('EnableStorageEnvelope', proposer);
  await ask('EnableRaftEnvelope', proposer);
}
