/**
 * Group progress: how far the members of a group are, as their leader sees it, and which of them it reaches.
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the members to the core.
 */
import type { CoreProgress, RaftCore } from '../ports/raft-core.js';

/** Who has not answered for so many ticks is not reached. The core looks who has once in an election timeout, which is half of that. */
const SILENT_TICKS = 20;
/** A member that lacks entries, and takes none for so many ticks, is stalled. */
const STALLED_TICKS = 50;

/** @clause base/leader-role */
export class GroupProgress {
  readonly #core: Pick<RaftCore, 'progress'>;
  #ticks = 0;
  /** When each has answered last, in ticks. A new leader begins with all of them. */
  #answered = new Map<bigint, number>();
  /** Those that have answered this leader. */
  #heard = new Set<bigint>();
  /** The log of each member, and the last tick at which it had grown or was complete. */
  #advanced = new Map<bigint, { readonly has: bigint; readonly at: number }>();

  constructor(core: Pick<RaftCore, 'progress'>) {
    this.#core = core;
  }

  tick(): void {
    this.#ticks += 1;
    const all = this.#all();
    this.#heard = new Set(all.flatMap(({ id, active }) => active || this.#heard.has(id) ? [id] : []));
    this.#answered = new Map(all.map(({ id, active }) => [id, active ? this.#ticks : this.#answered.get(id) ?? this.#ticks]));
    const isComplete = (has: bigint): boolean => all.every((other) => other.has <= has);
    this.#advanced = new Map(all.map(({ id, has, installs }) => {
      const before = this.#advanced.get(id) ?? { has: 0n, at: this.#ticks };
      // During a snapshot, `has` is only what the member will have if the install succeeds.
      return [id, !installs && (has > before.has || isComplete(has)) ? { has, at: this.#ticks } : before];
    }));
  }

  /** Does this member lack entries, and make no progress? */
  isStalled(id: bigint): boolean {
    return this.#ticks - (this.#advanced.get(id)?.at ?? this.#ticks) >= STALLED_TICKS;
  }

  /** All members, the leader among them; `active` says whether it reaches them. None where this one does not lead. */
  get members(): readonly CoreProgress[] {
    return this.#all().map((member) => ({ ...member, active: member.active || this.#ticks - (this.#answered.get(member.id) ?? this.#ticks) < SILENT_TICKS }));
  }

  /** Has each member answered this leader, or been silent for too long? Until then, a member that is gone counts as reached. */
  get known(): boolean {
    return this.members.every(({ id, active }) => !active || this.#heard.has(id));
  }

  #all(): readonly CoreProgress[] {
    return this.#core.progress?.() ?? [];
  }
}
