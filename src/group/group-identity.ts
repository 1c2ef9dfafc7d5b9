/**
 * Group identity: each Raft group has a random id, and a member refuses the messages of every other group. Raft cannot
 * tell two groups apart: it compares terms and indexes, and every group begins with term 1.
 *
 * A member gets the id from the log entry that carries it, or from a peer that it replicates with. The id never
 * changes. A member without one, and a member of an earlier version, pass every check.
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

/** A leader without a quorum steps down within 20 ticks. One that is heard for longer speaks for a quorum. */
const FOREIGN_TICKS = 25;
/** The entry with the id is shorter, also if it is encrypted. Longer entries are not decrypted a second time. */
const LONGEST_ENTRY = 96;

interface ForeignLeader {
  readonly name: string;
  readonly group: string;
}

/** What it works with. */
export interface GroupIdentityParts extends Pick<GroupPorts, 'files' | 'random'> {
  readonly options: Pick<GroupOptions, 'directory' | 'raftId' | 'voters' | 'peers'>;
  readonly node: OpenNode;
  readonly membership: Membership;
  readonly say: (level: LogLevel, line: string) => void;
  /** The leader of this member; 0 if it knows none. */
  readonly leader: () => bigint;
  /** Proposes a payload as a write. */
  readonly propose: (payload: Uint8Array) => Promise<unknown>;
  /** Ends the node. */
  readonly end: (why: unknown) => void;
}

/** @clause base/leader-role */
export class GroupIdentity {
  readonly #parts: GroupIdentityParts;
  #id: string | null;
  /** True if the directory has the file. */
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
  /** True while the peers are asked for their group. */
  #asking = false;
  /** The members whose refusal is logged. */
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
   * Records the member, and finds an id that an earlier version has applied.
   *
   * @param isNew true if this start has created the replica
   * @throws Refusal of the log or the file
   */
  async begin(isNew: boolean): Promise<void> {
    const { node: { replica }, membership, options: { raftId } } = this.#parts;
    this.#isNew = isNew;
    if (this.id !== null) return;
    for await (const entries of replica.entries(replica.base + 1n as RaftIndex, replica.applied)) {
      for (const entry of entries) this.#read(entry);
    }
    // A directory of an earlier version may be started under a wrong id, also that of a peer. It must not become the
    // owner. So among several members, the owner is recorded only together with the group id.
    const isOwn = replica.last === 0n || membership.members.every((member) => member.raftId === raftId);
    if (!this.#hasOwner && isOwn) this.#record(this.id);
  }

  /** The same network, which puts the id in front of every message. */
  stamping(network: Network): Network {
    const stamped = (message: Uint8Array): Uint8Array => concat(this.#prefix, message);
    const sendParts = network.sendParts?.bind(network);
    return {
      send: (to, message) => network.send(to, stamped(message)),
      sendSnapshot: (to, message, snapshot) => network.sendSnapshot(to, stamped(message), snapshot),
      ...sendParts && { sendParts: (to, message, parts) => sendParts(to, stamped(message), parts) },
    };
  }

  /** The message for the raft core; null if it comes from another group. */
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
      // A request for a vote proves nothing: a member with a wrong directory sends those too.
      this.#orEnd(() => this.#record(group));
    }
    return message;
  }

  /** An entry was applied. */
  applied(entry: LogEntry): void {
    if (this.id !== null) return;
    this.#orEnd(() => {
      this.#read(entry);
      // The no-op entry of a term: from here on, a leader knows whether its log has an id.
      if (entry.data.length === 0) this.#create();
    });
  }

  tick(): void {
    // This member may have learned the id before it applied the entry that adds it.
    if (!this.#hasOwner && this.id !== null) this.#orEnd(() => this.#record(this.id));
    this.#orEnd(() => this.#create());
    this.#watchForeignLeader();
  }

  #read({ index, type, data }: LogEntry): void {
    this.#membersChanged ||= type === 'conf-change';
    if (this.id !== null || type !== 'normal' || data.length === 0 || data.length > LONGEST_ENTRY) return;
    const { recorded, applier: { keys } } = this.#parts.node.replica;
    const group = unlessRefused(() => {
      const { payload } = decodeProposal(data);
      return decodeGroupId(keys !== null && recorded !== 0n && index > recorded ? raftUnwrap(keys, payload) : payload);
    });
    if (group !== null) this.#record(group);
  }

  /** A leader gives its group an id, if no member can have one. A second id would split the group. */
  #create(): void {
    const { node: { replica, leader }, membership: { members }, options: { raftId }, random, propose } = this.#parts;
    if (this.id !== null || this.#proposing) return;
    const { leads, ownTermApplied } = leader.standing;
    if (!leads || !ownTermApplied) return this.#withoutId.clear();
    const others = members.filter(({ fullNodeId }) => fullNodeId !== deriveNodeId(raftId));
    // The only member needs no agreement. Those that join adopt its id.
    if (others.length === 0) return this.#record(hex(random(GROUP_ID_BYTES)));
    // The whole log of the first members shows that there is no id. Otherwise each member has to say so.
    const logShowsNone = replica.base === 0n && !this.#membersChanged;
    if (!logShowsNone && !others.every(({ fullNodeId }) => this.#withoutId.has(fullNodeId))) return;
    this.#proposing = true;
    // The state machine refuses the entry in any case. If it was lost, a later tick proposes another one.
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

  /** Checks the directory if another group counts this member as its own, and its own group does not. */
  #watchForeignLeader(): void {
    const foreign = this.#foreignLeader;
    this.#foreignLeader = null;
    if (this.#isLed) this.#foreignTicks = 0;
    if (this.#isLed || foreign === null || this.#asking) return;
    this.#foreignTicks += 1;
    // One that leads alone serves clients meanwhile, so it does not wait.
    const isDue = this.#foreignTicks % FOREIGN_TICKS === (this.#parts.leader() === 0n ? 0 : 1);
    if (!isDue) return;
    this.#asking = true;
    void this.#checkDirectory(foreign).catch(this.#parts.end).finally(() => { this.#asking = false; });
  }

  /** Does its own group have a leader? The only voter leads without asking anybody: with peers, that proves nothing. */
  get #isLed(): boolean {
    const { membership: { members }, options: { raftId, voters = [] }, leader } = this.#parts;
    const leadsAlone = leader() === deriveNodeId(raftId) && members.filter(({ learner }) => !learner).length === 1;
    return leadsAlone ? voters.length <= 1 : leader() !== 0n;
  }

  /**
   * Any cluster may call a stale address. The directory is wrong only if this member's own peers are in that cluster.
   *
   * @throws Refusal `state-differs` if one of them is
   */
  async #checkDirectory(foreign: ForeignLeader): Promise<void> {
    const { raftId, voters = [], peers } = this.#parts.options;
    const names = [...new Set([foreign.name, ...voters])].filter((name) => name !== raftId);
    const groups = await Promise.all(names.map(async (name) => await peers?.groupId?.(name)));
    const canAsk = peers?.groupId !== undefined;
    if (this.#isLed || (canAsk && !groups.includes(foreign.group))) return;
    throw new Refusal('state-differs', {
      clause: 'base/leader-role', field: 'data directory', got: ownerText({ member: raftId, group: this.id }),
      expected: `one of group ${foreign.group}, which ${foreign.name} leads`,
      remedy: 'This directory belongs to another cluster. Start this member with its own directory',
    });
  }

  /** Takes the id, and writes the file. An existing directory without the file gets only a member as its owner. */
  #record(group: string | null): void {
    const { files, membership, options: { directory, raftId: member } } = this.#parts;
    if (this.#hasOwner || this.#isNew || membership.members.some(({ raftId }) => raftId === member)) {
      writeOwner(files, directory, { member, group });
      this.#hasOwner = true;
    }
    this.#id = group;
    this.#prefix = messagePrefix(group);
  }

  #orEnd(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#parts.end(error);
    }
  }
}
