/** What may happen to a simulated group, and the timetable that a seed makes of it. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { drawTimetable, type StepKind, type TimedStep } from '../../../conformance/shared/faults/timetable.js';
import type { Composition } from '../../../spec/rules.js';
import { drawIoErrors, IO_STEPS } from './io-errors.js';
import { drawOperation } from './operations.js';
import { withServerFaults } from './server-faults.js';
import {
  CUTOVER_ENTRY, inGroup, OPERATION_STEPS, SERVER_STEPS, type CallStep, type FaultStep, type SimulatedStep,
} from './steps.js';

export const VOTERS = ['n1', 'n2', 'n3'];
/** There may be so many groups, and no more. */
export const GROUPS = ['a', 'b', 'c', 'd'];
/** The first steps come within this time, after the group has its keys. Most come after the first cutover entry is appended, within the second time: then most can go wrong. */
export const [BEFORE_MS, AFTER_MS] = [6_000, 10_000];
/** So many come before it, and after it. */
const [FAULT_STEPS, CALL_STEPS] = [[5, 25], [1, 6]] as const;

/** The machine that operators care for: its disk is copied and restored, and it gets the leadership back most often. */
const MAIN = 'n1';
const ANYBODY = ['leader', 'follower', ...VOTERS];

/** What may go wrong, and how often. */
const FAULTS: Readonly<Record<FaultStep, StepKind>> = {
  'kill': { weight: 4, to: ANYBODY, lasts: [50, 800] },
  'cut power': { weight: 3, to: ANYBODY, lasts: [50, 800] },
  'isolate': { weight: 4, to: ANYBODY, lasts: [100, 3_000] },
  'delay messages': { weight: 3, to: [...ANYBODY, 'all'], lasts: [300, 1_500] },
  'lose messages': { weight: 3, to: [...ANYBODY, 'all'], lasts: [300, 1_500] },
  'lose large messages': { weight: 3, to: [...ANYBODY, 'all'], lasts: [300, 4_000] },
  'copy disk': { weight: 1, to: [MAIN], lasts: [0, 0] },
  'restore disk': { weight: 1, to: [MAIN], lasts: [0, 0] },
};

/** What an operator may ask for; the time is that after which he goes. */
const CALLS: Readonly<Record<CallStep, StepKind>> = {
  'call cutover': { weight: 3, to: ANYBODY, lasts: [20, 2_000] },
  'encrypt storage': { weight: 1, to: ANYBODY, lasts: [20, 2_000] },
  'rotate key': { weight: 2, to: ANYBODY, lasts: [100, 2_000] },
  'transfer leadership': { weight: 2, to: [MAIN, MAIN, 'n2', 'n3', 'n4'], lasts: [500, 2_000] },
  'add member': { weight: 2, to: ['n4'], lasts: [1_000, 3_000] },
  'remove member': { weight: 1, to: ['n4'], lasts: [1_000, 3_000] },
};

export const KINDS = [
  ...Object.keys(FAULTS), ...Object.keys(CALLS), ...SERVER_STEPS, ...OPERATION_STEPS, ...IO_STEPS,
] as readonly SimulatedStep[];

export type Timetable = readonly TimedStep<SimulatedStep>[];

/** What a run is made from: it can be stored, and gives the same run again. */
export interface RunPlan {
  readonly seed: number;
  readonly composition: Composition;
  /** So many groups share the members; left out: one. */
  readonly groups?: number;
  /** It begins as one node; left out: with three voters. */
  readonly grows?: true;
  readonly steps: Timetable;
}

/** Each seed leaves out about so many of 100 kinds: what happens always hides what else could. */
const LEFT_OUT = 50;
/** In so many of 100 cases messages come late when the cutover is called for, and when its entry is appended: it stands in the logs for a while then, and is not applied. */
const [LATE_CALL, LATE_ENTRY] = [30, 70];

const afterEntry = (at: number, does: SimulatedStep, to: string, lasts: number): Timetable[number] => ({ at, does, to, lasts, after: CUTOVER_ENTRY });

/** What operators do in this order, and a few steps at random hardly ever make. */
const ROUTINES: readonly Timetable[] = [
  // All members are started anew. A machine is restored from a backup of after the cutover, and leads again.
  [
    { at: 300, does: 'transfer leadership', to: MAIN, lasts: 1_000 }, { at: 800, does: 'call cutover', to: MAIN, lasts: 3_000 },
    afterEntry(300, 'kill', 'n2', 200), afterEntry(1_000, 'kill', 'n3', 200), afterEntry(1_600, 'copy disk', MAIN, 0), afterEntry(1_700, 'kill', MAIN, 300),
    afterEntry(3_200, 'transfer leadership', MAIN, 900), afterEntry(4_300, 'restore disk', MAIN, 0),
    afterEntry(7_400, 'transfer leadership', MAIN, 900), afterEntry(8_400, 'transfer leadership', MAIN, 900),
  ],
  // A member is not reached during the cutover. Later each of them leads once.
  [
    { at: 1_000, does: 'call cutover', to: MAIN, lasts: 3_000 }, afterEntry(0, 'isolate', 'follower', 3_000),
    ...VOTERS.map((to, nth) => afterEntry(5_000 + 2_000 * nth, 'transfer leadership', to, 2_000)),
  ],
];
/** So many of 100 seeds have one of them, each step up to so many milliseconds later. */
const [ROUTINE, LATER_MS] = [5, 100];
/** Every so many seeds have I/O errors instead. */
const IO_ERRORS_EVERY = 9;

/** What can happen to one group alone: its messages are cut off or late, and an operator calls for it. Every other step happens to the whole member. */
const IN_ONE: ReadonlySet<SimulatedStep> = new Set<SimulatedStep>([
  'isolate', 'delay messages', 'lose messages', 'lose large messages', 'call cutover', 'encrypt storage', 'rotate key', 'transfer leadership',
]);
/** Of these so many of 100 steps are for one group. */
const ONE_GROUP = 60;

/** The timetable of a seed. With several groups it is that of one group, in which some steps are for one of them alone. */
export function planRun(seed: number, composition: Composition, groups = 1): RunPlan {
  const plan = planOne(seed, composition);
  if (groups === 1) return plan;
  const draws = new Draws(seed, 'groups');
  return { ...plan, groups, steps: plan.steps.map((step) => IN_ONE.has(step.does) && draws.percent(ONE_GROUP) ? { ...step, to: inGroup(step.to, draws.pick(GROUPS.slice(0, groups))) } : step) };
}

function planOne(seed: number, composition: Composition): RunPlan {
  if (seed % IO_ERRORS_EVERY === 0) return { seed, composition, steps: drawIoErrors(seed, VOTERS, CUTOVER_ENTRY) };
  const routine = new Draws(seed, 'routines');
  if (routine.percent(ROUTINE)) return { seed, composition, steps: routine.pick(ROUTINES).map((step) => step.at === 0 ? step : { ...step, at: step.at + routine.between(0, LATER_MS) }) };
  const draws = new Draws(seed, 'timetable');
  const [faults, calls] = [some(draws, FAULTS), some(draws, CALLS)];
  const at = draws.between(300, 3_000);
  const [before, after] = ([[0, BEFORE_MS], [1, AFTER_MS]] as const).map(([part, within]) => [
    ...drawTimetable(draws, { kinds: faults, steps: FAULT_STEPS[part], within, moments: [] }), ...drawTimetable(draws, { kinds: calls, steps: CALL_STEPS[part], within, moments: [0] }),
  ]);
  const steps: Timetable = [
    { at, does: 'call cutover', to: 'leader', lasts: draws.between(5, 3_000) },
    ...draws.percent(LATE_CALL) ? [{ at, does: 'delay messages', to: 'all', lasts: draws.between(500, 10_000) } as const] : [],
    ...draws.percent(LATE_ENTRY) ? [{ at: 0, does: draws.pick(['delay messages', 'lose large messages'] as const), to: 'all', lasts: draws.between(300, 6_000), after: CUTOVER_ENTRY } as const] : [],
    ...before ?? [], ...(after ?? []).map((step) => ({ ...step, at: step.at + 1, after: CUTOVER_ENTRY })),
  ];
  const operation = drawOperation(seed, steps) ?? { steps: withServerFaults(seed, VOTERS, steps) };
  return { seed, composition, ...operation, steps: operation.steps.toSorted((left, right) => Number(left.after !== undefined) - Number(right.after !== undefined) || left.at - right.at) };
}

/** The same kinds, of which some do not happen. */
function some<Kind extends string>(draws: Draws, kinds: Readonly<Record<Kind, StepKind>>): Readonly<Record<Kind, StepKind>> {
  const left: Record<Kind, StepKind> = { ...kinds };
  for (const kind of Object.keys(kinds) as Kind[]) if (draws.percent(LEFT_OUT)) left[kind] = { ...kinds[kind], weight: 0 };
  return Object.values<StepKind>(left).some(({ weight }) => weight > 0) ? left : kinds;
}
