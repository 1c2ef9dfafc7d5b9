/** The switches of the edits. The copy of the reference asks here, in each function that has edits, which one is on. */

/** At most one edit is on in a thread. While none is, those are noted that would come to something else. */
export const switches: { on: string | null; readonly noted: Set<string>; /** What the edit that is on remembers beyond one start. */ readonly memory: Map<string, unknown> } =
  { on: null, noted: new Set(), memory: new Map() };

/** Is it on? */
export const $edited = (id: string): boolean => switches.on === id;

/** A place at which an edit does something else. */
export function $passed(id: string): void {
  if (switches.on === null) switches.noted.add(id);
}

/** A value, and what it is with an edit. Where there is none, since something is refused, the edit may let it pass. */
export function $value<T>(of: () => T, id: string, other: () => unknown): T {
  if (switches.on !== null || switches.noted.has(id)) return of();
  let isOther = true;
  try {
    const value = of();
    isOther = isAnother(value, other);
    return value;
  } finally {
    if (isOther) switches.noted.add(id);
  }
}

/** Two objects are never known to be the same. */
function isAnother(value: unknown, other: () => unknown): boolean {
  try {
    return typeof value === 'object' && value !== null || !Object.is(value, other());
  } catch {
    return true;
  }
}
