/** A node that is started with `--join` on a new directory asks the group for its members. */
import { setTimeout as after } from 'node:timers/promises';
import { Metadata, status } from '@grpc/grpc-js';
import { InputError } from '../../spec/common/errors.js';
import { REPLACE_MEMBER } from '../../spec/reasons.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import type { KeptMembers } from '../group/core-start.js';
import { decodeMembers } from '../ports/raft-core-members.js';
import { CallFailed } from './client.js';
import { GroupClient } from './group-client.js';
import { FIRST_GROUP } from './groups.js';
import type { Peer } from './peers.js';
import type { TlsMaterial } from './server.js';
import { groupService } from './services.js';

/** How long the node waits for an answer from a member. */
const JOIN_MS = 10_000;
/** How long a follower may take to apply a removal that its leader has just acknowledged. */
const REMOVAL_MS = 2_000;
const AGAIN_MS = 200;

interface JoiningNode {
  readonly data: string;
  readonly raftId: string;
  readonly peers: readonly Peer[];
  readonly tls: TlsMaterial | null;
}

/**
 * The members with which the node begins. A voter must not begin anew: it would vote without the entries that it has
 * acknowledged. Only the first group is checked, because an added group lists its voters before they have it.
 *
 * @throws CallFailed if no member answers; InputError if the node is a voter already
 */
export async function membersToJoin(group: string, node: JoiningNode): Promise<KeptMembers> {
  const { data, raftId } = node;
  const deadline = performance.now() + REMOVAL_MS;
  do {
    const kept = await membersOf(group, node);
    const isVoter = decodeMembers(kept.members).voters.includes(deriveNodeId(raftId));
    if (!isVoter || group !== FIRST_GROUP) return kept;
    await after(AGAIN_MS);
  } while (performance.now() < deadline);
  throw new InputError(`the node did not start: ${raftId} is a voter of the group already, and ${data} has neither its `
    + `votes nor its log, so acknowledged writes could be lost. Check --id and --data. ${REPLACE_MEMBER}`);
}

/** @throws CallFailed */
async function membersOf(group: string, { peers, tls }: JoiningNode): Promise<KeptMembers> {
  const [first, ...others] = peers.map(({ address }) => address);
  if (first === undefined) throw new Error('a node that joins a group needs one of its members');
  const client = new GroupClient([first, ...others], { tls, timeoutMs: JOIN_MS, group });
  try {
    const why = await client.unreached();
    if (why) throw new CallFailed('Members', { code: status.UNAVAILABLE, details: why, metadata: new Metadata() });
    const { response: { index, kept } } = await client.call(groupService, 'Members', {});
    return { index: index as RaftIndex, members: kept };
  } finally {
    client.close();
  }
}
