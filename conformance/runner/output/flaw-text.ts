/** What the console and report.html say about the known flaws of the published design, and about their harm. Pure. */
import { count } from '../../../spec/common/text.js';
import { causeHarm, type CauseHarm, type Report } from '../../driver/report-schema.js';
import { findingPage } from '../../shared/finding-pages.js';
import { hasBasicBug, passesBasicScenarios, scenarioOfBasicBug } from '../report/basic-bug.js';
import {
  excusedRacesWith, failedFindings, harmsIn, hasOtherSuspect, repairOf, worstFinding,
} from '../report/findings.js';
import { HARM_WORDS } from '../report/harms.js';
import type { Tally } from '../report/tally.js';

/**
 * For the summary: the known flaws, and the harm that excused races did. Empty if there is nothing to say.
 *
 * @param detail `brief` only counts the races with a halt, if several findings already report one. `full` also repeats
 * a finding that a cause has named
 */
export function flawSentence(tallied: Tally, report: Report, detail: 'brief' | 'usual' | 'full' = 'usual'): string {
  if (hasBasicBug(tallied)) return joined(basicBugSentence(tallied), raceSentence(tallied));
  const reportsHalt = harmsIn(tallied).some(({ harm }) => harm === 'halt');
  if (detail === 'brief' && reportsHalt && failedFindings(tallied).length > 1) {
    return findingSentence(tallied, excusedRacesWith('halt', tallied).length);
  }
  const isRepeated = detail !== 'full' && isNamedByCause(tallied, report);
  return joined(isRepeated ? '' : findingSentence(tallied, 0), raceSentence(tallied));
}

/**
 * What happened in the scenarios of known flaws, to stand before the first cause. Empty if there was no harm, and
 * where the summary says it all: for a single finding, and for a basic bug.
 */
export function harmSentence(tallied: Tally): string {
  if (hasBasicBug(tallied) || findingsIn(tallied).length === 1) return '';
  const happened = harmsIn(tallied).map(({ harm, findings }) => `${HARM_WORDS[harm]} (${findings.join(', ')})`);
  if (happened.length === 0) return '';
  return joined(`In the scenarios of known flaws, ${happened.join(', ')}.`, doubtSentence(tallied));
}

/** For report.html: the ids of the findings. Empty if there is none, or another line names the only one. */
export function findingList(tallied: Tally, report: Report): string {
  const failed = failedFindings(tallied);
  const isNamed = failed.length === 1 && (findingSentence(tallied, 0) !== '' || isNamedByCause(tallied, report));
  if (failed.length === 0 || isNamed) return '';
  const which = passesBasicScenarios(tallied) ? 'in this store' : 'whose scenarios this store fails';
  return `Known flaws of the published design ${which}: ${failed.join(', ')}`;
}

const joined = (...sentences: string[]): string => sentences.filter((sentence) => sentence !== '').join(' ');

/** The findings whose checks fail, and then those in whose scenarios the store has only suffered harm. */
const findingsIn = (tallied: Tally): string[] =>
  [...new Set([...failedFindings(tallied), ...harmsIn(tallied).flatMap(({ findings }) => findings)])];

/** The run has only one finding, and a cause names it. No other line needs to repeat it. */
function isNamedByCause(tallied: Tally, report: Report): boolean {
  const [only, ...others] = findingsIn(tallied);
  const title = only === undefined || others.length > 0 ? undefined : findingPage(only)?.title;
  return title !== undefined && report.causes?.some(({ finding }) => finding?.includes(title)) === true;
}

const doubtSentence = (tallied: Tally): string =>
  hasOtherSuspect(tallied) ? 'The other failures of this run may be the cause.' : '';

/** Nothing if there is no case. */
function harmInCases(harm: CauseHarm, [first, ...others]: readonly string[]): string[] {
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return first === undefined ? [] : [`${HARM_WORDS[harm]} (${first}${more})`];
}

function basicBugSentence(tallied: Tally): string {
  const happened = harmsIn(tallied).flatMap(({ harm, scenarios }) => harmInCases(harm, scenarios));
  if (happened.length === 0) return '';
  return `This store fails a cutover without faults (${scenarioOfBasicBug(tallied)}). `
    + `In other scenarios, ${happened.join(', ')}.`;
}

function raceSentence(tallied: Tally): string {
  const happened = causeHarm.options.flatMap((harm) => harmInCases(harm, excusedRacesWith(harm, tallied)));
  return happened.length === 0 ? '' : `In excused races, ${happened.join(', ')}.`;
}

/** The finding. Of several: their number, their harm, and the worst. */
function findingSentence(tallied: Tally, haltedRaces: number): string {
  const { profile, repeats } = tallied.run;
  const failed = failedFindings(tallied);
  const seen = harmsIn(tallied);
  // Under the profile repaired, each flaw is a failure, and only the harmful ones need a reminder.
  if (seen.length === 0 && (failed.length === 0 || profile !== 'proposal')) return '';
  const inRaces = haltedRaces === 0 ? '' : ` (also in ${count(haltedRaces, 'race')})`;
  const happened = seen.map(({ harm }) => HARM_WORDS[harm] + (harm === 'halt' ? inRaces : '')).join(', ');
  // --last-failed refuses another profile.
  const advice = profile !== 'proposal' || repeats !== undefined ? ''
    : `--profile repaired shows ${failed.length > 1 ? 'them' : 'it'}.`;
  const [first = '', ...others] = findingsIn(tallied);
  const doubt = others.length === 0 && seen.length > 0 ? doubtSentence(tallied) : '';
  const where = others.length === 0 ? `the scenario of the known flaw ${first}` : 'the scenarios of known flaws';
  const harmed = `In ${where}, ${happened}.`;
  if (failed.length === 0) return joined(harmed, doubt, advice);
  if (failed.length === 1) {
    return joined(onlyFindingSentence(first, tallied), others.length > 0 ? harmed : doubt, advice);
  }

  const flaws = `${count(failed.length, 'known flaw')}${happened === '' ? '' : `: ${happened}`}.`;
  if (!passesBasicScenarios(tallied)) return joined(`This store fails the scenarios of ${flaws}`, advice);
  const worst = worstFinding(tallied);
  const subject = haltedRaces === 0 ? 'This store has' : '';
  return joined(subject, flaws, worst === undefined ? '' : `The worst is ${worst.title}.`, advice);
}

function onlyFindingSentence(id: string, tallied: Tally): string {
  const title = findingPage(id)?.title ?? id;
  if (passesBasicScenarios(tallied)) return `This store has the known flaw ${title}.`;
  const repair = repairOf(id);
  return joined(`This store fails the scenario of ${title}.`, repair === undefined ? '' : `${id}'s repair: ${repair}`);
}
