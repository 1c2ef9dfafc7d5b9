/** Refuses a declaration whose fields contradict each other, and warns of fields that the protocol lacks. */
import { printable } from '../../../spec/common/text.js';
import { helloReply } from '../../protocol/messages.js';
import { safetyDeclaration, safetyHello, type SafetyDeclaration, type SafetyHello } from '../../protocol/safety.js';
import { didYouMean } from '../../shared/nearest.js';
import { MOST_EARLIER_GENERATIONS } from '../suite/scenario.js';
import { NotDriven } from '../../driver/process/sessions.js';

/** By method of the kit for TypeScript: what an adapter without a kit declares in its place. */
export const FIELD_OF_METHOD: ReadonlyMap<string, keyof SafetyDeclaration> = new Map([
  ['snapshot', 'snapshots'], ['restore', 'snapshots'], ['rotateKey', 'rotation'], ['tick', 'timers'],
  ['digest', 'digests'], ['applyBatch', 'batches'], ['beginSnapshot', 'lateSnapshots'], ['onAppend', 'ownLog'],
  ['readLog', 'loadsLog'],
]);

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

/**
 * A misspelt field leaves its checks off. It is no error, since the adapter may be newer than the suite.
 *
 * @param reply a valid one, as the adapter has sent it
 */
export function unknownFieldWarnings(reply: SafetyHello): string[] {
  const generation = safetyDeclaration.shape.earlierGenerations.unwrap().element;
  const { earlierGenerations = [] } = reply.safety;
  return [
    // An adapter that also speaks the other profiles sends their fields too.
    ...warningsOf('', reply, { ...helloReply.shape, ...safetyHello.shape }),
    ...warningsOf('implementation.', reply.implementation, safetyHello.shape.implementation.shape),
    ...warningsOf('safety.', reply.safety, safetyDeclaration.shape),
    ...earlierGenerations.flatMap((one, at) => warningsOf(`safety.earlierGenerations.${at}.`, one, generation.shape)),
  ];
}

function warningsOf(prefix: string, given: object, known: object): string[] {
  return Object.keys(given).filter((name) => !Object.hasOwn(known, name)).map((name) => {
    const shown = printable(name, 100);
    const meant = Object.hasOwn(safetyDeclaration.shape, name) ? name : FIELD_OF_METHOD.get(name);
    const hint = meant === undefined ? didYouMean(shown, Object.keys(known)) : `; declare safety.${meant}`;
    return `Warning: the reply to hello has the unknown field ${prefix}${shown}, which the suite ignores${hint}.`;
  });
}
