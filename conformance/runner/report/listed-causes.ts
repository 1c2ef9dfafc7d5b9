/** The causes under which `--record` groups the lines that it adds. Pure. */
import type { ListedCause } from '../../driver/cause-groups.js';
import { newsOf } from './baseline.js';
import { causesOf, type Cause } from './causes.js';
import { matchedFinding } from './findings.js';
import { HARM_WORDS } from './harms.js';
import { causeReport } from './report-json.js';
import type { Tally } from './tally.js';

/** What the profile requires comes first, as on the console. Then come the repairs that the store lacks. */
export function listedCauses(tallied: Tally): ListedCause[] {
  const news = newsOf(tallied);
  const required = causesOf(news.filter(({ check }) => check.required), tallied);
  const repairs = causesOf(news.filter(({ check }) => !check.required), tallied);
  const listed = (cause: Cause, prefix: string): ListedCause => ({
    summary: prefix + summaryOf(cause, tallied),
    checks: cause.cases.flatMap(({ checks }) => checks.map(({ check }) => check.id)),
    cases: cause.cases.map(({ id }) => id),
  });
  return [
    ...required.map((cause) => listed(cause, '')),
    ...repairs.map((cause) => listed(cause, 'a missing repair: ')),
  ];
}

function summaryOf(cause: Cause, tallied: Tally): string {
  const { clause, name = clause, harm, says, expected, got } = causeReport(cause, tallied);
  const difference = says === undefined ? `expected ${expected}; got ${got}` : `required: ${says} Got ${got}`;
  const what = matchedFinding(cause)?.title ?? `${name}, ${difference}`;
  return harm === undefined ? what : `${HARM_WORDS[harm]}. ${what}`;
}
