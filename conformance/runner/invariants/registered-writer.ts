/**
 * Watches that a node wraps nothing but its own registration until that has committed (I22).
 *
 * The registrations follow from the log. `state` only tells whether the store has a writer registry at all.
 */
import { rowsIn } from '../../suite/oracle/rows.js';
import { nodeIdOf } from '../../suite/scenarios/expand.js';
import { nodeOf } from '../../suite/scenarios/payloads.js';
import type { Seen, Watcher } from './watched.js';

export class RegisteredWriterWatch implements Watcher {
  /** The highest commit index in the group. That of a node is lost at a restart. */
  #committed = 0n;
  #hasRegistry = false;

  see({ moment: { node, made, log, commit, states }, effective, found }: Seen): void {
    if (commit > this.#committed) this.#committed = commit;
    this.#hasRegistry ||= states.some(({ registry }) => registry !== undefined);
    if (!made?.seal || log === null || !this.#hasRegistry) return;

    const { key, nonce, epoch } = made.seal;
    const writer = nodeIdOf(nodeOf(node));
    // A nonce in the store's own layout does not begin with the node, and shows no epoch.
    const showsEpoch = BigInt(`0x${nonce.slice(0, 4)}`) === BigInt.asUintN(16, writer);
    const rows = [...effective.filter(({ index }) => index <= this.#committed), made]
      .flatMap(({ encryptionEntry, plain }) => encryptionEntry ? rowsIn(plain ?? '') : []);
    if (rows.some((row) => row.keyId === key && row.node === writer && (!showsEpoch || row.epoch === epoch))) return;
    found('I22', `a committed registration of ${node} for key ${key}${showsEpoch ? ` and epoch ${epoch}` : ''}`,
      `the entry at ${made.index} is wrapped without one`);
  }
}
