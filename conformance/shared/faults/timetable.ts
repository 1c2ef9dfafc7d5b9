/**
 * A timetable: which fault comes when, and to whom. It is plain data, made before the run, so that it can be printed, repeated, and shortened.
 * Who carries the faults out, on real processes or simulated ones, brings the table of their kinds.
 */
import type { Draws } from './draws.js';

/** Whom a step is for: a member by its name, or by its role at that moment. */
export type Whom = string;

/** One step, as it is printed and stored. */
export interface TimedStep<Kind extends string = string> {
  /** Milliseconds after the first step may come. */
  readonly at: number;
  readonly does: Kind;
  readonly to: Whom;
  /** So many milliseconds it lasts; 0: it has no end. */
  readonly lasts: number;
  /** Its time begins with this event, which the run decides. */
  readonly after?: string | undefined;
}

/** How a kind of step is drawn. */
export interface StepKind {
  /** One of twice the weight comes twice as often. */
  readonly weight: number;
  readonly to: readonly Whom[];
  /** The shortest and the longest time that it lasts. */
  readonly lasts: readonly [number, number];
}

/** What a timetable is drawn from. */
export interface TimetablePlan<Kind extends string> {
  readonly kinds: Readonly<Record<Kind, StepKind>>;
  readonly steps: number;
  /** They come within so many milliseconds. */
  readonly within: number;
  /** Moments at which most can go wrong: a third of the steps come shortly after one. */
  readonly moments: readonly number[];
}

/** So many of 100 steps belong to a moment, and come so many milliseconds after it at the most. */
const [NEAR, SOON_MS] = [35, 1_500];

/** Steps in the order of their times. */
export function drawTimetable<Kind extends string>(draws: Draws, { kinds, steps, within, moments }: TimetablePlan<Kind>): readonly TimedStep<Kind>[] {
  const names = Object.keys(kinds) as Kind[];
  const weighted = names.flatMap((kind) => Array.from({ length: kinds[kind].weight }, () => kind));
  const time = (): number => moments.length > 0 && draws.percent(NEAR)
    ? Math.min(within, draws.pick(moments) + draws.below(draws.between(1, SOON_MS))) : draws.below(within);
  return Array.from({ length: steps }, () => {
    const does = draws.pick(weighted);
    const { to, lasts: [shortest, longest] } = kinds[does];
    return { at: time(), does, to: draws.pick(to), lasts: draws.between(shortest, longest) };
  }).sort((left, right) => left.at - right.at);
}

/** The timetable as lines that a person can follow. */
export const timetableText = (steps: readonly TimedStep[]): string => steps
  .map(({ at, does, to, lasts, after }) => `${(at / 1000).toFixed(3).padStart(8)} s  ${after === undefined ? '' : `after the ${after}: `}${does}${to === '' ? '' : ` ${to}`}${lasts === 0 ? '' : ` for ${lasts} ms`}`).join('\n');
