/** Mutants that reach a faulty state which only a later read shows, or whose guard no other guard replaces. */
import { edited } from './edit.js';

export const auditMutants = edited({ format: 'scenarios' }, [
  ['snapshot-with-the-last-term', 'repair/snapshot-point', "gives a snapshot the term of the log's last entry",
    ['node/snapshots', 'const term = log.termAt(body.applied) ??', 'const term = log.termAt(log.last) ??']],
  ['halts-at-a-repeated-snapshot', 'base/same-log-same-state', 'refuses a snapshot that it has installed, and halts',
    ['node/replica', 'await adoptSnapshot(', `if (snapshot.index === this.#log.base.index) {
      try {
        this.checkSnapshot(snapshot);
      } catch (error) {
        this.#halt(this.#logApplier.next, error);
        throw error;
      }
    }
    await adoptSnapshot(`]],
  ['long-plaintext-counts-as-wrapped', 'repair/no-early-index', 'takes every long payload for an envelope at its start',
    ['repair/no-early-index', 'if (payload === null || isWrapped(design, payload, keys)) continue;',
      'if (payload === null || payload.length >= ENVELOPE_OVERHEAD) continue;']],
]);
