/** The counts, failures and times of a whole test run. */
import { z } from 'zod';
import { shellWords } from '../../../spec/common/text.js';

export const fileTime = z.object({ name: z.string(), seconds: z.number(), cpuSeconds: z.number() });
export type FileTime = z.infer<typeof fileTime>;

export interface Failure {
  /** The title of a test, or what has gone wrong outside one. */
  readonly what: string;
  /** The arguments of `npx ava` that run it alone. */
  readonly rerun?: readonly string[];
}

export class Results {
  passed = 0;
  skipped = 0;
  readonly failures: Failure[] = [];
  readonly times: FileTime[] = [];

  /** One line for each worker, the most expensive first. */
  timeLines(): string[] {
    const column = (seconds: number): string => `${seconds.toFixed(1).padStart(8)} s`;
    return this.times.toSorted((one, other) => other.cpuSeconds - one.cpuSeconds)
      .map(({ name, seconds, cpuSeconds }) => `${column(cpuSeconds)} of CPU${column(seconds)}  ${name}`);
  }

  /** The last lines of a run: each failure with its command, and the counts. */
  summaryLines(): string[] {
    const failures = this.failures.flatMap(({ what, rerun }) =>
      rerun === undefined ? [`failed: ${what}`] : [`failed: ${what}`, `  ${shellWords(['npx', 'ava', ...rerun])}`]);
    const skipped = this.skipped > 0 ? `, ${this.skipped} skipped` : '';
    return [...failures, `${this.passed} passed, ${this.failures.length} failed${skipped}`];
  }
}
