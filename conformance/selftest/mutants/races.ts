/** Mistakes in the concurrent code of a running member. Only races run it. */
import { edited } from './edit.js';

export const raceMutants = edited({ format: 'races' }, [
  ['placed-cutover-forgotten', '6E-2/intake', 'ignores a cutover entry that has its index, but is not stored yet',
    ['node/append-point', ' ?? this.#placedCutover', '']],
  ['apply-not-awaited', '6E-2/intake', 'begins the next turn of its loop while entries are still being applied',
    ['group/member-loop', 'await this.#apply(replica, committed as RaftIndex)',
      'this.#apply(replica, committed).catch((error) => this.end(error))']],
  ['stored-entries-not-reported', '6E-2/intake', 'does not tell its leader side which entries it has stored',
    ['group/member-loop', 'this.#parts.node.leader.appended(entries);', '']],
  ['caller-not-woken', '6E-2/liveness',
    'wakes waiting callers only when it stores entries, and not after a step of the barrier',
    ['group/member-loop', 'this.changed();\n      if (step.phase', 'if (step.phase'],
    ['group/member-loop', 'this.changed();\n    }\n    // A cutover',
      'if (entries.length > 0) this.changed();\n    }\n    // A cutover']],
  ['install-not-awaited', 'repair/snapshot-adoption', 'takes the entries after a snapshot while it still installs it',
    ['group/member-loop', 'await replica.installSnapshot(arrived);',
      'this.install = replica.installSnapshot(arrived).catch((error) => this.end(error));'],
    // A compaction during the install would throw, and a fault counts as no kill.
    ['group/member-loop', 'await this.run(({ replica }) => this.#compactLog(replica, 0n));',
      'await this.run(async ({ replica }) => { await this.install; await this.#compactLog(replica, 0n); });']],
]);
