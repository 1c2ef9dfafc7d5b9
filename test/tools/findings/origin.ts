/** Where a finding comes from, as its page says it: its place among the others, and its cause in elastickv. */

/** The kinds of root cause, as the line below a page's title words them. The index has a table for each. */
export const AREAS = ['in Stage 6E', 'in an earlier stage', 'outside encryption'] as const;
export type Area = (typeof AREAS)[number];

/** A finding that is no root cause stands under `cause`, the first finding that its page names. */
export type Origin = { readonly area: Area } | { readonly cause: string; readonly relation: string };

const RELATION = /^(?:a consequence of|another trigger of|a gap in our repair of|aggravates) .*?\[([HN]\d+[a-z]?)\]\(/;

/** @throws Error if the line below the title does not end with an origin */
export function originOf(path: string, page: string): Origin {
  const words = (page.split('\n\n')[1] ?? '').replace(/\s+/g, ' ').split(' · ')[3] ?? '';
  const area = AREAS.find((one) => words === `a root cause ${one}`);
  if (area !== undefined) return { area };
  const cause = RELATION.exec(words)?.[1];
  if (cause !== undefined) return { cause, relation: words.replace(/\[(\w+)\]\([^)]*\)/g, '$1') };
  throw new Error(`${path}: expected "a root cause ${AREAS.join('", "… ')}", or "a consequence of" or `
    + `"another trigger of" and the link of a finding, after the fix; got "${words}"`);
}

/** The items of the section "The cause in elastickv", and what each must say. */
const CAUSE_ITEMS = {
  'At fault': { pattern: /design|code|repair|findings/, expected: 'whether the design or the code is at fault' },
  'Code': { pattern: /^None\b|\]\[\S+\.go:\d/, expected: 'a link to lines of Go, or "None"' },
  'Known to elastickv': {
    pattern: /^(Fixed|Chosen|Partly|Thought safe|Required, but not built|We found no mention|Not applicable)\b/,
    expected: 'one of the answers that spec/findings/README.md explains',
  },
};

const causeItem = (page: string, name: string): string =>
  new RegExp(`^- \\*\\*${name}:\\*\\* (.*(?:\\n  .*)*)`, 'm').exec(page)?.[1]?.replace(/\s+/g, ' ') ?? '';

export const isFixedInElastickv = (page: string): boolean => causeItem(page, 'Known to elastickv').startsWith('Fixed');

/** @throws Error if a reader could not check the cause of this finding in elastickv */
export function checkCause(path: string, page: string): void {
  for (const [name, { pattern, expected }] of Object.entries(CAUSE_ITEMS)) {
    const item = causeItem(page, name);
    if (pattern.test(item)) continue;
    throw new Error(`${path}: expected an item "**${name}:**" with ${expected}, got "${item}"`);
  }
}
