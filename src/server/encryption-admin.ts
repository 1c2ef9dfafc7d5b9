/** The admin service of a node. One handler serves all its calls, and makes gRPC answers of theirs. The steps of each call are in `CALLS` (6E-1/admin-service.ts). */
import { GRPC_CODES, type AdminAnswer } from '../6E-1/admin-answers.js';
import { ADMIN_RPCS, type AdminRequest, type AdminRpc } from '../6E-1/admin-messages.js';
import { deriveNodeId } from '../base/ids.js';
import type { GroupNode } from '../group/group-node.js';
import { unlessItFails } from './failures.js';
import { CallError, type Answered, type Handlers } from './server.js';
import type { AdminCalls } from './services.js';
import type { Whereabouts } from './standing.js';

/**
 * @param members knows the address of the leader, for the answer to a call that only the leader takes
 * @param tell takes a message if the request names another proposer than the node has registered
 */
export const adminHandlers = (node: GroupNode, members: Whereabouts, tell: (line: string) => void): Handlers<AdminCalls> =>
  Object.fromEntries((Object.keys(ADMIN_RPCS) as AdminRpc[]).map((rpc) => [rpc, async (request: AdminRequest, gone: AbortSignal) => {
    const answer = await unlessItFails(() => node.admin(rpc, request, gone));
    const proposer = answer.trailers['cutcheck-proposer'];
    // Only another node is reported. Another epoch is not, because an operator cannot know it for certain.
    // Neither is this node: `cutcheck admin` names the node that it calls, which may pass the call on to the leader.
    const own = deriveNodeId(node.name);
    if (proposer !== undefined && 'proposerNodeId' in request && request.proposerNodeId !== own && !proposer.startsWith(`${request.proposerNodeId}/`)) {
      tell(`${rpc}: the request names ${request.proposerNodeId} as proposer, and ${proposer} was registered`);
    }
    const { leader } = node.standing;
    const elsewhere = answer.is === 'refusal' && answer.refusal?.reason === 'not-leader' && leader !== null && leader !== node.name;
    return answered(answer, elsewhere ? members.addressOf(leader) : null);
  }])) as unknown as Handlers<AdminCalls>;

function answered(answer: AdminAnswer, leader: string | null): Answered<object> {
  const trailers = { ...answer.trailers, ...(leader !== null && { 'cutcheck-leader': leader }) };
  if (answer.is === 'refusal') throw new CallError(GRPC_CODES[answer.code], answer.message, trailers);
  return { response: answer.response, trailers };
}
