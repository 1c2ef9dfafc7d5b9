/** Compares the store's play of a history with the reference's, step by step. */
import { isDeepStrictEqual } from 'node:util';
import { printable } from '../../../spec/common/text.js';
import type { OutcomeKind } from '../../suite/scenarios/follow.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { kindOf } from '../cluster/nodes.js';
import { isFields, type Fields, type Value } from './normalize.js';
import { observationsOf, type Observation } from './observations.js';
import type { Trace } from './player.js';
import { Situations, type Situation } from './situation.js';

export interface FieldDifference {
  /** `state`: in the state that the node reports after the step. */
  readonly of: 'answer' | 'state';
  /** The path of the field. Empty: the outcome is of another kind. */
  readonly path: readonly string[];
  readonly expected: Value;
  readonly got: Value;
}

export interface Difference extends FieldDifference, Partial<Situation> {
  /** From 1. */
  readonly step: number;
  readonly on: Step['on'];
  readonly op: string;
  /** The kind of the reference's outcome that has the field. */
  readonly kind: OutcomeKind;
}

/** The node, the operation and the field. */
export function placeOf({ on, op, of, path }: Difference): string {
  const field = [...of === 'state' ? ['state'] : [], ...path].join('.');
  return `${on}.${op}${field === '' ? '' : ` · ${printable(field)}`}`;
}

/** Stands for a step that one side has skipped, since it has refused what the step needs. */
const SKIPPED: Fields = { refused: { reasons: [] } };

/** In the order of the steps, for as long as both have played. */
export function* differences(expected: Trace, actual: Trace): Generator<Difference> {
  const [ofReference, ofStore] = [observationsOf(expected), observationsOf(actual)];
  const situations = new Situations(expected, actual);
  const { stopped, over } = actual.played;
  const lastStep = expected.played.stopped === null ? expected.played.moments.at(-1)?.step ?? 0
    : expected.played.stopped.step - 1;

  for (const { number, step } of expected.followed) {
    if (number > lastStep || number === over || (number === stopped?.step && stopped.kind !== 'setup')) return;
    const [references, stores] = [ofReference.get(number) ?? [], ofStore.get(number) ?? []];
    situations.beginStep(step);
    for (const [at, reference] of references.entries()) {
      const store = stores[at];
      const { op, outcome } = reference.moment;
      const place = { step: number, on: step.on, op, kind: kindOf(outcome) as OutcomeKind };
      const situation = situations.observe(step, reference, store);
      if (store === undefined) {
        const got = stopped?.step === number ? { [stopped.kind]: stopped.got } : 'ok' in outcome ? SKIPPED : null;
        if (got !== null) yield { ...place, ...situation(), of: 'answer', path: [], expected: reference.answer, got };
        continue;
      }
      const found = [
        ...situations.hiddenChoices(step, reference, store),
        ...answerDifferences(reference.answer, store.answer, actual.hello.wire === 'own'),
        ...situations.differsInReplay(reference, store) ? [] : stateDifferences(reference, store),
      ];
      for (const one of found) yield { ...place, ...one.of === 'state' && { kind: 'ok' }, ...situation(one), ...one };
    }

    const [surplus] = references.length === 0 ? stores : [];
    if (surplus !== undefined && 'ok' in surplus.moment.outcome) {
      const place = { step: number, on: step.on, op: surplus.moment.op, kind: 'refused' } as const;
      yield { ...place, of: 'answer', path: [], expected: SKIPPED, got: surplus.answer };
    }
    if (stopped?.step === number) return;
  }
}

/** Two refusals agree if they share a reason. In a store's own layout, an unwrap may fail for reasons of its own. */
function answerDifferences(expected: Fields, got: Fields, hasOwnWire: boolean): FieldDifference[] {
  const [kind = ''] = Object.keys(expected);
  const [due, given] = [expected[kind], got[kind]];
  const isOtherOutcome = !isFields(due) || !isFields(given) || due['at'] !== given['at'];
  if (isOtherOutcome) return [{ of: 'answer', path: [], expected, got }];
  if (kind === 'ok') return fieldDifferences('answer', due, given);

  const [dueReasons, reasons] = [due, given].map((one) => (one['reasons'] ?? []) as readonly string[]);
  const isShared = (reason: string): boolean =>
    reasons?.includes(reason) === true || (hasOwnWire && reason === 'raft-unwrap-failed');
  if (dueReasons?.some(isShared) === true || isDeepStrictEqual(dueReasons, reasons)) return [];
  return [{ of: 'answer', path: ['reasons'], expected: dueReasons, got: reasons }];
}

const stateDifferences = ({ state: expected }: Observation, { state: got }: Observation): FieldDifference[] =>
  expected === null || got === null ? [] : fieldDifferences('state', expected, got);

/** A field that one side omits is no difference, unless it is in a response, or an item of a list that both have. */
function fieldDifferences(
  of: FieldDifference['of'], expected: Value, got: Value, path: readonly string[] = [],
): FieldDifference[] {
  const isRequired = path.includes('response')
    || path.slice(0, -1).some((name) => name === 'keys' || name === 'registry');
  if (expected === got || (!isRequired && (got === undefined || expected === undefined))) return [];
  if (!isFields(expected) || !isFields(got)) {
    return isDeepStrictEqual(expected, got) ? [] : [{ of, path, expected, got }];
  }
  return Object.keys({ ...expected, ...got })
    .flatMap((name) => fieldDifferences(of, expected[name], got[name], [...path, name]));
}
