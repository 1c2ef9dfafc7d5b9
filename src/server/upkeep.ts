/**
 * What a running node does once a second: it updates its health, stores the addresses of the other members, and logs changes. The address
 * of a new member is stored at once.
 */
import type { GroupNode, GroupPorts } from '../group/group-node.js';
import { systemCode } from '../base/errors.js';
import type { Health } from './for-tools.js';
import { serviceIn } from './groups.js';
import type { KnownMembers, KnownPeer } from './known-members.js';
import type { PeerNetwork } from './peers.js';
import { remaining, standingOf } from './standing.js';

const KEY_VALUE = 'cutcheck.KeyValue';

export interface UpkeepParts {
  readonly group: string;
  readonly node: GroupNode;
  readonly network: PeerNetwork;
  readonly known: KnownMembers;
  /** False if the node may run under a wrong id. Then its list of peers would include the right one. */
  readonly isOwn: () => boolean;
  readonly health: Health;
  readonly log: NonNullable<GroupPorts['log']>;
}

export class Upkeep {
  readonly #parts: UpkeepParts;
  #removed = false;
  /** False after the addresses could not be stored. So the warning is logged only once. */
  #stores = true;

  constructor(parts: UpkeepParts) {
    this.#parts = parts;
    this.#store(parts.known.atStart);
    this.look();
  }

  look(): void {
    const { group, node, network, health } = this.#parts;
    const { leader } = node.standing;
    health.says(serviceIn(group, KEY_VALUE), leader !== null && standingOf(node, network) === 'member');
    this.storeMembers();
    const { digest } = node;
    if (digest !== null) network.tellDigest(digest);
    network.look();
    this.#logRemoval();
  }

  /** Stores the addresses of the members. Called when a member joins, so that all find each other also if every node stops in the next moment. */
  storeMembers(): void {
    const { node, network } = this.#parts;
    // Without a leader, this node may not know the newest members. Then the file keeps the old ones.
    if (node.standing.leader !== null) this.#store(network.members);
  }

  /** Writes the file for the next start. */
  #store(members: readonly KnownPeer[]): void {
    const { known, isOwn, log } = this.#parts;
    if (!isOwn()) return;
    try {
      known.store(members);
      this.#stores = true;
    } catch (error) {
      if (systemCode(error) === null) throw error;
      if (this.#stores) log('warning', `the addresses of the members were not stored: ${(error as Error).message}`);
      this.#stores = false;
    }
  }

  /** Logs that this node was removed while it was down. It learns that only from the other members. All other changes are in the log of the group. */
  #logRemoval(): void {
    const { node, network, log } = this.#parts;
    const removed = standingOf(node, network) === 'removed' && node.members.members.some(({ raftId }) => raftId === node.name);
    if (removed && !this.#removed) log('warning', `this member was removed from the group while it was away, and can be stopped; ${remaining(node)}`);
    this.#removed = removed;
  }
}
