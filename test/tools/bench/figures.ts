/** Medians and tables for the benchmarks. */

/** Middle value; the mean of the two middle ones of an even count. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length / 2;
  return ((sorted[Math.ceil(middle) - 1] ?? NaN) + (sorted[Math.floor(middle)] ?? NaN)) / 2;
}

/** The second value divided by the first, both as they are printed, so that a reader can check the ratio. */
export const quotient = ([baseline = NaN, other = NaN]: readonly number[], digits: number): number =>
  Number(other.toFixed(digits)) / Number(baseline.toFixed(digits));

/** A row of a table: a cost in the baseline, the same in the other case, and their quotient. */
export const costRow = (name: string, costs: readonly number[], digits: number): readonly string[] =>
  [name, ...costs.map((cost) => cost.toFixed(digits)), quotient(costs, digits).toFixed(2)];

/** Prints rows under a head, columns aligned, numbers to the right. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): void {
  const widths = head.map((_, column) => Math.max(...[head, ...rows].map((row) => row[column]?.length ?? 0)));
  for (const row of [head, ...rows]) {
    console.log(row.map((text, column) => column === 0 ? text.padEnd(widths[0] ?? 0) : text.padStart(widths[column] ?? 0)).join('  '));
  }
}

/** `met` or `missed`, with the aim. */
export const aim = (value: number, limit: number): string => `${value <= limit ? 'met' : 'missed'} (aim ${limit})`;
