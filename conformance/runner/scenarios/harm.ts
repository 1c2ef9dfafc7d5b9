/** The findings that a scenario was written for, and the harm that a store suffered in it. Pure. */
import type { Invariant, Scenario } from '../../suite/scenarios/schema.js';
import type { BrokenInvariants } from '../invariants/index.js';
import type { EventOf, Harm } from '../../driver/events.js';
import type { Played } from '../cluster/played.js';

/** Other scenarios also refer to a finding, but a store may fail them for another cause. */
export const ownFindings = ({ id, hole }: Scenario): string[] =>
  hole.filter((name) => new RegExp(`(^|/)holes/${name}(-|$)`, 'i').test(id));

/** Undefined if the scenario has no finding of its own, or nothing happened. */
export function flawIn(scenario: Scenario, played: Played, broken: BrokenInvariants): EventOf<'scenario'>['flaw'] {
  const breaks = (invariant: Invariant): boolean => broken.has(invariant) && !scenario.suspends.includes(invariant);
  const harms: Harm[] = [];
  // A refused start breaks I2 as well.
  if (breaks('I2') && played.moments.some(({ outcome }) => 'halted' in outcome)) harms.push('halt');
  if (breaks('I13')) harms.push('lost-write');
  if (breaks('I14')) harms.push('repeated-nonce');
  const findings = ownFindings(scenario);
  return findings.length === 0 || harms.length === 0 ? undefined : { findings, harms };
}
