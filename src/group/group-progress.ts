/**
 * The leader's view of each member: its match index (`has`), and whether it is reachable or stalled.
 *
 * The Raft core clears each member's `active` flag at every quorum check, so a healthy follower briefly looks inactive.
 * This file smooths the flag. Invariant: a member counts as unreachable only after two election timeouts of silence.
 *
 * Uses base/leader-role (spec/base/leader.md), which leaves replication to the core.
 */
import type { CoreProgress, RaftCore } from '../ports/raft-core.js';

/** Two election timeouts. The core checks its quorum once in each. */
const UNREACHABLE_TICKS = 20;
/** A lagging member is stalled if its match index does not advance for this many ticks. */
const STALLED_TICKS = 50;

/** @clause base/leader-role */
export class GroupProgress {
  readonly #core: Pick<RaftCore, 'progress'>;
  #ticks = 0;
  /** The tick at which each member was last active. A new leader begins with the current tick for all. */
  #lastActive = new Map<bigint, number>();
  /** The members that have answered since this node was elected. */
  #everActive = new Set<bigint>();
  /** Each member's match index, and the last tick at which it had advanced or was caught up. */
  #lastAdvance = new Map<bigint, { readonly has: bigint; readonly at: number }>();

  constructor(core: Pick<RaftCore, 'progress'>) {
    this.#core = core;
  }

  /** Samples the core's progress. That is empty on a follower, so stepping down clears the history. */
  tick(): void {
    this.#ticks += 1;
    const all = this.#coreProgress();
    this.#everActive = new Set(all.flatMap(({ id, active }) => active || this.#everActive.has(id) ? [id] : []));
    this.#lastActive = new Map(all.map(({ id, active }) => [id, active ? this.#ticks : this.#lastActiveTick(id)]));
    const isCaughtUp = (has: bigint): boolean => all.every((other) => other.has <= has);
    this.#lastAdvance = new Map(all.map(({ id, has, installs }) => {
      const before = this.#lastAdvance.get(id) ?? { has: 0n, at: this.#ticks };
      // During a snapshot, `has` is only what the member will have if the install succeeds.
      return [id, !installs && (has > before.has || isCaughtUp(has)) ? { has, at: this.#ticks } : before];
    }));
  }

  /** Does this member lack entries, and make no progress? */
  isStalled(id: bigint): boolean {
    return this.#ticks - (this.#lastAdvance.get(id)?.at ?? this.#ticks) >= STALLED_TICKS;
  }

  /** All members, including the leader, with `active` meaning reachable. Empty on a follower. */
  get members(): readonly CoreProgress[] {
    return this.#coreProgress().map((member) => {
      const silentTicks = this.#ticks - this.#lastActiveTick(member.id);
      return { ...member, active: member.active || silentTicks < UNREACHABLE_TICKS };
    });
  }

  /** Has each member either answered this leader or timed out? Until then, a dead member still counts as reachable. */
  get known(): boolean {
    return this.members.every(({ id, active }) => !active || this.#everActive.has(id));
  }

  #lastActiveTick(id: bigint): number {
    return this.#lastActive.get(id) ?? this.#ticks;
  }

  #coreProgress(): readonly CoreProgress[] {
    return this.#core.progress?.() ?? [];
  }
}
