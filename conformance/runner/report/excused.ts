/** What went wrong in a run and does not fail it, each with its excuse. Pure. */
import { newerRepairs, newsOf } from './baseline.js';
import { isGuarded } from './guarded.js';
import { isAdapterCheck, type Excused } from '../../driver/events.js';
import { isFailing, type Tally } from './tally.js';

/** The failed verdicts that do not count, and what the rule of the verdict has excused. */
export function excusedIn(tallied: Tally): Excused[] {
  const newChecks = newsOf(tallied);
  const news = new Set(newChecks.flatMap(({ cases }) => cases));
  const newer = newerRepairs(tallied);
  // A scenario can require an invariant through a second check of the same clause.
  const failsAnyway = (clause: string, id: string): boolean => newChecks.some(({ check, cases }) =>
    check.kind === 'invariant' && check.clause === clause && cases.some((one) => one.id === id && one.failure));
  // A check without a row is for the other profile, and is expected to fail.
  const failing = tallied.checks.filter((each) => isFailing(each) && each.check.row !== undefined);
  const ofVerdicts = failing.flatMap(({ check, cases }) => cases.flatMap((one): Excused[] => {
    if (one.failure === undefined || news.has(one)) return [];
    const what = check.id.startsWith('invariants/') ? 'invariant' : 'check';
    if (what === 'invariant' && failsAnyway(check.clause, one.id)) return [];
    const excuse = isGuarded(check, tallied.run.baseline) && !newer.has(one) ? 'known' : 'profile';
    return [{ case: one.id, what, check: check.id, excuse, kind: one.failure.kind, got: one.failure.got }];
  }));
  // A stop can fail several checks. If one of them fails the run, the stop has no excuse.
  const counted = new Set([...news].map(({ id, failure }) => `${id} ${failure?.kind}`));
  // An error that the list excuses has no second excuse.
  const listed = new Set(ofVerdicts.filter(({ check = '' }) => isAdapterCheck(check)).map(keyOf));
  const hasOwnExcuse = (one: Excused): boolean => one.kind === 'answer' || one.excuse === 'old-kit'
    || (!counted.has(keyOf(one)) && (one.excuse === 'known' || !listed.has(keyOf(one))));
  return [...ofVerdicts, ...tallied.excused].filter(hasOwnExcuse);
}

const keyOf = (one: Excused): string => `${one.case} ${one.kind}`;
