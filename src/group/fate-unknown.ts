/**
 * The error for a proposal whose outcome is unknown. It is not a `Refusal`, because a refusal promises that the
 * proposal had no effect, and so may be retried.
 */
import type { Refusal } from '../base/errors.js';

/**
 * The entry may or may not commit: the node halted after the append, or a snapshot replaced the entry's index.
 *
 * @clause repair/honest-outcomes
 */
export class FateUnknown extends Error {
  override readonly name = 'FateUnknown';
  constructor(why: Refusal) {
    super(why.message, { cause: why });
  }
}
