/**
 * Flag and sidecar: a node with a sidecar starts only with encryption switched on, and a node with encryption needs a KEK.
 *
 * Implements 6E-3/flag-and-sidecar (spec/6E-3/start-up-guards.md): step 3 of the order of the guards.
 *
 * Sources: Not in the design document. Behaviour as in parent design §9.1, Stage 6C-1.
 */
import { refuse } from '../base/errors.js';
import type { StartUp } from './guard-facts.js';

/**
 * 3. "If there is a sidecar, encryption is on; if it is on, there is a KEK."
 *
 * @clause 6E-3/flag-and-sidecar
 */
export function flagFitsSidecarAndKek(
  design: { checkEncryptionFlag: typeof checkEncryptionFlag }, facts: StartUp,
): void {
  const { encryption, kekConfigured } = facts;
  design.checkEncryptionFlag({ encryption, kekConfigured, sidecarThere: facts.sidecarThere() });
}

const clause = '6E-3/flag-and-sidecar';

/** Whether encryption is switched on, and whether the node has a sidecar and a KEK. */
export interface EncryptionFlag {
  /** Is it switched on? */
  readonly encryption: boolean;
  /** Is there anything at the path of the sidecar? */
  readonly sidecarThere: boolean;
  /** Is a KEK configured, loaded or not? */
  readonly kekConfigured: boolean;
}

/**
 * Refuses a flag that does not fit sidecar or KEK. This check does not read the sidecar, so its reason also comes first if the sidecar is damaged.
 *
 * @main 6E-3/flag-and-sidecar
 * @throws Refusal `sidecar-without-flag`, `flag-without-kek`
 */
export function checkEncryptionFlag({ encryption, sidecarThere, kekConfigured }: EncryptionFlag): void {
  if (!encryption && sidecarThere) refuse('sidecar-without-flag', { clause, field: 'encryption', expected: 'switched on, beside a sidecar', got: 'switched off' });
  if (encryption && !kekConfigured) refuse('flag-without-kek', { clause, field: 'KEK', expected: 'one, since encryption is switched on', got: 'none' });
}
