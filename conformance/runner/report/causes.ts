/**
 * Causes: failed checks by the first thing that went wrong. One wrong line of a store fails checks in many scenarios, and most of them fail because an
 * earlier step of their scenario came out otherwise. Pure.
 */
import { isAboutAbsent } from '../design-parts.js';
import type { Failure } from './events.js';
import { shelfOf, type TalliedCheck } from './tally.js';

/** What one difference has failed. */
export interface Cause {
  /** Those that failed where it shows first, in one scenario or one check. */
  readonly shown: readonly TalliedCheck[];
  /** All others that depend on it. */
  readonly others: readonly TalliedCheck[];
}

/** Where a case of a scenario differed first. */
interface First { readonly step: number; readonly looks: string }

/** Does it show in a check about a part of the design that the store lacks? */
export const isOfAbsent = ({ shown }: Cause, absent: readonly string[]): boolean => shown.every(({ check, cases }) =>
  cases.some(({ failure }) => failure !== undefined && isAboutAbsent(check, failure, absent)));

/** Most checks first. Last come those about the `absent` parts of the design, and what was not run. */
export function causesOf(failing: readonly TalliedCheck[], absent: readonly string[] = []): readonly Cause[] {
  const rank = (cause: Cause): number => isUnrun(cause) ? 2 : Number(isOfAbsent(cause, absent));
  const first = new Map<string, First>();
  for (const { cases } of failing) {
    for (const { id, failure } of cases) {
      const { number } = failure?.step ?? {};
      if (failure !== undefined && number !== undefined && number < (first.get(id)?.step ?? Infinity)) first.set(id, { step: number, looks: looksOf(failure) });
    }
  }
  const groups = new Map<string, TalliedCheck[]>();
  for (const each of failing) {
    const [failed] = each.cases.filter(({ failure }) => failure !== undefined);
    const key = failed === undefined || failed.failure?.kind === 'not-run' ? 'not run' : first.get(failed.id)?.looks ?? `${shelfOf(each.check)} ${failed.failure?.kind}`;
    groups.set(key, [...groups.get(key) ?? [], each]);
  }
  return [...groups.values()].map((checks): Cause => {
    const [begin, ...rest] = [...checks].sort((left, right) => stepOf(left) - stepOf(right));
    const together = begin === undefined ? [] : [begin, ...rest.filter((each) => stopOf(each) !== null && stopOf(each) === stopOf(begin))];
    return { shown: together, others: rest.filter((each) => !together.includes(each)) };
  }).sort((left, right) => rank(left) - rank(right) || sizeOf(right) - sizeOf(left));
}

/** The run had ended: that is told by what ended it. */
const isUnrun = ({ shown }: Cause): boolean => shown.every(({ cases }) => cases.every(({ failure }) => failure === undefined || failure.kind === 'not-run'));

export const sizeOf = ({ shown, others }: Cause): number => shown.length + others.length;

/**
 * The same difference looks the same in every scenario: without the name of its node, and with any number for a number. Starts that had to be refused are told
 * apart by the reasons for which.
 */
const looksOf = ({ step, member, expected, got, kind }: Failure): string =>
  `${step?.op} ${kind} ${step?.op === 'open' && expected.startsWith('refused') && got.startsWith('ok') ? expected : ''} ${(member ?? '').replace(/\[\d+\]/g, '[]')} ${got.replace(/\bn\d+\.|"[^"]*"|\b(0x)?[0-9a-f]*\d[0-9a-f]*\b/g, '#')}`;

const stepOf = ({ cases }: TalliedCheck): number => Math.min(...cases.flatMap(({ failure }) => failure?.step === undefined ? [] : [failure.step.number]), Infinity);

/** What stopped the one case that a check has; null: it was reached, or has several. */
function stopOf({ check, cases }: TalliedCheck): string | null {
  const [only, ...more] = cases.flatMap(({ id, failure }) => failure === undefined ? [] : [{ id, ...failure }]);
  return check.kind !== 'scenario' || only?.step === undefined || more.length > 0 || only.kind === 'answer' || only.answer !== undefined ? null : `${only.id} ${only.step.number} ${only.got}`;
}
