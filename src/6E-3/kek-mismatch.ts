/**
 * KEK mismatch: if the KEK does not open the wrapped keys of the sidecar, the node does not start.
 *
 * Implements 6E-3/kek-mismatch (spec/6E-3/start-up-guards.md): step 4 of the order of the guards.
 *
 * Sources: Not in the design document. Behaviour as in parent design §9.1, Stage 6C-1.
 */
import { NEWEST_COPY } from '../../spec/reasons.js';
import { refusalIn, refuse, unlessRefused } from '../base/errors.js';
import type { Kek } from '../base/kek.js';
import { sidecarKeyId, type SidecarState } from '../base/sidecar.js';
import type { StartUp } from './guard-facts.js';

/**
 * 2. "The file of the key-encryption key (KEK) is usable." Loading it refuses one that is not.
 *
 * @clause 6E-3/start-up-order
 */
export function kekIsUsable(_design: unknown, facts: StartUp): void {
  facts.kek();
}

/**
 * 4. "Every wrapped key unwraps."
 *
 * @clause 6E-3/kek-mismatch
 */
export function kekOpensEveryKey(design: { checkWrappedKeys: typeof checkWrappedKeys }, facts: StartUp): void {
  const sidecar = facts.sidecar();
  if (sidecar === null) return;
  const kek = facts.kek();
  if (kek !== null) design.checkWrappedKeys(kek, sidecar);
}

/**
 * Tries every wrapped key, by ascending id. This check skips an entry without one. Loading the keys refuses it later.
 *
 * @main 6E-3/kek-mismatch
 * @throws Refusal `kek-mismatch`
 */
export function checkWrappedKeys(kek: Kek, { keys }: Pick<SidecarState, 'keys'>): void {
  const wrapped = [...keys ?? []].map(([name, entry]) => ({ id: sidecarKeyId(name), wrapped: entry.wrapped })).sort((left, right) => left.id - right.id);
  for (const { id, wrapped: bytes } of wrapped) {
    if (bytes === null || bytes.length === 0) continue;
    try {
      kek.unwrap(bytes);
    } catch (error) {
      // If the KEK opens another key, it is the right one, and the sidecar is damaged.
      const isDamaged = wrapped.some((key) => unlessRefused(() => key.wrapped && kek.unwrap(key.wrapped)) !== null);
      refuse('kek-mismatch', {
        clause: '6E-3/kek-mismatch', field: `wrapped key ${id}`, expected: 'one that opens under the KEK of this start',
        got: refusalIn(error).reason, ...isDamaged && { remedy: NEWEST_COPY },
      });
    }
  }
}
