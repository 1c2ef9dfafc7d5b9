/**
 * The first members of a group that a node adds to its directory. `--peer` cannot say who they are: it may be older
 * than the last membership change, and another member may have founded the group already. Two foundings would elect two
 * leaders, and lose acknowledged writes. So the node asks the other members of its first group.
 *
 * If one of them has the group, the node begins with the members that it reports. Otherwise the node founds the group,
 * but only after all of them have answered.
 *
 * Nodes may ask at the same time. Those with `--peer` serve their first group meanwhile, and announce the new groups
 * there. They all found the same group, with the voters of the first one. A node that founds a group alone answers
 * nobody until it has done so, and waits for a group that is announced.
 */
import { setTimeout as after } from 'node:timers/promises';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import type { KeptMembers } from '../group/core-start.js';
import { decodeMembers, encodeMembers } from '../ports/raft-core-members.js';
import { CallFailed, NodeClient } from './client.js';
import { FIRST_GROUP } from './groups.js';
import type { Peer } from './known-members.js';
import { addressText } from './listen.js';
import type { MemberParts, ServedGroup } from './served-group.js';
import { groupService, type GroupView } from './services.js';

/** How long the node keeps asking. The other members may be starting too. */
const PATIENCE_MS = 10_000;
const CALL_MS = 3_000;
const AGAIN_MS = 200;
/** Members that add a group at the same time wait for each other if one of them has no `--peer`. */
const ONE_BY_ONE = 'Restart the members with the higher --groups one by one, while the others run';

/** The node cannot make sure that a group is founded only once. */
export class GroupNotAdded extends Error {
  override readonly name = 'GroupNotAdded';
  constructor(group: string, why: string) {
    super(`group ${group} was not added: ${why}`);
  }
}

type Start = Pick<MemberParts, 'raftId' | 'peers' | 'joins' | 'tls' | 'tell'>;

/** What another member says about the first group, and about the new one if it has that. */
interface Views {
  readonly first: GroupView;
  readonly added: GroupView | null;
}

/** The members that a new group begins with at this node. @throws GroupNotAdded; Refusal if the first group halts */
export async function membersOfAdded(group: string, first: ServedGroup, start: Start): Promise<KeptMembers> {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const decision = await decide(group, first, start);
    if (typeof decision !== 'string') return decision;
    if (performance.now() >= deadline) throw new GroupNotAdded(group, decision);
    await after(AGAIN_MS);
  }
}

/** Asks each member once. @returns the members, or the reason why they are not certain yet */
async function decide(group: string, first: ServedGroup, start: Start): Promise<KeptMembers | string> {
  const { raftId, peers, joins, tell } = start;
  // A node that replays its log may pass through a configuration in which it was alone.
  await first.node.ready();
  if (!first.isOwn()) return `${raftId} is not a member of group ${FIRST_GROUP}. Check --id`;
  const { members, kept } = first.node.members;
  const others = members.filter((member) => member.raftId !== raftId);
  const answers = await Promise.all(others.map(async ({ raftId: name }) => {
    const peer = first.peers().find((one) => one.name === name);
    return { name, views: peer ? await ask(peer, group, first, start) : `the address of ${name} is not known` };
  }));

  const [existing] = answers.flatMap(({ views }) => typeof views === 'string' ? [] : views.added ?? []);
  if (existing !== undefined) {
    const isExpected = joins || idsOf(existing.kept).includes(deriveNodeId(raftId));
    if (!isExpected) tell(`group ${group} exists already, without ${raftId}: "cutcheck admin add-member" adds it`);
    return { index: existing.index as RaftIndex, members: existing.kept };
  }
  if (joins) return 'no member that answers has it. Add it first at a member without --join';

  const isAlone = peers.length === 0;
  for (const { name, views } of answers) {
    if (typeof views === 'string') return `${views}. ${ONE_BY_ONE}`;
    const agrees = sameMembers(views.first.kept, kept.members);
    if (!agrees) return `${name} and ${raftId} disagree on the members of group ${FIRST_GROUP}`;
    const isAnnounced = views.first.groups?.includes(group) === true;
    if (isAlone && isAnnounced) return `${name} is adding it at the same time. ${ONE_BY_ONE}`;
  }
  const { voters } = decodeMembers(kept.members);
  const self = deriveNodeId(raftId);
  if (!voters.includes(self)) return `${raftId} is not a voter of group ${FIRST_GROUP}. Add it first at a voter`;
  return { index: 0n as RaftIndex, members: encodeMembers({ voters: isAlone ? [self] : voters, learners: [] }) };
}

/** @returns the views of a member, or the reason why there are none */
async function ask(
  { name, address }: Peer, group: string, { node }: ServedGroup, { tls }: Start,
): Promise<Views | string> {
  const viewOf = async (about: string): Promise<GroupView> => {
    const client = new NodeClient(address, { tls, timeoutMs: CALL_MS, group: about });
    return (await client.call(groupService, 'Members', {}).finally(() => client.close())).response;
  };
  const unanswered = (why: string): string =>
    `${name} at ${addressText(address)} may have it already, and does not answer${why}`;
  try {
    const first = await viewOf(FIRST_GROUP);
    // Earlier versions report neither id.
    if (first.self !== '' && first.self !== name) return unanswered(`: ${first.self} listens there`);
    const isForeign = first.groupId && node.groupId && first.groupId !== node.groupId;
    if (isForeign) return unanswered(': another cluster listens there');
    const added = await viewOf(group).catch((error: unknown) => {
      if (error instanceof CallFailed && error.lacksGroup) return null;
      throw error;
    });
    return { first, added };
  } catch (error) {
    if (error instanceof CallFailed) return unanswered('');
    throw error;
  }
}

/** The ids of voters and learners. */
export function idsOf(members: Uint8Array): readonly bigint[] {
  const { voters, learners } = decodeMembers(members);
  return [...voters, ...learners];
}

/** The core lists members in no fixed order. */
function sameMembers(one: Uint8Array, other: Uint8Array): boolean {
  const sorted = (members: Uint8Array): string => {
    const { voters, learners } = decodeMembers(members);
    return `${voters.toSorted().join()} ${learners.toSorted().join()}`;
  };
  return sorted(one) === sorted(other);
}
