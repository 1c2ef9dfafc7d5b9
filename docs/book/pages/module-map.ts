/** The place of a source module in the design: the sections of the design document and the findings of its clauses. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { referenceFiles } from '../../../spec/common/reference-files.js';
import { rules } from '../../../spec/rules.js';
import { moduleLink, modulesOf } from './clause-model.js';
import { clausesIn, labelOf, labelText } from './design-label.js';
import { linkBetween, pageOf } from './places.js';

const MAPPED = /^src\/(6E-[123]\/|repair\/|node\/start-)/;
const FINDING = /\b[HN]\d+[a-z]?\b/g;

/** The modules that have a place in the design. Each gets a page. */
export const mappedModules = (root: string): string[] => referenceFiles(root).filter((file) => MAPPED.test(file));

/**
 * The line above the title of a source page: its folder and, for a mapped module, its sections, findings and models.
 *
 * @param findingPages the page of each finding
 */
export function aboveSource(root: string, file: string, findingPages: ReadonlyMap<string, string>): string {
  const ids = MAPPED.test(file) ? clausesIn(readFileSync(join(root, file), 'utf8')) : [];
  const href = (to: string): string => linkBetween(pageOf(file), to);
  const named = new Set(ids.flatMap(findingsOf));
  const findings = [...findingPages].filter(([id]) => named.has(id))
    .sort(([left], [right]) => left.localeCompare(right, 'en', { numeric: true }))
    .map(([id, page]) => `<a href="${href(page)}">${id}</a>`);
  const models = modulesOf(ids).map((module) => moduleLink(pageOf(file), module));
  const lists = listHtml('Findings', findings) + listHtml('Models', models);
  return `<p class="above">${dirname(file)}${MAPPED.test(file) ? labelHtml(file, ids) : ''}${lists}</p>`;
}

/** @param path of a module, or of a page of the spec */
export const labelHtml = (path: string, ids: readonly ClauseId[]): string =>
  ` <span class="related">${labelText(labelOf(path, ids), (text, href) => `<a href="${href}">${text}</a>`)}</span>`;

const listHtml = (title: string, links: readonly string[]): string =>
  links.length === 0 ? '' : ` <span class="related">${title}: ${links.join(', ')}</span>`;

/** The findings that a clause names as its sources, and those that its rules close. */
const findingsOf = (id: ClauseId): string[] => [
  ...clauses[id].source.match(FINDING) ?? [],
  ...Object.values(rules).filter(({ clause }) => clause === id).flatMap(({ holes }) => holes),
];
