/**
 * Where things are in the book: every page has the path of the file that it is made from, so that the links of the Markdown stay right.
 * All links are relative. The book works from a disk and below any path.
 */
import { posix } from 'node:path';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { anchorOf } from './anchors.js';

/** The index of the manual, which lists all guides in reading order. */
export const MANUAL = 'docs/README.md';

/** The page that is made from a file of the repository. */
export function pageOf(path: string): string {
  if (path === MANUAL) return 'guides.html';
  const module = /^tla\/(\w+)\.tla$/.exec(path)?.[1];
  if (module !== undefined) return `model-${module.toLowerCase()}.html`;
  return path.endsWith('.md') ? path.replace(/\.md$/, '.html') : `${path}.html`;
}

export const DESIGN_MAP = 'docs/design-map.md';
export const pageOfMilestone = (milestone: string): string => `${pageOf(DESIGN_MAP)}#milestone-${milestone.toLowerCase()}`;

/** A link between two pages of the book. */
export function linkBetween(from: string, to: string): string {
  const [page = '', anchor] = to.split('#');
  const path = page === from ? '' : posix.relative(posix.dirname(from), page);
  return anchor === undefined ? path : `${path}#${anchor}`;
}

export const isClause = (id: string): id is ClauseId => Object.hasOwn(clauses, id);
export const pageOfClause = (id: ClauseId): string => `${pageOf(`spec/${clauses[id].page}`)}#${anchorOf(id)}`;

/** What the player is asked to play; its page and its element accept the same. */
export interface Playable { readonly scenario?: string; readonly own?: string; readonly as: string; readonly without?: string; readonly step?: number }

const asked = ({ scenario, own, as, without, step }: Playable): [string, string][] =>
  Object.entries({ scenario, own, as, without, step }).flatMap(([name, value]) => value === undefined ? [] : [[name, String(value)]]);
export const playerPage = (run: Playable): string => `play.html#${asked(run).map(([name, value]) => `${name}=${value}`).join('&')}`;
export const playerAttributes = (run: Playable): string => asked(run).map(([name, value]) => `${name}="${value}"`).join(' ');
