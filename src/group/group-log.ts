/**
 * Group log: what happens to a member of a group, told a line at a time: who leads, and who belongs to it.
 *
 * Implements nothing by itself; the spec says nothing of logs.
 */
import type { Member } from '../6E-1/admin-node.js';

/** What the operator should do about a line: nothing, look, or act. */
export type LogLevel = 'info' | 'warning' | 'error';

/** As much as it tells. */
export interface GroupSight {
  readonly leader: string | null;
  readonly term: bigint;
  readonly members: readonly Member[];
}

/** A group is tested up to 256 MB (src/server/README.md), which take somewhat more on the disk. */
const TESTED_BYTES = 320e6;
const MB = 1e6;
const WEIGHED_MS = 60_000n;

const roleOf = ({ learner }: Member): string => learner ? 'learner' : 'voter';

/** @clause base/leader-role */
export class GroupLog {
  readonly #say: (level: LogLevel, line: string) => void;
  readonly #self: string;
  #seen: GroupSight = { leader: null, term: 0n, members: [] };
  /** Until the state is weighed again; null: it has become too large, and that is said. */
  #weighs: bigint | null = 0n;

  constructor(self: string, say: (level: LogLevel, line: string) => void) {
    this.#self = self;
    this.#say = say;
  }

  /** Time goes by. Tells once when the state has more bytes than any that a group was tested with. */
  async tick(ms: bigint, size: () => Promise<number>): Promise<void> {
    if (this.#weighs === null || (this.#weighs -= ms) > 0n) return;
    this.#weighs = WEIGHED_MS;
    const bytes = await size();
    if (bytes <= TESTED_BYTES || this.#weighs === null) return;
    this.#weighs = null;
    this.#say('warning', `the values take ${Math.round(bytes / MB)} MB: a group is tested up to 256 MB, and goes on above that`);
  }

  /** Tells what has changed since the last look. */
  look(now: GroupSight): void {
    const { leader, term, members } = this.#seen;
    this.#seen = now;
    if (now.leader !== leader || (now.term !== term && now.leader !== null)) {
      if (now.leader === null) this.#say('warning', `there is no leader: ${leader} does not lead any more`);
      else this.#say('info', `${now.leader === this.#self ? 'this member leads' : `${now.leader} leads`} in term ${now.term}`);
    }
    if (now.members === members) return;
    const before = new Map(members.map((member) => [member.fullNodeId, member]));
    for (const member of now.members) {
      const known = before.get(member.fullNodeId);
      before.delete(member.fullNodeId);
      if (members.length > 0 && known?.learner !== member.learner) this.#say('info', `${member.raftId} ${known === undefined ? 'has joined as a' : 'is now a'} ${roleOf(member)}`);
    }
    for (const { raftId } of before.values()) {
      if (raftId === this.#self) this.#say('warning', `this member was removed from the group: ${now.members.map((member) => member.raftId).join(', ')} go on without it`);
      else this.#say('info', `${raftId} was removed from the group`);
    }
  }
}
