/**
 * The voters and learners of the group (Raft's ConfState), and the names that belong to their numeric ids.
 *
 * Invariant: a membership entry takes effect when it is applied, and only once. From its append until then, the
 * configuration is marked as pending, so that the capability check (6E-1/capability-check) does not rely on it.
 *
 * Uses base/leader-role (spec/base/leader.md), which leaves membership changes to the Raft core.
 */
import type { Configuration, Member } from '../6E-1/admin-node.js';
import { deriveNodeId, greater, type FullNodeId, type RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { Replica } from '../node/replica.js';
import { decodeMembers } from '../ports/raft-core-members.js';
import type { RaftCore } from '../ports/raft-core.js';
import { coreEntry, type KeptMembers } from './core-start.js';

/** @clause base/leader-role */
export class Membership {
  readonly #core: Pick<RaftCore, 'applyChange'>;
  readonly #groups: number;
  readonly #onChange: (configuration: Configuration) => void;
  readonly #names: Map<bigint, string>;
  #confState: KeptMembers;
  #lastChangeIndex = 0n as RaftIndex;
  #members: readonly Member[] = [];

  /**
   * @param names the raft ids that are known from the start
   * @param groups how many Raft groups share this node's sidecar
   * @param onChange called with each new configuration
   */
  constructor(
    core: Pick<RaftCore, 'applyChange'>, kept: KeptMembers, names: readonly string[], groups: number,
    onChange: (configuration: Configuration) => void,
  ) {
    this.#core = core;
    this.#confState = kept;
    this.#names = new Map(names.map((name) => [deriveNodeId(name), name]));
    this.#groups = groups;
    this.#onChange = onChange;
  }

  /** The applied ConfState, in the form in which it is stored. */
  get kept(): KeptMembers {
    return this.#confState;
  }

  /** The index of the latest membership change, which may be unapplied; 0 if none is known. */
  get changing(): RaftIndex {
    return this.#lastChangeIndex;
  }

  get members(): readonly Member[] {
    return this.#members;
  }

  /** The raft id of a member; null if it is unknown. */
  nameOf(id: bigint): string | null {
    return this.#names.get(id) ?? null;
  }

  /** Registers the name of a member, from which its numeric id is derived. */
  knows(name: string): void {
    this.#names.set(deriveNodeId(name), name);
    this.#publish();
  }

  /** At a start, replays the applied membership entries above the stored ConfState. @throws Refusal `log-unreadable` */
  async begin(replica: Replica): Promise<void> {
    const from = greater(this.#confState.index, replica.base) + 1n as RaftIndex;
    for await (const entries of replica.entries(from, replica.applied)) {
      for (const entry of entries) this.applied(entry);
    }
    if (replica.applied > this.#confState.index) this.#confState = { ...this.#confState, index: replica.applied };
    this.#publish();
  }

  /** Tracks the pending change: an appended entry may be a membership change, or overwrite one. */
  appended(entries: readonly LogEntry[]): void {
    for (const { index, type } of entries) {
      if (type === 'conf-change') this.changes(index);
      else if (index === this.#lastChangeIndex) this.changes(0n as RaftIndex);
    }
  }

  /** Records the index of the pending membership change, or 0 for none. */
  changes(index: RaftIndex): void {
    if (index === this.#lastChangeIndex) return;
    this.#lastChangeIndex = index;
    this.#publish();
  }

  /** Passes an applied membership entry to the core, unless the ConfState already includes it. */
  applied(entry: LogEntry): void {
    if (entry.type !== 'conf-change' || entry.index <= this.#confState.index) return;
    this.installed({ index: entry.index, members: this.#core.applyChange(coreEntry(entry)) });
  }

  /** Replaces the ConfState, after a snapshot install or a membership entry. */
  installed(kept: KeptMembers): void {
    this.#confState = kept;
    this.#publish();
  }

  #publish(): void {
    const { index, members } = this.#confState;
    const { voters, learners } = decodeMembers(members);
    this.#members = [...voters, ...learners].map((id) => ({
      raftId: this.nameOf(id) ?? `${id}`, fullNodeId: id as FullNodeId, learner: learners.includes(id),
    }));
    this.#onChange({ index, pending: this.#lastChangeIndex > index, groups: this.#groups, members: this.#members });
  }
}
