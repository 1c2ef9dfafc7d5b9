/** What the console and report.html say about the known flaws of the published design, and about their harm. Pure. */
import { count } from '../../../spec/common/text.js';
import { causeHarm, type CauseHarm } from '../../driver/report-schema.js';
import { findingPage } from '../../shared/finding-pages.js';
import { hasBasicBug, scenarioOfBasicBug } from '../report/basic-bug.js';
import { excusedRacesWith, failedFindings, harmsIn, worstFinding } from '../report/findings.js';
import { HARM_WORDS } from '../report/harms.js';
import type { Tally } from '../report/tally.js';

/**
 * For the summary: the known flaws, and the harm that excused races did. Empty if there is nothing to say.
 *
 * @param isBrief fits several findings with a halt into two lines
 */
export function flawSentence(tallied: Tally, isBrief = false): string {
  if (hasBasicBug(tallied)) return joined(basicBugSentence(tallied), raceSentence(tallied));
  const reportsHalt = harmsIn(tallied).some(({ harm }) => harm === 'halt');
  if (isBrief && reportsHalt && failedFindings(tallied).length > 1) return findingSentence(tallied, true);
  return joined(findingSentence(tallied), raceSentence(tallied));
}

/** For report.html: the ids of the findings. Empty if there is none. */
export function findingList(tallied: Tally): string {
  const failed = failedFindings(tallied);
  if (failed.length === 0) return '';
  return `Known flaws of the published design whose scenarios this store fails: ${failed.join(', ')}`;
}

const joined = (...sentences: string[]): string => sentences.filter((sentence) => sentence !== '').join(' ');

/** Nothing if there is no case. */
function harmInCases(harm: CauseHarm, [first, ...others]: readonly string[]): string[] {
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return first === undefined ? [] : [`${HARM_WORDS[harm]} (${first}${more})`];
}

function basicBugSentence(tallied: Tally): string {
  const happened = harmsIn(tallied).flatMap(({ harm, scenarios }) => harmInCases(harm, scenarios));
  if (happened.length === 0) return '';
  return `This store fails a cutover without faults (${scenarioOfBasicBug(tallied)}). `
    + `In the scenarios of known flaws, ${happened.join(', ')}.`;
}

function raceSentence(tallied: Tally): string {
  const happened = causeHarm.options.flatMap((harm) => harmInCases(harm, excusedRacesWith(harm, tallied)));
  return happened.length === 0 ? '' : `In excused races, ${happened.join(', ')}.`;
}

/** The finding. Of several: their number, their harm, and the worst. */
function findingSentence(tallied: Tally, isBrief = false): string {
  const { profile, repeats } = tallied.run;
  const failed = failedFindings(tallied);
  const seen = harmsIn(tallied);
  // Under the profile repaired, each flaw is a failure, and only the harmful ones need a reminder.
  if (seen.length === 0 && (failed.length === 0 || profile !== 'proposal')) return '';
  const haltedRaces = isBrief ? excusedRacesWith('halt', tallied).length : 0;
  const inRaces = haltedRaces === 0 ? '' : ` (also in ${count(haltedRaces, 'race')})`;
  const happened = seen.map(({ harm }) => HARM_WORDS[harm] + (harm === 'halt' ? inRaces : '')).join(', ');
  // --last-failed refuses another profile.
  const advice = profile !== 'proposal' || repeats !== undefined ? ''
    : `--profile repaired shows ${failed.length > 1 ? 'them' : 'it'}.`;
  const [first = '', ...others] = new Set([...failed, ...seen.flatMap(({ findings }) => findings)]);
  const where = others.length === 0 ? `the scenario of the known flaw ${first}` : 'the scenarios of known flaws';
  const harmed = `In ${where}, ${happened}.`;
  if (failed.length === 0) return joined(harmed, advice);
  const only = `This store fails the scenario of ${findingPage(first)?.title ?? first}.`;
  if (failed.length === 1) return joined(only, others.length > 0 ? harmed : '', advice);

  const flaws = `${count(failed.length, 'known flaw')}${happened === '' ? '' : `: ${happened}`}.`;
  const worst = worstFinding(tallied)?.title;
  const named = worst === undefined ? '' : `The worst of those flaws is ${isBrief ? worst.split(':')[0] : worst}.`;
  return joined(`This store fails the scenarios of ${flaws}`, named, advice);
}
