/** Finds what a user may have meant: the known ids nearest to an unknown one. */

/** Up to `count` ids, the nearest first: those that contain it, then those that are a few typos away. */
export function nearest(given: string, ids: Iterable<string>, count = 3): string[] {
  const wanted = given.toLowerCase();
  return [...new Set(ids)].filter((id) => isRelated(id.toLowerCase(), wanted))
    .map((id) => ({ id, distance: distance(wanted, id.toLowerCase()) - (contains(id.toLowerCase(), wanted) ? id.length : 0) }))
    .sort((left, right) => left.distance - right.distance || (left.id < right.id ? -1 : 1))
    .slice(0, count).map(({ id }) => id);
}

/** One character in four may be wrong, and three in all. The id's folders may be missing, or the text may go on. */
function isRelated(id: string, text: string): boolean {
  if (contains(id, text) || (id.length > 2 && text.startsWith(`${id}-`))) return true;
  const typos = Math.min(3, Math.floor((text.length + 1) / 4));
  return [id, id.slice(id.lastIndexOf('/') + 1)]
    .some((name) => Math.abs(name.length - text.length) <= typos && distance(text, name) <= typos);
}

/** One or two characters occur in many ids by chance, so they count only as a whole part, as in `holes/h1`. */
const contains = (id: string, text: string): boolean => (text.length > 2 ? id : id.split('/')).includes(text);

/** The name that equals `given` except for letter case. */
export const nameIn = <Name extends string>(names: readonly Name[], given: string): Name | undefined =>
  names.find((name) => name.toLowerCase() === given.toLowerCase());

/** The sentence that ends an error about an unknown id. */
export const didYouMean = (given: string, ids: Iterable<string>, count?: number): string => {
  const found = nearest(given, ids, count);
  return found.length === 0 ? '' : `; nearest: ${found.join(', ')}`;
};

/** Edit distance, in which a swap of two neighbours is one edit. It is cut off for far too long a text. */
function distance(left: string, right: string): number {
  if (left.length > 200) return left.length;
  let row = Array.from({ length: right.length + 1 }, (_, at) => at);
  let previous = row;
  for (const [i, a] of [...left].entries()) {
    const next = [i + 1];
    for (let j = 0; j < right.length; j += 1) {
      const swap = a === right[j - 1] && left[i - 1] === right[j] ? (previous[j - 1] ?? 0) + 1 : Infinity;
      next.push(Math.min((row[j] ?? 0) + (a === right[j] ? 0 : 1), (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1, swap));
    }
    previous = row;
    row = next;
  }
  return row[right.length] ?? 0;
}
