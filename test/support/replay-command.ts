/** Reads the output of `cutcheck replay`. */

/** The steps of a scenario that were shown. */
export const stepsOf = (stdout: string): number[] => [...stdout.matchAll(/^step (\d+) · /gm)].map(([, number]) => Number(number));
