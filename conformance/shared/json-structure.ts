/** What JSON.parse does not tell of a text: how deep it is nested, and whether a member stands twice, of which only the last would be kept. */

/** How deep a text of JSON is nested, and how many members it writes. Counted on the text: parsing is what the limit protects. */
export function structureOf(text: string): { readonly depth: number; readonly members: number } {
  let [depth, deepest, members] = [0, 0, 0];
  let quoted = false;
  for (let at = 0; at < text.length; at += 1) {
    const char = text.charCodeAt(at);
    if (quoted) {
      if (char === 0x5c) at += 1;
      else if (char === 0x22) quoted = false;
    } else if (char === 0x22) quoted = true;
    else if (char === 0x3a) members += 1;
    else if (char === 0x7b || char === 0x5b) {
      depth += 1;
      deepest = Math.max(deepest, depth);
    } else if (char === 0x7d || char === 0x5d) depth -= 1;
  }
  return { depth: deepest, members };
}

/** The members that parsing kept: of two that have the same name, one. */
export function membersOf(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  let members = Array.isArray(value) ? 0 : Object.keys(value).length;
  for (const inner of Object.values(value)) if (typeof inner === 'object') members += membersOf(inner);
  return members;
}
