/** A permitted behaviour, as edits of the Go store and of the TypeScript example. */
import type { Profile } from '../../../conformance/protocol/messages.js';
import type { Edit } from '../stores.js';

export interface KitVariant {
  readonly run: readonly string[];
  /** A cell that is played twice: as it is, and with an RPC in place of its first `cutover.begin`. */
  readonly cell?: string;
  /** What each store must pass to `taken` in that run: mostly the operations through which it uses its permission. */
  readonly paths: readonly string[];
  /** A text says why the behaviour is unobserved on that kit. */
  readonly go: readonly Edit[] | string;
  readonly typescript: readonly Edit[] | string;
  /** Default: that of the store. */
  readonly profile?: Profile;
  /** A check that must report that its situation did not arise. */
  readonly notRun?: string;
}

export const CUTOVER_CALLS = ['cutover.begin', 'admin'];
export const ALL_CALLS = ['propose', ...CUTOVER_CALLS];
