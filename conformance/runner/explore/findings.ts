/** What was found in a history: where a store breaks an invariant that the reference keeps, or else where it first differs from the reference. */
import { isDeepStrictEqual } from 'node:util';
import type { Broken } from '../cluster/violation.js';
import { brokeDown } from '../scenarios/run.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import { differences, type Difference } from './differences.js';
import { isFree, partsBehind } from './freedoms.js';
import type { Told } from './player.js';
import { firstIllegalStep } from './raft-safety.js';

export interface Finding {
  /** Findings of one kind are taken for the same mistake. */
  readonly kind: string;
  readonly breaks: (Broken & { readonly invariant: Invariant }) | null;
  readonly difference: Difference | null;
}

/** Null: the history shows no mistake of the store. */
export function findingOf(due: Told, came: Told): Finding | null {
  const end = firstIllegalStep(came.played);
  const difference = firstDifference(due, came, end);
  const [broken] = [...came.broken].filter(([, { step }]) => step < end).filter(([invariant, { op, step }]) => !due.broken.has(invariant) && !(op === 'open' && [...differences(due, came)].some((one) => one.step === step && one.older === true))).sort(([, one], [, other]) => one.step - other.step);
  if (broken !== undefined) return { kind: `breaks ${broken[0]}`, breaks: { invariant: broken[0], ...broken[1] }, difference };
  return difference === null ? null : { kind: kindOf(difference), breaks: null, difference };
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
