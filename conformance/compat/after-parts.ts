/** Released functions took the record of operations first, and looked their helpers up in it. Today they call their helpers themselves. */

/** The functions that `composeOperations` has put into a record. It has warned of them, if need be. */
const known = new WeakSet<object>();
const checked = new WeakSet<object>();

export function warnOfHelper(name: string): void {
  process.emitWarning(`cutcheck: only direct calls see the "${name}" of this program; the reference calls its own`);
}

/** Notes a record that `composeOperations` returns. */
export function composed(record: object): void {
  for (const member of Object.values(record)) if (typeof member === 'function') known.add(member as object);
  checked.add(record);
}

/** Warns of each function that a program has put into a copy of a record: `{ ...ops, helper }`. */
function checkCopy(record: object): void {
  checked.add(record);
  const members = Object.entries(record).filter((member): member is [string, object] => typeof member[1] === 'function');
  // A record that has no known function is no copy: the program has listed the functions of the reference itself.
  if (!members.some(([, member]) => known.has(member))) return;
  for (const [name, member] of members.filter(([, each]) => !known.has(each))) {
    known.add(member);
    warnOfHelper(name);
  }
}

/** A function as released: it takes the record first. */
export const afterParts = <Args extends unknown[], Answer>(now: (...args: Args) => Answer) => (record: unknown, ...args: Args): Answer => {
  if (typeof record === 'object' && record !== null && !checked.has(record)) checkCopy(record);
  return now(...args);
};
