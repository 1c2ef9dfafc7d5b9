/**
 * Two runs that begin with copies of the same files get different nonces. The design document does not cover this.
 *
 * If a whole cluster is restored, the writer registry is as old as the epochs, and no guard notices. The runs then
 * share node id and epoch, and a repeated nonce leaks plaintext (finding N6). Only the counter can tell them apart.
 *
 * Implements repair/copies-apart (spec/repair/fresh-epoch.md).
 */
import { view } from '../base/bytes.js';
import type { WriteCount } from '../base/ids.js';
import type { RandomBytes } from '../ports/random.js';

/**
 * The count after which a nonce factory begins: a random number below 2^63, so at least 2^63 counts are left. As
 * published, it is 0.
 *
 * @clause repair/copies-apart repair/nonce-once
 */
export const usedAtFirst = (random: RandomBytes): WriteCount => (view(random(8)).getBigUint64(0) >> 1n) as WriteCount;
