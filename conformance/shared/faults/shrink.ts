/** Reduces a list of steps that fails to the few that matter, by delta debugging: larger parts are left out first, then smaller ones. */

/** The time that the shrinking of one failure may take. `--slow` multiplies it. */
const BUDGET_MS = 30_000;

/** Starts that budget. @returns whether it is used up */
export function shrinkBudget(slow: number): () => boolean {
  const deadline = performance.now() + BUDGET_MS * slow;
  return () => performance.now() > deadline;
}

/**
 * The shortest list that it comes upon.
 *
 * @param fails does this shorter list fail in the same way?
 * @param most so many lists are tried: on real processes each takes long
 * @returns a list that fails; where fewer than `most` were tried, none of its steps can be left out alone
 */
export async function shrink<Step>(steps: readonly Step[], fails: (fewer: readonly Step[]) => Promise<boolean>, most = Infinity): Promise<readonly Step[]> {
  let [left, tried] = [steps, 0];
  for (let size = Math.ceil(left.length / 2); size > 0;) {
    let found = false;
    // From the end: what comes last matters least to what comes before.
    for (let end = left.length; end > 0 && tried < most; end -= size) {
      const fewer = [...left.slice(0, Math.max(end - size, 0)), ...left.slice(end)];
      tried += 1;
      if (!await fails(fewer)) continue;
      [left, found] = [fewer, true];
    }
    if (tried >= most || (size === 1 && !found)) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return left;
}
