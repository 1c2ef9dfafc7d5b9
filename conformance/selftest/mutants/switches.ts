/**
 * The run-time switches of the mutants. The build compiles all edits into one copy of the reference, whose functions
 * call the `$` functions below to find out which mutant is active (`test/tools/with-edits.ts`).
 */

/**
 * `on` is the active mutant of this thread. While there is none, `noted` collects the mutants that might have changed
 * the run; the self-test need not play the others.
 */
export const switches: { on: string | null; readonly noted: Set<string>; /** State of the active mutant that outlives a restart. */ readonly memory: Map<string, unknown> } =
  { on: null, noted: new Set(), memory: new Map() };

/** Is this mutant active? */
export const $edited = (id: string): boolean => switches.on === id;

/** Notes that the run has reached code that this mutant edits. */
export function $passed(id: string): void {
  if (switches.on === null) switches.noted.add(id);
}

/**
 * Evaluates an edited expression in its original form. It notes the mutant if the edited form has a different value, or
 * if the original throws, since the edited form might not.
 */
export function $value<T>(original: () => T, id: string, edited: () => unknown): T {
  if (switches.on !== null || switches.noted.has(id)) return original();
  let mayDiffer = true;
  try {
    const value = original();
    mayDiffer = differs(value, edited);
    return value;
  } finally {
    if (mayDiffer) switches.noted.add(id);
  }
}

/** Compares conservatively: an object, or an edited form that throws, counts as different. */
function differs(value: unknown, edited: () => unknown): boolean {
  try {
    return typeof value === 'object' && value !== null || !Object.is(value, edited());
  } catch {
    return true;
  }
}
