/** The cases of the profile `safety`, by id: fixed scenarios, those of the user, and random schedules. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { readSafetyScenarios } from '../../suite/safety/files.js';
import { canTake, NEEDS } from '../../suite/safety/scenario.js';
import { safetyScenarios } from '../../suite/safety/scenarios.js';
import type { Script } from './play.js';
import { drawSchedule, endingOf } from './schedule.js';

/** The seeds of a run are 1 to this. `cutcheck explore` goes on from there. */
export const SCHEDULES = 100;
const RANDOM = 'safety/random/seed-';

export const isSchedule = (id: string): boolean => id.startsWith(RANDOM);
export const seedOf = (id: string): number | null =>
  isSchedule(id) && /^\d{1,10}$/.test(id.slice(RANDOM.length)) ? Number(id.slice(RANDOM.length)) : null;

export function schedules(from: number, count: number): Map<string, Script> {
  return new Map(Array.from({ length: count }, (_, at): [string, Script] => {
    const [seed, ends] = [from + at, endingOf(from + at)];
    const steps: Script['steps'] = (cluster) => drawSchedule(seed, cluster);
    return [`${RANDOM}${seed}`, { title: `Random schedule ${seed}`, steps, ...ends && { ends } }];
  }));
}

/** @param directory with scenarios of the user @throws InputError */
export const safetyCases = (directory?: string): ReadonlyMap<string, Script> => new Map<string, Script>([
  ...safetyScenarios(), ...directory === undefined ? [] : readSafetyScenarios(directory), ...schedules(1, SCHEDULES),
]);

/** The optional part of a store that a scenario needs, and this store lacks. A schedule does without. */
export function lackedBy(declared: SafetyDeclaration, { steps }: Script): string | undefined {
  const step = typeof steps === 'function' ? undefined : [...steps].find(({ op }) => !canTake(declared, op));
  return step && NEEDS[step.op];
}
