/** `cutcheck show` for the cases of the profile `safety`. */
import { clauses } from '../../spec/clauses.js';
import { UsageError } from '../../spec/common/errors.js';
import { shellQuote } from '../../spec/common/text.js';
import { isBuiltIn, isSchedule, safetyCases, schedules, seedOf } from '../safety/cases/cases.js';
import { CRASH_CASES } from '../safety/crash/coverage.js';
import { PROPERTY_IDS } from '../safety/oracle/properties.js';
import { pagePath } from '../shared/manual.js';
import { didYouMean } from '../shared/nearest.js';
import { isOfSafety } from '../safety/suite/files.js';
import type { Ending, Step } from '../safety/suite/scenario.js';

interface ShownCase {
  readonly id: string;
  readonly what: 'safety-case';
  readonly title: string;
  readonly steps: readonly Step[];
  /** Some or all of its steps are chosen while it runs. */
  readonly dynamic: boolean;
  /** The events that must happen in this order, or the case has not tested what it is for. */
  readonly reaches: readonly string[];
  readonly ends?: Ending | undefined;
  /** The command that runs it. */
  readonly run: string;
}

/** A list of known failures names a case together with a property. */
export function withoutProperty(id: string): string {
  const property = PROPERTY_IDS.find((one) => id.endsWith(`/${one}`));
  return property === undefined ? id : id.slice(0, -property.length - 1);
}

/**
 * @param directory with scenarios of the user
 * @returns null if the id does not belong to this profile
 * @throws UsageError with the nearest ids; InputError
 */
export function shownSafetyCase(given: string, directory?: string): ShownCase | null {
  const added = directory !== undefined && isOfSafety(directory) ? directory : undefined;
  if (added === undefined && (!isBuiltIn(given) || Object.hasOwn(clauses, given))) return null;
  const cases = safetyCases(added);
  const id = cases.has(given) ? given : withoutProperty(given);
  const what = 'safety-case';

  const crashTitle = CRASH_CASES.get(id);
  if (crashTitle !== undefined) {
    const run = 'cutcheck run --profile safety --crash all -- COMMAND';
    return { id, what, title: crashTitle, steps: [], dynamic: true, reaches: [], run };
  }
  const seed = seedOf(id);
  const script = (seed === null ? cases : schedules(seed, 1)).get(id);
  if (script === undefined) {
    throw new UsageError(`expected the id of a case of the profile safety, got "${given}"`
      + didYouMean(given, [...cases.keys(), ...CRASH_CASES.keys()]));
  }
  const { title, steps, draw, reaches = [], ends, crash } = script;
  const flags = [
    ...added === undefined ? [] : ['--scenarios', added], ...crash === undefined ? [] : ['--crash', 'all'], '--run', id,
  ];
  // A run has only the first seeds, and a replay takes any.
  const command = isSchedule(id) ? ['replay', id] : ['run', '--profile', 'safety', ...flags];
  const run = `cutcheck ${command.map((word) => shellQuote(word)).join(' ')} -- COMMAND`;
  return { id, what, title, steps, dynamic: draw !== undefined, reaches, ends, run };
}

export const safetyCasePage = ({ id, title, steps, dynamic, reaches, ends, run }: ShownCase): string[] => [
  `case ${id} (profile safety)`, title, '',
  ...steps.map((step, at) => `${String(at + 1).padStart(3)}. ${JSON.stringify(step)}`),
  ...dynamic ? [`The suite chooses ${steps.length > 0 ? 'further' : 'the'} steps while the case runs.`] : [],
  ...reaches.length === 0 ? [] : [`It must reach, in this order: ${reaches.join('; ')}.`],
  ...ends === undefined ? [] : [`Ending: ${ends}`], '',
  `The properties are checked at every step: ${pagePath('spec/safety/properties.md')}`,
  `Run it: ${run}`,
];
