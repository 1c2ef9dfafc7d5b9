/**
 * The operator's log of a member, not the Raft log. It reports changes of leader and membership, and a state that has
 * outgrown the tested size.
 *
 * Invariant: each change is logged once, and no line contains a key or a value. The spec does not cover logging.
 */
import type { Member } from '../6E-1/admin-node.js';

/** What the operator should do about a line: nothing, look, or act. */
export type LogLevel = 'info' | 'warning' | 'error';

/** The state whose changes are logged. */
export interface GroupSight {
  readonly leader: string | null;
  readonly term: bigint;
  readonly members: readonly Member[];
}

/** A group is tested with up to 256 MB of values (src/server/README.md), which take somewhat more on disk. */
const TESTED_BYTES = 320e6;
const MB = 1e6;
const SIZE_CHECK_MS = 60_000n;

const roleOf = ({ learner }: Member): string => learner ? 'learner' : 'voter';

/** @clause base/leader-role */
export class GroupLog {
  readonly #log: (level: LogLevel, line: string) => void;
  readonly #self: string;
  #previous: GroupSight = { leader: null, term: 0n, members: [] };
  /** Null once the warning has been logged. */
  #msUntilSizeCheck: bigint | null = 0n;

  constructor(self: string, log: (level: LogLevel, line: string) => void) {
    this.#self = self;
    this.#log = log;
  }

  /** Checks the size of the state every minute, and warns once if it exceeds the tested size. */
  async tick(ms: bigint, size: () => Promise<number>): Promise<void> {
    if (this.#msUntilSizeCheck === null) return;
    this.#msUntilSizeCheck -= ms;
    if (this.#msUntilSizeCheck > 0n) return;
    this.#msUntilSizeCheck = SIZE_CHECK_MS;
    const bytes = await size();
    if (bytes <= TESTED_BYTES || this.#msUntilSizeCheck === null) return;
    this.#msUntilSizeCheck = null;
    const megabytes = Math.round(bytes / MB);
    this.#log('warning', `the values take ${megabytes} MB: a group is tested up to 256 MB, and goes on above that`);
  }

  /** Logs what has changed since the last call. */
  look(now: GroupSight): void {
    const { leader, term, members } = this.#previous;
    this.#previous = now;
    if (now.leader !== leader || (now.term !== term && now.leader !== null)) {
      if (now.leader === null) this.#log('warning', `there is no leader: ${leader} does not lead any more`);
      else this.#log('info', `${now.leader === this.#self ? 'this member' : now.leader} leads in term ${now.term}`);
    }
    if (now.members === members) return;
    const before = new Map(members.map((member) => [member.fullNodeId, member]));
    for (const member of now.members) {
      const known = before.get(member.fullNodeId);
      before.delete(member.fullNodeId);
      if (members.length > 0 && known?.learner !== member.learner) {
        const change = known === undefined ? 'has joined as a' : 'is now a';
        this.#log('info', `${member.raftId} ${change} ${roleOf(member)}`);
      }
    }
    for (const { raftId } of before.values()) {
      if (raftId === this.#self) {
        const remaining = now.members.map((member) => member.raftId).join(', ');
        this.#log('warning', `this member was removed from the group: ${remaining} go on without it`);
      } else {
        this.#log('info', `${raftId} was removed from the group`);
      }
    }
  }
}
