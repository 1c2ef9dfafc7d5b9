/**
 * Recognises a known flaw of the published design outside its own scenario, by what the store did and what it went
 * through before. A sign suggests the finding, and does not prove it. Pure.
 */
import type { Symptom } from '../../driver/events.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import { cutoverIn } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import { isClosedByCancellation } from './closed-gate.js';

/** In these scenarios, the finding can also show as a refusal of the last start, before their check is reached. */
const REFUSED_LAST_STARTS: ReadonlyMap<string, string> = new Map([['holes/n1', 'N1'], ['holes/h10', 'H10']]);

/**
 * @param moments those up to the symptom
 * @param reasonsAt the published reasons of a moment's refusal or halt
 */
export function findingOfSymptom(
  symptom: Symptom, scenario: Scenario, moments: readonly Moment[], reasonsAt: (moment: Moment) => readonly string[],
): string | undefined {
  const own = moments.filter(({ node, step }) => node === symptom.step?.node && step <= symptom.step.number);
  const last = own.at(-1);
  if (last === undefined) return undefined;
  if (isClosedByCancellation(symptom, scenario, own)) return 'H12';
  const install = own.findLast(({ op, outcome }) => op === 'snapshot.install' && 'ok' in outcome);
  const reasons = reasonsAt(last);

  if (last.op === 'open' && 'refused' in last.outcome) {
    // The start had to be refused, for another reason.
    if (symptom.guard !== undefined) return undefined;
    // The guard has two reasons for a log that it cannot search. The second also reports a failing disk.
    if (reasons.includes('log-range') || (reasons.includes('scan-failure') && mayBeCompacted(own))) return 'H13a';
    if (reasons.includes('cutover-divergence') && install !== undefined) return 'H13c';
    const lastStart = scenario.steps.findLastIndex((step) => 'op' in step && step.op === 'open') + 1;
    return last.step === lastStart ? REFUSED_LAST_STARTS.get(scenario.id) : undefined;
  }
  const isAboutMode = 'halted' in last.outcome || /cutover|wrap|encrypted|"plain"/.test(symptom.got);
  if (install !== undefined && isAboutMode && hasMissedCutover(install, own)) return 'H3';
  if (install !== undefined && 'halted' in last.outcome && reasons.includes('key-not-loaded')) return 'H16';
  return findingOfAppend(symptom, last);
}

/** A store may also compact its log at a membership change. */
const mayBeCompacted = (moments: readonly Moment[]): boolean => moments.some(({ op, log }) =>
  op === 'compact' || op === 'snapshot.install' || log?.some(({ type }) => type === 'conf-change') === true);

/** The snapshot covers the cutover entry, and the node still knows no cutover. */
function hasMissedCutover({ outcome, log }: Moment, moments: readonly Moment[]): boolean {
  const { applied = '0' } = outcome['ok'] as { readonly applied?: string };
  const cutover = cutoverIn(log ?? []);
  const state = moments.flatMap(({ states }) => states).at(-1);
  return cutover !== null && cutover <= BigInt(applied) && state?.cutover === '0';
}

/** The leader has appended, after the cutover entry, what halts every replica. */
function findingOfAppend({ signature }: Symptom, { made, log }: Moment): string | undefined {
  const cutover = log?.find(({ form }) => form === 'cutover');
  if (made === null || cutover === undefined) return undefined;
  if (signature.startsWith('append cutover before')) return 'H5';
  if (made.term === cutover.term) return undefined;
  if (signature.startsWith('append plain before')) return 'H2';
  return signature.startsWith('append plain after') ? 'H1' : undefined;
}
