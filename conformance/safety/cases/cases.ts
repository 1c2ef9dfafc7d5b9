/** The cases of the profile `safety`, by id: fixed scenarios, those of the user, and random schedules. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { has, NEEDS, newestGeneration, type Feature } from '../suite/features.js';
import { readSafetyScenarios } from '../suite/files.js';
import type { FixedScenario } from '../suite/notation.js';
import type { Step } from '../suite/scenario.js';
import { safetyScenarios } from '../suite/scenarios.js';
import type { Control } from './control.js';
import type { Script } from './play.js';
import { CONTROL_CASE, LONG_CONTROL_CASE } from './control-cases.js';
import type { Cluster } from '../cluster/cluster.js';
import { atProposal } from '../cluster/proposals.js';
import { drawSchedule, endingOf, generationOf } from './schedule.js';
import { awaitingSnapshots, MOST_WRITES } from '../cluster/own-schedule.js';

/** The seeds of a run are 1 to this. `cutcheck explore` goes on from there. */
export const SCHEDULES = 100;
const RANDOM = 'safety/random/seed-';

/** The others are scenario files of the user, which are played as they are written. */
export const isBuiltIn = (id: string): boolean => id.startsWith('safety/');
export const isSchedule = (id: string): boolean => id.startsWith(RANDOM);
export const seedOf = (id: string): number | null =>
  isSchedule(id) && /^\d{1,10}$/.test(id.slice(RANDOM.length)) ? Number(id.slice(RANDOM.length)) : null;

export function schedules(from: number, count: number): Map<string, Script> {
  return new Map(Array.from({ length: count }, (_, at): [string, Script] => {
    const seed = from + at;
    return [`${RANDOM}${seed}`, {
      title: `Random schedule ${seed}`, steps: [], ends: endingOf(seed),
      generation: (declared) => generationOf(seed, declared), draw: (cluster) => drawSchedule(seed, cluster),
    }];
  }));
}

function scriptOf(scenario: FixedScenario): Script {
  const { steps, proposal, awaitsSnapshots = false } = scenario;
  const draw = (cluster: Cluster): Iterable<Step> =>
    proposal === undefined ? steps : atProposal(steps, proposal, cluster);
  if (awaitsSnapshots) return { ...scenario, draw: (cluster) => awaitingSnapshots(draw(cluster), cluster) };
  return proposal === undefined ? scenario : { ...scenario, draw };
}

/** All cases, for stores of any kind. @param directory with scenarios of the user @throws InputError */
export const safetyCases = (directory?: string): ReadonlyMap<string, Script> => new Map<string, Script>([
  ...[...safetyScenarios()].map(([id, scenario]) => [id, scriptOf(scenario)] as const),
  ['safety/cutover/late', CONTROL_CASE],
  ['safety/control/long-value', LONG_CONTROL_CASE],
  ...directory === undefined ? [] : readSafetyScenarios(directory), ...schedules(1, SCHEDULES),
]);

export interface Lack {
  /** Completes "the scenario needs …". */
  readonly what: string;
  /** The case is for stores of another kind or library. A run mentions it only if the user names it. */
  readonly isForOthers: boolean;
}

/** Every store could have these, so their cases are listed as unsupported. */
const COMMON: readonly Feature[] = ['snapshots', 'rotation', 'timers', 'loadsLog'];

/** What a case needs, and this store lacks. A schedule does without. @param control absent: all may be played */
export function lackedBy(declared: SafetyDeclaration, script: Script, control?: Control): Lack | undefined {
  const { steps, ends, onlyWith = [], proposal = 0, generation, draw, awaitsSnapshots = false } = script;
  const { proposals = Infinity, snapshotSchedule = 'own' } = control ?? {};
  const isDrawn = draw !== undefined && steps.length === 0;
  const ofEnding = ends === undefined || isDrawn ? [] : NEEDS[ends] ?? [];
  const lacked = [onlyWith, ofEnding, steps.flatMap(({ op }) => NEEDS[op] ?? [])].flat()
    .filter((feature) => !has(declared, feature));
  const [special] = [
    ...typeof generation === 'number' && generation >= newestGeneration(declared)
      ? [`${generation + 1} or more earlier generations`] : [],
    ...lacked.filter((feature) => !COMMON.includes(feature)),
    ...proposal > proposals ? [`a cutover call with ${proposal} or more proposals`] : [],
    ...awaitsSnapshots && snapshotSchedule !== 'own'
      ? [`a store that takes snapshots on its own schedule, within ${MOST_WRITES} writes`] : [],
  ];
  const what = special ?? lacked[0];
  return what === undefined ? undefined : { what, isForOthers: special !== undefined && script.reaches !== undefined };
}
