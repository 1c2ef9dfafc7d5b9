/** The published design with a further mistake, which breaks an invariant that this design keeps. */
import { edited } from './edit.js';

export const requiredInvariantMutants = edited({ format: 'scenarios', base: 'proposal' }, [
  ['published-design-stores-no-fetched-key', 'repair/resync-keeps-all', 'keeps the keys of a resync only in memory',
    ['repair/keys-first', 'lacking.length > 0', 'false']],
  ['published-design-snapshots-the-last-term', 'repair/snapshot-point', 'gives a snapshot the term of its last entry',
    ['node/snapshots', 'const term = log.termAt(body.applied) ??', 'const term = log.termAt(log.last) ??']],
]);
