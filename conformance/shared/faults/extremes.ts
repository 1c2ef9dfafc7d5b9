/** Minimum and maximum of a list of any length. `Math.min(...list)` overflows the stack at about 120,000 numbers. */

/** Infinity for an empty list. */
export const least = (numbers: readonly number[]): number => numbers.reduce((found, one) => Math.min(found, one), Infinity);

/** -Infinity for an empty list. */
export const greatest = (numbers: readonly number[]): number => numbers.reduce((found, one) => Math.max(found, one), -Infinity);
