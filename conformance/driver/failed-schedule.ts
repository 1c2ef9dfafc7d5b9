/** A step `preempt` plays hundreds of schedules. Its transcript keeps only the one that failed. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { preemptArgs } from '../protocol/preempt-operations.js';
import type { Scenario } from '../suite/scenarios/schema.js';
import type { EventOf, Failure } from './events.js';

type Line = EventOf<'request' | 'reply' | 'files'>;

/** A schedule may be played several times, and the last play is the failing one. So is one that broke the adapter. */
export function withoutOtherSchedules(lines: readonly Line[], failures: readonly Failure[]): Line[] {
  const plays = lines.flatMap((line) => line.type === 'request' && line.op === 'preempt' ? [line] : []);
  const kept = failures.map(({ race, step }) => plays.findLast((play) => play.step === step?.number
    && (race === undefined || isDeepStrictEqual(preemptArgs.parse(play.args).schedule, race.schedule))));
  const dropped = new Set(plays.filter((play) => !kept.includes(play)).map(({ process, id }) => `${process} ${id}`));
  return lines.filter((line) => line.type === 'files' || !dropped.has(`${line.process} ${line.id}`));
}

/** The scenario in which a replay plays the failing schedule first. */
export function withSchedule(scenario: Scenario, failures: readonly Failure[]): object {
  const scheduleAt = (number: number) =>
    failures.find(({ race, step }) => race?.schedule !== undefined && step?.number === number)?.race?.schedule;
  const steps = scenario.steps
    .map((step, at) => 'op' in step && step.op === 'preempt' ? { ...step, schedule: scheduleAt(at + 1) } : step);
  return { ...scenario, steps };
}
