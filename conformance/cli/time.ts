/** Parses a duration such as `30s`, `10m` or `2h`. */
import { UsageError } from '../../spec/common/errors.js';

const SECONDS = { s: 1, m: 60, h: 3_600 } as const;

/** @throws UsageError */
export function milliseconds(time: string): number {
  const [, number, unit] = /^([1-9]\d{0,5})([smh])$/.exec(time) ?? [];
  if (number === undefined) throw new UsageError(`--for: expected a time such as 30s, 10m or 2h, got "${time}"`);
  return Number(number) * SECONDS[unit as keyof typeof SECONDS] * 1_000;
}
