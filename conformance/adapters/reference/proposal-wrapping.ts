/** Answers the group `proposal-wrapping` of the format `raft-envelope` with the wrapper of the reference. */
import { hex } from '../../../src/base/bytes.js';
import { deriveNodeId, keyId, localEpoch, raftIndex } from '../../../src/base/ids.js';
import { ProposalWrapper } from '../../../src/6E-2/proposal-wrapper.js';
import type { raftEnvelope, WrapperOperation } from '../../protocol/formats/raft-envelope.js';
import { loadKeys } from './aead-envelope.js';
import { attempt, bytes, type Handlers } from './handlers.js';
import type { Design } from '../../../src/node/design.js';
import type { Aead } from '../../../src/ports/aead.js';

export const proposalWrappingHandler = (aead: Aead, design: Design): Pick<Handlers<typeof raftEnvelope>, 'proposal-wrapping'> => ({
  'proposal-wrapping': ({ raft_id, raft_epoch, keys, start_cutover, start_raft_dek_id, commits, operations = [] }) => {
    const wrapper = new ProposalWrapper(design.formats, {
      keys: loadKeys(aead, keys), nodeId: deriveNodeId(raft_id), raftEpoch: localEpoch(raft_epoch),
      cutover: raftIndex(BigInt(start_cutover)), raftKey: keyId(start_raft_dek_id), committed: () => commits === 'known',
    });
    return {
      outcomes: operations.map((operation) => {
        const verdict = attempt(() => done(wrapper, operation));
        return { ...verdict, dispatch_cutover: `${design.dispatchBoundary(wrapper.cutover)}` };
      }),
    };
  },
});

function done(wrapper: ProposalWrapper, operation: WrapperOperation): { sent?: 'clear' | 'sealed'; envelope?: string } {
  switch (operation.op) {
    case 'propose': {
      const payload = bytes(operation.payload);
      const sent = wrapper.wrap(payload);
      return sent === payload ? { sent: 'clear' } : { sent: 'sealed', envelope: hex(sent) };
    }
    case 'mark':
      wrapper.registered(keyId(operation.dek_id), localEpoch(operation.local_epoch));
      return {};
    case 'install':
      wrapper.install(raftIndex(BigInt(operation.cutover)), keyId(operation.raft_dek_id));
      return {};
    case 'rotate':
      wrapper.rotate(keyId(operation.raft_dek_id));
      return {};
  }
}
