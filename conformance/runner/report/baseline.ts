/**
 * What a run came to beside its list of known failures. Pure.
 *
 * A check fails in the same way as long as its kinds of failure and its published reasons stay the same. Other text of an adapter may change with each run.
 */
import { isReason } from '../../../spec/reasons.js';
import { DRAWN, type KnownFailure } from './events.js';
import type { Report } from './schema.js';
import type { Tally, TalliedCase, TalliedCheck } from './tally.js';
import { count, printable } from '../../../spec/common/text.js';

export type Compared = NonNullable<Report['baseline']>;
export type Differing = Compared['differing'][number];

/** Before the kind of a failure that only some runs can show. */
export const ONLY = { crash: 'crash:', drawn: 'drawn:' } as const;

const placeOf = ({ id }: TalliedCase): '' | typeof ONLY[keyof typeof ONLY] => id.startsWith(DRAWN) ? ONLY.drawn : id.includes('@') ? ONLY.crash : '';

/** How a check fails, such as `answer envelope-too-short`; of several places the one that every run goes to. */
export function howItFails({ cases }: TalliedCheck, declared: Readonly<Record<string, string>>): string {
  const failures = cases.flatMap((one) => one.failure === undefined ? [] : [{ place: placeOf(one), ...one.failure }]);
  const place = (['', ONLY.crash, ONLY.drawn] as const).find((each) => failures.some((failure) => failure.place === each));
  const seen = failures.filter((failure) => failure.place === place);
  const reasons = seen.flatMap(({ answer }) => answer?.reasons ?? []).map((name) => declared[name] ?? name).filter(isReason);
  return place === undefined ? 'not-run' : wordsOf(seen.map(({ kind }) => `${place}${kind}`), reasons);
}

export const wordsOf = (kinds: readonly string[], reasons: readonly string[]): string => [kinds, reasons].flatMap((words) => [...new Set(words)].sort()).join(' ');

/** Undefined: there is no list, or the adapter could not be driven. */
export function comparedWith(tallied: Tally): Compared | undefined {
  const { run: { baseline, crash }, hello, end, checks, drawn } = tallied;
  if (baseline === undefined || end.problem !== null) return undefined;
  const known = new Map(baseline.known.map((one) => [one.check, one]));
  const isKnown = knownBy(tallied);
  const required = new Map(checks.filter(({ check }) => check.required).map((each) => [each.check.id, each]));
  /** A pass says nothing of a failure that this run could not show. */
  const looked = ({ fails }: KnownFailure): boolean => fails.startsWith(ONLY.crash) ? crash === 'all' && end.crashes_left === undefined : !fails.startsWith(ONLY.drawn) || drawn;

  const differing: Differing[] = [];
  let [same, untested] = [0, 0];
  for (const [check, each] of required) {
    if (each.verdict !== 'failed' && each.verdict !== 'unsupported') continue;
    const [before, now] = [known.get(check), howItFails(each, hello?.reasons ?? {})];
    if (isKnown(each)) same += 1;
    else differing.push(before === undefined ? { check, is: 'new', now } : { check, is: 'changed', known: before.fails, now });
  }
  for (const one of known.values()) {
    const verdict = required.get(one.check)?.verdict;
    if (one.gone === true) differing.push({ check: one.check, is: 'gone', known: one.fails });
    else if (verdict === 'passed' && looked(one)) differing.push({ check: one.check, is: 'passes', known: one.fails });
    else if (verdict !== 'failed' && verdict !== 'unsupported') untested += 1;
  }
  return { file: baseline.file, differing, same, untested };
}

/** Does a check fail as the list says? Such a failure is no news. */
export function knownBy(tallied: Tally): (check: TalliedCheck) => boolean {
  const known = new Map((tallied.run.baseline?.known ?? []).map((one) => [one.check, one.fails]));
  return (each) => {
    const fails = known.get(each.check.id);
    return fails === '' || (fails !== undefined && fails === howItFails(each, tallied.hello?.reasons ?? {}));
  };
}

const SAYS: Readonly<Record<Differing['is'], (one: Differing) => string>> = {
  new: ({ check, now }) => `new failure: ${check} (${now})`,
  changed: ({ check, known, now }) => `fails in another way: ${check} (known: ${known}; now: ${now})`,
  passes: ({ check }) => `passes now: ${check}`,
  gone: ({ check }) => `no such check: ${printable(check, 100)}`,
};
const REMEDY: Readonly<Record<Differing['is'], string>> = {
  new: 'correct these failures, or add them to the list', changed: 'look at what has changed, then correct the failures or the list', passes: 'delete these from the list', gone: 'delete these from the list, or correct their ids',
};

/** A line for each check that differs, and behind those of one kind what to do. */
export function comparedLines({ file, differing, same, untested }: Compared): string[] {
  const kinds = Object.keys(SAYS) as Differing['is'][];
  const told = kinds.flatMap((is) => {
    const of = differing.filter((one) => one.is === is);
    return of.length === 0 ? [] : [...of.map(SAYS[is]), `  → ${REMEDY[is]}`];
  });
  const rest = untested === 0 ? '' : `, ${untested} not tested in this run`;
  return [...told, ...differing.length === 0 ? [] : ['The same command with --record writes the list again, and keeps your remarks.'], `${file}: ${count(same, 'known failure')}${rest}, ${differing.length === 0 ? 'and nothing else' : `${differing.length} to look at`}`];
}

/** What was done to the list. */
export function recordedWords({ file, differing, same, untested }: Compared): string {
  const of = (...kinds: readonly Differing['is'][]): Differing[] => differing.filter(({ is }) => kinds.includes(is));
  const gone = of('passes', 'gone');
  const deleted = gone.length === 0 ? '' : `, and without ${gone.map(({ check }) => printable(check, 100)).join(', ')}`;
  return `${file} has ${count(same + untested + of('new', 'changed').length, 'known failure')} now: ${of('new').length} new, ${of('changed').length} changed${deleted}.`;
}
