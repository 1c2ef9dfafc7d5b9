/** Shrinks a failing list of steps by delta debugging: it removes large chunks first, then smaller ones. */

/** The time that the shrinking of one failure may take. `--slow` multiplies it. */
const BUDGET_MS = 30_000;

/** Starts the time budget. @returns a function that says whether it is used up */
export function shrinkBudget(slow: number): () => boolean {
  const deadline = performance.now() + BUDGET_MS * slow;
  return () => performance.now() > deadline;
}

/**
 * Returns the shortest failing list that it finds.
 *
 * @param fails does this shorter list fail in the same way?
 * @param most the maximum number of attempts, since each is slow on real processes
 * @returns a failing list; unless `most` was reached, no single step can be removed from it
 */
export async function shrink<Step>(steps: readonly Step[], fails: (fewer: readonly Step[]) => Promise<boolean>, most = Infinity): Promise<readonly Step[]> {
  let [remaining, tried] = [steps, 0];
  for (let size = Math.ceil(remaining.length / 2); size > 0;) {
    let found = false;
    // Start at the end, since earlier steps do not depend on later ones.
    for (let end = remaining.length; end > 0 && tried < most; end -= size) {
      const fewer = [...remaining.slice(0, Math.max(end - size, 0)), ...remaining.slice(end)];
      tried += 1;
      if (!await fails(fewer)) continue;
      [remaining, found] = [fewer, true];
    }
    if (tried >= most || (size === 1 && !found)) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return remaining;
}
