/**
 * Recognises a known flaw of the published design outside its own scenario, by what the store did and what it went
 * through before. A sign suggests the finding, and does not prove it. Pure.
 */
import type { Symptom } from '../../driver/events.js';
import { cutoverIn } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';

/**
 * @param moments those up to the symptom
 * @param reasonsAt the published reasons of a moment's refusal or halt
 */
export function findingOfSymptom(
  symptom: Symptom, moments: readonly Moment[], reasonsAt: (moment: Moment) => readonly string[],
): string | undefined {
  const own = moments.filter(({ node, step }) => node === symptom.step?.node && step <= symptom.step.number);
  const last = own.at(-1);
  if (last === undefined) return undefined;
  const install = own.findLast(({ op, outcome }) => op === 'snapshot.install' && 'ok' in outcome);
  const reasons = reasonsAt(last);

  if (last.op === 'open' && 'refused' in last.outcome) {
    // The start had to be refused, for another reason.
    if (symptom.guard !== undefined) return undefined;
    if (reasons.includes('log-range')) return 'H13a';
    if (reasons.includes('cutover-divergence') && install !== undefined) return 'H13c';
    return undefined;
  }
  const isAboutMode = 'halted' in last.outcome || /cutover|wrap|encrypted|"plain"/.test(symptom.got);
  if (install !== undefined && isAboutMode && hasMissedCutover(install, own)) return 'H3';
  if (install !== undefined && 'halted' in last.outcome && reasons.includes('key-not-loaded')) return 'H16';
  return findingOfAppend(symptom, last);
}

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
