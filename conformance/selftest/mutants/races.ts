/** Mistakes in the concurrent code of a running member. The suite's other requests never overlap, so only races show them. */
import { edited } from './edit.js';

export const raceMutants = edited({ format: 'races' }, [
  ['placed-cutover-forgotten', '6E-2/intake', 'ignores a cutover entry that has its index, but is not stored yet',
    ['node/append-point', ' ?? this.#placedCutover', '']],
  ['apply-not-awaited', '6E-2/intake', 'begins the next turn of its loop while entries are still being applied',
    ['group/member-loop', 'await this.#apply(replica, committed as RaftIndex)',
      'this.#apply(replica, committed).catch((error) => this.end(error))']],
  ['stored-entries-not-reported', '6E-2/intake', 'does not tell its leader side which entries it has stored',
    ['group/member-loop', 'this.#parts.node.leader.appended(entries);', '']],
]);
