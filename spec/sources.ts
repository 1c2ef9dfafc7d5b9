/** Reads the sources in the metadata line of a clause. They stand nowhere else; spec/README.md explains their form. */
import { clauses, type ClauseId } from './clauses.js';

/** Words of a source, with their address if they are a link. */
export interface Citation {
  readonly text: string;
  readonly href?: string;
}

const DESIGN_SOURCE = /^(?:implied by )?design document (§.*)$/;

const sourcesOf = (id: ClauseId): string[] => clauses[id].source.split('; ');

/** The sections of the design document that a clause cites, such as `2.3`. The main one is first. */
export const citedSections = (id: ClauseId): string[] =>
  sourcesOf(id).flatMap((source) => DESIGN_SOURCE.exec(source)?.[1]?.replaceAll('§', '').split(', ') ?? []);

export type Origin = 'design document' | 'parent design' | 'later revision' | 'elastickv' | 'ours';
const ORIGINS = ['design document', 'parent design', 'later revision', 'elastickv'] as const;

/** Where the main source of a clause is. Readings, rules, invariants and findings are ours. */
export const originOf = (id: ClauseId): Origin => ORIGINS.find((one) => clauses[id].source.startsWith(one)) ?? 'ours';

/** The main source in its parts, such as `parent design §9.1` and `Stage 6C-1`. Empty if it is ours. */
export function mainSourceOf(id: ClauseId): Citation[] {
  if (originOf(id) === 'ours') return [];
  const [main = ''] = sourcesOf(id);
  // The links of the main source are the first of the clause. A stage follows them, and is no link.
  return main.split(/, (?=§|parent|Stage)/).map((text, at) => {
    const href = text.startsWith('Stage') ? undefined : clauses[id].links[at];
    return href === undefined ? { text } : { text, href };
  });
}
