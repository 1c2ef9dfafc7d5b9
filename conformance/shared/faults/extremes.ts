/** The least and the greatest of a list of any length. `Math.min(...list)` fails from about 120,000 numbers on, since a function takes only so many arguments. */

/** Infinity: the list is empty. */
export const least = (numbers: readonly number[]): number => numbers.reduce((found, one) => Math.min(found, one), Infinity);

/** -Infinity: the list is empty. */
export const greatest = (numbers: readonly number[]): number => numbers.reduce((found, one) => Math.max(found, one), -Infinity);
