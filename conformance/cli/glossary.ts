/** The terms that `cutcheck explain` knows: those of the spec and the glossary, and the names in ids and options. */
import { readFileSync } from 'node:fs';
import { pagePath } from '../shared/manual.js';

/** A term with its synonyms, and its meaning. Both are in Markdown. */
type Row = readonly [term: string, meaning: string];

/** The rows that define a term. Letter case, hyphens and the plural do not matter. */
export function definitionsOf(term: string): Row[] {
  const wanted = normalized(term);
  const spellings = [wanted, wanted.replace(/s$/, ''), wanted.replace(/es$/, ''), wanted.replace(/ies$/, 'y')];
  return rows().filter((row) => namesIn(row).some((name) => spellings.includes(normalized(name))));
}

export const knownTerms = (): string[] => rows().flatMap(namesIn);

export const glossaryPath = (): string => pagePath('docs/glossary.md');

const normalized = (term: string): string => term.toLowerCase().replace(/[\s_-]+/g, ' ').trim();

/** The synonyms, and the words that the meaning defines in italics. */
function namesIn([term, meaning]: Row): string[] {
  const defined = [...meaning.matchAll(/\*([^*]+)\*/g)].map(([, name = '']) => name);
  return [...term.replaceAll('`', '').split(', '), ...defined];
}

/** A row of two cells. The head of a table is followed by its rule. */
const ROW = /^\| (.+?) \| (.+) \|\r?$(?!\n\|-)/gm;

function rows(): Row[] {
  const sections = readFileSync(pagePath('spec/README.md'), 'utf8').split(/^## /m);
  const ofSpec = sections.filter((section) => section.startsWith('Terms')).flatMap(rowsIn);
  return [...ofSpec, ...rowsIn(readFileSync(glossaryPath(), 'utf8')), ...RELEASED_NAMES];
}

const rowsIn = (text: string): Row[] => [...text.matchAll(ROW)].map(([, term = '', meaning = '']) => [term, meaning]);

/** Ids, options and protocol fields keep the names with which they were released. These are the usual terms. */
const RELEASED_NAMES: readonly Row[] = [
  ['seal, sealed', 'wrap, wrapped'],
  ['proposal', 'as a profile or composition, the published design'],
  ['upstream', 'our imitation of elastickv: the design with the changes that it makes'],
  ['repaired', "the design with this project's fixes"],
  ['design, variant', 'a composition: a set of rules, for the reference or a model'],
  ['hole', 'a finding, with an id such as H2 or N1'],
  ['admit', "append to the leader's log"],
  ['intake', "the leader's admission of proposals"],
  ['ticket', 'the handle of a pending proposal'],
  ['run', "in ids and identifiers, a node's process"],
  ['hold', "a cutover call's block of writes. It ends at the append of the cutover entry, while the gate stays closed"],
  ['not-appended, unknown', 'a definite failure, an indeterminate result'],
  ['call-expired', 'cancelled, or deadline exceeded'],
  ['empty, begin of term', "a new leader's no-op"],
  ['deaths', 'crashes'],
  ['sync, power', 'fsync, power failure'],
  ['no-majority', 'no quorum'],
  ['not-driven', 'the adapter could not be run'],
  ['rebadge', 'pass ciphertext off as plaintext by changing its header'],
];
