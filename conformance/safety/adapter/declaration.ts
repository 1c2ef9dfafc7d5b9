/** Refuses a declaration whose fields contradict each other. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { MOST_EARLIER_GENERATIONS } from '../suite/scenario.js';
import { NotDriven } from '../../driver/process/sessions.js';

/** @throws NotDriven that names both fields */
export function checkDeclaration(declared: SafetyDeclaration): void {
  const { encryption = 'by-call', earlierGenerations: earlier = [], encryptsBelowRaft = false } = declared;
  const encrypting = earlier.findIndex(({ encrypts }) => encrypts === true);
  const rules: [isBroken: boolean, message: string][] = [
    [encryptsBelowRaft && !declared.encryptsState,
      'encryptsBelowRaft is true: expected encryptsState too, got false; only files are encrypted then, so set it'],
    [encryptsBelowRaft && declared.ownLog !== true,
      'encryptsBelowRaft is true: expected ownLog too (a node with onAppend), got none; let the store write its log'],
    [encryption === 'by-configuration' && (earlier.length === 0 || encrypting === 0),
      'encryption is "by-configuration": expected earlierGenerations to begin with one that does not encrypt, got '
      + 'none; add the configuration without encryption, or say "always"'],
    [encryption !== 'by-configuration' && earlier.some(({ encrypts }) => encrypts !== undefined),
      `encryption is "${encryption}": expected no field encrypts in earlierGenerations, got one; remove it, or say `
      + '"by-configuration"'],
    [encrypting >= 0 && earlier.slice(encrypting).some(({ encrypts }) => encrypts !== true),
      `earlierGenerations.${encrypting}.encrypts is true: expected encrypts in all later earlierGenerations, got one `
      + 'without it; encryption is never switched off'],
    [earlier.length > MOST_EARLIER_GENERATIONS,
      `earlierGenerations: expected at most ${MOST_EARLIER_GENERATIONS}, got ${earlier.length}; leave out the oldest`],
    [declared.lateSnapshots === true && !declared.snapshots,
      'lateSnapshots is true: expected snapshots too, got false; declare both, or neither'],
  ];
  const broken = rules.find(([isBroken]) => isBroken);
  if (broken !== undefined) throw new NotDriven(`the adapter's declaration: ${broken[1]}.`);
}
