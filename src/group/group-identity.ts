/**
 * Group identity: each Raft group has a random id, and a member refuses the messages of every other group. Raft cannot
 * tell two groups apart: it compares terms and indexes, and every group begins with term 1.
 *
 * A member learns the id from the log entry that carries it, or from a peer's replication messages. A member without an
 * id, and a member of an earlier version, pass every check.
 *
 * Invariant: a group gets at most one id, and a member never changes the id that it has learned.
 *
 * Uses base/leader-role (spec/base/leader.md).
 */
import { concat, hex } from '../base/bytes.js';
import { Refusal, unlessRefused } from '../base/errors.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import { decodeProposal } from '../base/proposal-envelope.js';
import { raftUnwrap } from '../base/raft-envelope.js';
import type { Network } from '../ports/network.js';
import { senderOf, type Sender } from '../ports/raft-core-message.js';
import { ownerText, writeOwner, type Owner } from './group-file.js';
import { decodeGroupId, encodeGroupId, GROUP_ID_BYTES, messagePrefix, splitMessage } from './group-id-formats.js';
import type { LogLevel } from './group-log.js';
import type { GroupOptions, GroupPorts } from './group-options.js';
import type { Membership } from './membership.js';
import type { OpenNode } from './node-queue.js';

/** A leader without a quorum steps down within 20 ticks. So one that is heard for longer has a quorum. */
const FOREIGN_TICKS = 25;
/** An upper bound for the id's entry, even when encrypted. It saves decrypting longer entries a second time. */
const MAX_ID_ENTRY_BYTES = 96;

interface ForeignLeader {
  readonly name: string;
  readonly group: string;
}

/** The dependencies of `GroupIdentity`. */
export interface GroupIdentityParts extends Pick<GroupPorts, 'files' | 'random'> {
  readonly options: Pick<GroupOptions, 'directory' | 'raftId' | 'voters' | 'peers'>;
  readonly node: OpenNode;
  readonly membership: Membership;
  readonly say: (level: LogLevel, line: string) => void;
  /** The leader of this member; 0 if it knows none. */
  readonly leader: () => bigint;
  /** Proposes a payload as a write. */
  readonly propose: (payload: Uint8Array) => Promise<unknown>;
  /** Halts the node. */
  readonly end: (why: unknown) => void;
}

/** @clause base/leader-role */
export class GroupIdentity {
  readonly #parts: GroupIdentityParts;
  #id: string | null;
  /** True if the data directory has `group.json`. */
  #hasOwner: boolean;
  /** True if this start has created the replica. */
  #isNew = false;
  #prefix: Uint8Array;
  #proposing = false;
  /** True if the log has a membership change. */
  #membersChanged = false;
  /** The members that have told this leader that they have no id. */
  readonly #withoutId = new Set<bigint>();
  /** The leader of another group, if one was heard since the last tick. */
  #foreignLeader: ForeignLeader | null = null;
  #foreignTicks = 0;
  #queryingPeers = false;
  /** The senders of other groups for which a warning has been logged. */
  readonly #refused = new Set<bigint>();

  constructor(parts: GroupIdentityParts, owner: Owner | null) {
    this.#parts = parts;
    this.#id = owner?.group ?? null;
    this.#hasOwner = owner !== null;
    this.#prefix = messagePrefix(this.id);
  }

  /** In hex; null until this member learns it. */
  get id(): string | null {
    return this.#id;
  }

  /**
   * At a start, records the directory's owner, and searches the log for an id that an earlier version has ignored.
   *
   * @param isNew true if this start has created the replica
   * @throws Refusal of the log or the file
   */
  async begin(isNew: boolean): Promise<void> {
    const { node: { replica }, membership, options: { raftId } } = this.#parts;
    this.#isNew = isNew;
    if (this.id !== null) return;
    for await (const entries of replica.entries(replica.base + 1n as RaftIndex, replica.applied)) {
      for (const entry of entries) this.#learnFromEntry(entry);
    }
    // A directory without `group.json` may be started under a wrong raft id, even a peer's, which must not become its
    // owner. So in a group of several members, the owner is recorded only together with the group id.
    const isOwn = replica.last === 0n || membership.members.every((member) => member.raftId === raftId);
    if (!this.#hasOwner && isOwn) this.#record(this.id);
  }

  /** Wraps the network, so that every outgoing message has the group id as its prefix. */
  stamping(network: Network): Network {
    const stamped = (message: Uint8Array): Uint8Array => concat(this.#prefix, message);
    const sendParts = network.sendParts?.bind(network);
    return {
      send: (to, message) => network.send(to, stamped(message)),
      sendSnapshot: (to, message, snapshot) => network.sendSnapshot(to, stamped(message), snapshot),
      ...sendParts && { sendParts: (to, message, parts) => sendParts(to, stamped(message), parts) },
    };
  }

  /** Strips the group id from a received message. Returns null if the message comes from another group. */
  admit(bytes: Uint8Array): Uint8Array | null {
    const { group, message } = splitMessage(bytes);
    if (group === undefined || (group !== null && group === this.id)) return message;
    const sender = senderOf(message);
    if (group === null) {
      this.#withoutId.add(sender.id);
    } else if (this.id !== null) {
      this.#refuse(sender, group);
      return null;
    } else if (sender.role !== 'other') {
      // Learn the id only from replication messages. A member with a wrong directory also sends vote requests.
      this.#haltOnError(() => this.#record(group));
    }
    return message;
  }

  /** Looks for the id in an applied entry. */
  applied(entry: LogEntry): void {
    if (this.id !== null) return;
    this.#haltOnError(() => {
      this.#learnFromEntry(entry);
      // The no-op entry of a term: from here on, a leader knows whether its log has an id.
      if (entry.data.length === 0) this.#createId();
    });
  }

  tick(): void {
    // This member may have learned the id before it applied the entry that adds it.
    if (!this.#hasOwner && this.id !== null) this.#haltOnError(() => this.#record(this.id));
    this.#haltOnError(() => this.#createId());
    this.#watchForeignLeader();
  }

  #learnFromEntry({ index, type, data }: LogEntry): void {
    this.#membersChanged ||= type === 'conf-change';
    if (this.id !== null || type !== 'normal' || data.length === 0 || data.length > MAX_ID_ENTRY_BYTES) return;
    const { recorded, applier: { keys } } = this.#parts.node.replica;
    const group = unlessRefused(() => {
      const { payload } = decodeProposal(data);
      return decodeGroupId(keys !== null && recorded !== 0n && index > recorded ? raftUnwrap(keys, payload) : payload);
    });
    if (group !== null) this.#record(group);
  }

  /** A leader gives its group an id, if no member can have one. A second id would split the group. */
  #createId(): void {
    const { node: { replica, leader }, membership: { members }, options: { raftId }, random, propose } = this.#parts;
    if (this.id !== null || this.#proposing) return;
    const { leads, ownTermApplied } = leader.standing;
    if (!leads || !ownTermApplied) return this.#withoutId.clear();
    const others = members.filter(({ fullNodeId }) => fullNodeId !== deriveNodeId(raftId));
    // The only member needs no agreement. Those that join adopt its id.
    if (others.length === 0) return this.#record(hex(random(GROUP_ID_BYTES)));
    // An uncompacted log without membership changes proves that no id exists. Otherwise each member must confirm it.
    const logShowsNone = replica.base === 0n && !this.#membersChanged;
    if (!logShowsNone && !others.every(({ fullNodeId }) => this.#withoutId.has(fullNodeId))) return;
    this.#proposing = true;
    // The state machine always rejects this entry, so ignore the error. If the entry is lost, a later tick retries.
    void propose(encodeGroupId(random(GROUP_ID_BYTES))).catch(() => {}).finally(() => { this.#proposing = false; });
  }

  #refuse({ id, role }: Sender, group: string): void {
    const { membership, say } = this.#parts;
    const name = membership.nameOf(id) ?? `${id}`;
    if (role === 'leader') this.#foreignLeader = { name, group };
    if (this.#refused.has(id)) return;
    this.#refused.add(id);
    say('warning', `messages of ${name} are refused: it has a directory of group ${group}, and this is ${this.id}`);
  }

  /**
   * Suspects the data directory if another group's leader keeps sending to this member, while its own has no leader.
   */
  #watchForeignLeader(): void {
    const foreign = this.#foreignLeader;
    this.#foreignLeader = null;
    if (this.#hasOwnLeader) this.#foreignTicks = 0;
    if (this.#hasOwnLeader || foreign === null || this.#queryingPeers) return;
    this.#foreignTicks += 1;
    // A sole voter is serving clients from the suspect directory, so it checks at the first tick.
    const isDue = this.#foreignTicks % FOREIGN_TICKS === (this.#parts.leader() === 0n ? 0 : 1);
    if (!isDue) return;
    this.#queryingPeers = true;
    void this.#checkDirectory(foreign).catch(this.#parts.end).finally(() => { this.#queryingPeers = false; });
  }

  /**
   * Does this member's group have a leader? A sole voter elects itself, which does not count if peers are configured.
   */
  get #hasOwnLeader(): boolean {
    const { membership: { members }, options: { raftId, voters = [] }, leader } = this.#parts;
    const leadsAlone = leader() === deriveNodeId(raftId) && members.filter(({ learner }) => !learner).length === 1;
    return leadsAlone ? voters.length <= 1 : leader() !== 0n;
  }

  /**
   * Asks the peers for their group id. A foreign leader may only be sending to a stale address, so the directory is
   * wrong only if this member's own peers are in that leader's group.
   *
   * @throws Refusal `state-differs` if one of them is
   */
  async #checkDirectory(foreign: ForeignLeader): Promise<void> {
    const { raftId, voters = [], peers } = this.#parts.options;
    const names = [...new Set([foreign.name, ...voters])].filter((name) => name !== raftId);
    const groups = await Promise.all(names.map(async (name) => await peers?.groupId?.(name)));
    const canAsk = peers?.groupId !== undefined;
    if (this.#hasOwnLeader || (canAsk && !groups.includes(foreign.group))) return;
    throw new Refusal('state-differs', {
      clause: 'base/leader-role', field: 'data directory', got: ownerText({ member: raftId, group: this.id }),
      expected: `one of group ${foreign.group}, which ${foreign.name} leads`,
      remedy: 'This directory belongs to another cluster. Start this member with its own directory',
    });
  }

  /** Adopts the id, and writes `group.json`. An older directory gets that file only if its membership has this node. */
  #record(group: string | null): void {
    const { files, membership, options: { directory, raftId: member } } = this.#parts;
    if (this.#hasOwner || this.#isNew || membership.members.some(({ raftId }) => raftId === member)) {
      writeOwner(files, directory, { member, group });
      this.#hasOwner = true;
    }
    this.#id = group;
    this.#prefix = messagePrefix(group);
  }

  #haltOnError(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#parts.end(error);
    }
  }
}
