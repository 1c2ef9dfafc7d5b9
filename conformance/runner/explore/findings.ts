/** What a history shows: the store's first unexcused violation, or else its first difference from the reference. */
import { isDeepStrictEqual } from 'node:util';
import type { Broken } from '../cluster/violation.js';
import { brokeDown } from '../scenarios/run.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import { differences, type Difference } from './differences.js';
import { isFree, partsBehind } from './freedoms.js';
import type { Told } from './player.js';
import { firstIllegalStep } from './raft-safety.js';

type StoreViolation = Broken & { readonly invariant: Invariant };

export interface Finding {
  /** Findings of one kind are taken for the same mistake. */
  readonly kind: string;
  readonly breaks: StoreViolation | null;
  readonly difference: Difference | null;
}

/** Null: the history shows no mistake of the store. */
export function findingOf(due: Told, came: Told): Finding | null {
  const end = firstIllegalStep(came.played);
  const difference = firstDifference(due, came, end);
  const [breaks] = violationsOfStore(due, came).filter(({ step }) => step < end);
  if (breaks !== undefined) return { kind: `breaks ${breaks.invariant}`, breaks, difference };
  return difference === null ? null : { kind: kindOf(difference), breaks: null, difference };
}

/** The first violation of each invariant, unless the history explains it. The earliest comes first. */
function violationsOfStore(due: Told, came: Told): StoreViolation[] {
  const startsWithOlderCopy = ({ op, step }: Broken): boolean =>
    op === 'open' && [...differences(due, came)].some((one) => one.step === step && one.older === true);
  return [...came.broken]
    .flatMap(([invariant, violation]): StoreViolation[] => {
      const ofReference = due.broken.get(invariant);
      if (ofReference === undefined) return [{ invariant, ...violation }];
      return precedesDamage(due, violation, ofReference) ? [{ invariant, ...violation, since: '0.11.0' }] : [];
    })
    .filter((violation) => !startsWithOlderCopy(violation))
    .sort((one, other) => one.step - other.step);
}

/**
 * Under `repaired`, the reference breaks an invariant only after damage: a failing disk, or a start with older files or
 * without a KEK. That excuses nothing that came before. Under `proposal`, a flaw of the design may show at any step.
 */
function precedesDamage({ hello, followed }: Told, ofStore: Broken, ofReference: Broken): boolean {
  const stepsOf = (wanted: string, { node, step: last }: Broken): number[] => followed
    .filter(({ number, step }) => number <= last && step.on === node && 'op' in step && step.op === wanted)
    .map(({ number }) => number);
  // Stores differ in which write meets a failing disk, so this one may halt where the reference goes on.
  if (hello.profile === 'proposal' || stepsOf('disk.fail', ofStore).length > 0) return false;
  return ofStore.step < Math.max(...stepsOf('open', ofReference), ...stepsOf('disk.fail', ofReference));
}

/** Whether `other` departs from `due` in the same way as the store, and has answered like the store up to there. */
export function sharesAnswer(due: Told, other: Told, came: Told, difference: Difference | null): boolean {
  if (difference === null) return false;
  const placeOf = ({ step, on, op, of, path, got }: Difference): unknown => ({ step, on, op, of, path, got });
  const departsAlike = [...differences(due, other)].some((one) => isDeepStrictEqual(placeOf(one), placeOf(difference)));
  // After another answer to an earlier step, it is in another state, and would agree only by chance.
  const answersAlike = [...differences(other, came)]
    .every((one) => one.step > difference.step || one.of === 'state' || isFree(one));
  return departsAlike && answersAlike;
}

/** @param end the first step that Raft forbids for the store's own logs */
function firstDifference(due: Told, came: Told, end: number): Difference | null {
  let parted = false;
  for (const difference of differences(due, came)) {
    if (parted && difference.step >= end) break;
    // A process that breaks down is wrong in every history.
    if (parted ? brokeDown(came.played) && difference.step === came.played.stopped?.step : !partsBehind(difference) && !isFree(difference)) return difference;
    parted ||= partsBehind(difference);
  }
  return null;
}

/** Numbers are those of one history: an index, an id. */
function kindOf({ op, of, path, expected, got }: Difference): string {
  const where = path.filter((name) => !/\d/.test(name)).join('.');
  const outcome = path.length === 0 ? ` ${Object.keys(expected ?? {}).join('')} not ${Object.keys(got ?? {}).join('')}` : '';
  return `${op} ${of} ${where}${outcome}`;
}
