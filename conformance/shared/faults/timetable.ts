/**
 * A timetable is a fault schedule: which fault hits which node, and when. It is plain data that is generated before the
 * run, so it can be printed, repeated and shrunk. The caller defines the kinds of faults, and injects them.
 */
import type { Draws } from './draws.js';

/** The target of a step: a member's name, or a role that is resolved when the step runs. */
export type FaultTarget = string;

/** One step, as it is printed and stored. */
export interface TimedStep<Kind extends string = string> {
  /** Milliseconds from the start of the schedule, or from the event `after`. */
  readonly at: number;
  readonly does: Kind;
  readonly to: FaultTarget;
  /** The duration in milliseconds; 0 if the step has none. */
  readonly lasts: number;
  /** An event of the run from which `at` counts. */
  readonly after?: string | undefined;
}

/** The parameters for generating steps of one kind. */
export interface StepKind {
  /** The relative frequency of the kind, as an integer. */
  readonly weight: number;
  readonly to: readonly FaultTarget[];
  /** The minimum and maximum duration. */
  readonly lasts: readonly [number, number];
}

/** The parameters for generating a timetable. */
export interface TimetablePlan<Kind extends string> {
  readonly kinds: Readonly<Record<Kind, StepKind>>;
  readonly steps: number;
  /** The length of the schedule, in milliseconds. */
  readonly within: number;
  /** Critical times. About a third of the steps are placed shortly after one of them. */
  readonly moments: readonly number[];
}

/** The percentage of steps that follow a critical time, and their maximum delay after it. */
const [NEAR_PERCENT, SOON_MS] = [35, 1_500];

/** Generates a random timetable, sorted by time. */
export function drawTimetable<Kind extends string>(draws: Draws, { kinds, steps, within, moments }: TimetablePlan<Kind>): readonly TimedStep<Kind>[] {
  const names = Object.keys(kinds) as Kind[];
  const weighted = names.flatMap((kind) => Array.from({ length: kinds[kind].weight }, () => kind));
  const time = (): number => moments.length > 0 && draws.percent(NEAR_PERCENT)
    ? Math.min(within, draws.pick(moments) + draws.below(draws.between(1, SOON_MS))) : draws.below(within);
  return Array.from({ length: steps }, () => {
    const does = draws.pick(weighted);
    const { to, lasts: [shortest, longest] } = kinds[does];
    return { at: time(), does, to: draws.pick(to), lasts: draws.between(shortest, longest) };
  }).sort((left, right) => left.at - right.at);
}

/** Formats a timetable, one line per step. */
export const timetableText = (steps: readonly TimedStep[]): string => steps
  .map(({ at, does, to, lasts, after }) => `${(at / 1000).toFixed(3).padStart(8)} s  ${after === undefined ? '' : `after the ${after}: `}${does}${to === '' ? '' : ` ${to}`}${lasts === 0 ? '' : ` for ${lasts} ms`}`).join('\n');
