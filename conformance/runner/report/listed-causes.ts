/** The causes under which `--record` groups the lines that it adds. Pure. */
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import type { ListedCause } from '../../driver/cause-groups.js';
import { newsOf } from './baseline.js';
import { causesOf, type Cause } from './causes.js';
import { matchedFinding } from './findings.js';
import { HARM_WORDS } from './harms.js';
import { causeReport, plainSentence } from './report-json.js';
import type { TalliedCheck, Tally } from './tally.js';

/** What the profile requires comes first, as on the console. Then come the repairs that the store lacks. */
export function listedCauses(tallied: Tally): ListedCause[] {
  const news = newsOf(tallied);
  const required = causesOf(news.filter(({ check }) => check.required), tallied);
  return [
    ...required.map((cause) => listedCause(cause, tallied)),
    ...missingRepairs(news.filter(({ check }) => !check.required)),
  ];
}

function listedCause(cause: Cause, tallied: Tally): ListedCause {
  const summary = summaryOf(cause, tallied);
  const { dataRace } = cause.shown;
  if (dataRace !== undefined) return { summary, checks: [], cases: [], dataRace };
  const checks = cause.cases.flatMap((one) => one.checks.map(({ check }) => check.id));
  return { summary, checks, cases: cause.cases.map(({ id }) => id) };
}

function summaryOf(cause: Cause, tallied: Tally): string {
  const { clause, name = clause, harm, says, expected, got } = causeReport(cause, tallied);
  if (cause.shown.dataRace !== undefined) return got;
  const difference = says === undefined ? `expected ${expected}; got ${got}` : `required: ${says} Got ${got}`;
  const what = matchedFinding(cause)?.title ?? `${name}, ${difference}`;
  return harm === undefined ? what : `${HARM_WORDS[harm]}. ${what}`;
}

/** One for each clause. Its summary is the same in every run, so a later recording adds to its group. */
function missingRepairs(failing: readonly TalliedCheck[]): ListedCause[] {
  return [...new Set(failing.map(({ check }) => check.clause))].map((clause) => {
    const own = failing.filter(({ check }) => check.clause === clause).map(({ check }) => check);
    const rule = Object.hasOwn(clauses, clause) ? plainSentence(clauses[clause as ClauseId].text) : '';
    return {
      summary: `a missing repair: ${clause}. ${rule}`,
      checks: own.map(({ id }) => id),
      // An invariant that breaks in one of these scenarios goes with the repair.
      cases: own.flatMap(({ scenario }) => scenario ?? []),
    };
  });
}
