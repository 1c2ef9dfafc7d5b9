/** Whether a node belongs to its group, and what it answers to a call that it cannot serve. */
import type { GroupNode } from '../group/group-node.js';

/** What a node knows about the other members from the network, rather than from its log. */
export interface Whereabouts {
  /** The address of a member; null if this node does not know it. */
  addressOf(member: string): string | null;
  /** True if the other members report that this node does not belong to the group. */
  readonly disowned: boolean;
}

/** `joining`: the node does not belong to the group yet. `removed`: it no longer does. */
export type Standing = 'member' | 'joining' | 'removed';

export function standingOf(node: Pick<GroupNode, 'name' | 'members' | 'standing'>, others: Pick<Whereabouts, 'disowned'>): Standing {
  // The log alone is not enough: it lacks a removal while the node was down, and may lack the entry that adds a joiner.
  if (others.disowned) return node.standing.applied === 0n ? 'joining' : 'removed';
  return node.members.members.some(({ raftId }) => raftId === node.name) ? 'member' : 'joining';
}

/** Explains why this node refuses a call that only the leader can serve. */
export function whyNotHere(node: GroupNode, others: Whereabouts): string {
  const { leader } = node.standing;
  switch (standingOf(node, others)) {
    case 'joining': return `${node.name} does not belong to the group now: "cutcheck admin add-member" adds it`;
    case 'removed': return `${node.name} was removed from its group; ${remaining(node)}`;
    case 'member': return `${node.name} does not lead; ${leader === null ? 'no leader is known yet: "cutcheck admin health" says which members are missing' : `${leader} does`}`;
  }
}

/** Lists the other members, as far as a removed node knows them. */
export function remaining({ name, members: { members } }: Pick<GroupNode, 'name' | 'members'>): string {
  const others = members.flatMap(({ raftId }) => raftId === name ? [] : [raftId]);
  return others.length === 0 ? 'no other member is known' : `its other members: ${others.join(', ')}`;
}
