/** Counts the schedules that a run has forced on the store. Pure. */
import { count } from '../../../spec/common/text.js';
import type { ScheduleCounts } from '../../driver/events.js';

interface HasSchedules { readonly schedules?: ScheduleCounts | undefined }

/** The sum as a field of an event or a report, which is absent if no part has schedules. */
export function totalSchedules(parts: readonly HasSchedules[]): { schedules?: ScheduleCounts } {
  const all = parts.flatMap(({ schedules }) => schedules ?? []);
  const sum = (field: keyof ScheduleCounts): number => all.reduce((total, counts) => total + counts[field], 0);
  return all.length === 0 ? {} : { schedules: { played: sum('played'), not_reached: sum('not_reached') } };
}

export const scheduleSentence = ({ schedules }: HasSchedules): string => schedules === undefined ? ''
  : `Races: ${count(schedules.played, 'forced schedule')} played, ${schedules.not_reached} not reached.`;
