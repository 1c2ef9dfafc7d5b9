/** Marks a failure that consists in a refusal or a halt. Harms and causes are derived from that mark. Pure. */
import type { Failure } from '../../driver/events.js';
import { waitOf, type Outcome } from '../../suite/scenarios/match.js';
import type { Expected, ScenarioCheckSpec } from '../../suite/scenarios/schema.js';

export type Unexpected = Pick<Failure, 'unexpected'>;

/** The mark of an outcome that was not due. A call that waits is not refused. */
export function asUnexpected(outcome: Outcome): Unexpected {
  if ('halted' in outcome) return { unexpected: 'halted' };
  return 'refused' in outcome && waitOf(outcome) === undefined ? { unexpected: 'refused' } : {};
}

/** No mark if the check allows this kind of outcome, and objects only to its details. */
export function unexpectedBy(check: ScenarioCheckSpec, outcome: Outcome): Unexpected {
  const allowed = allowedBy(check);
  const allowsKind = allowed.length === 0 || allowed.some((one) => Object.keys(one).some((kind) => kind in outcome));
  // A replica that had to halt, and reports that again, gives a wrong answer. Its halt is still correct.
  const repeatsHalt = 'halted' in outcome && expectsHaltedReplica(check);
  return allowsKind || repeatsHalt ? {} : asUnexpected(outcome);
}

/** True if the check allows the refusal of a replica that has halted before. */
export const expectsHaltedReplica = (check: ScenarioCheckSpec): boolean => allowedBy(check).some((one) => {
  if (!('refused' in one) || one.refused === 'any') return false;
  return ('exactly' in one.refused ? one.refused.exactly : one.refused.one_of).includes('replica-halted');
});

export const allowedBy = ({ expect, any_of: anyOf = [] }: ScenarioCheckSpec): readonly Expected[] =>
  expect === undefined ? anyOf : [expect];

/** Copies the mark of a stop or a violation. */
export const unexpectedOf = ({ unexpected }: Unexpected): Unexpected => unexpected === undefined ? {} : { unexpected };
