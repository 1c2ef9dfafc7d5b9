/** The cells of a row of the design map: the modules, models and checks of some clauses. */
import { basename } from 'node:path';
import { modelsOf } from '../../../conformance/models/clause-models.js';
import { models, type Model } from '../../../conformance/models/models.js';
import { shortModelsOf } from '../../../conformance/models/short-models.js';
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { count } from '../../../spec/common/text.js';
import { definitionOf } from '../code/tla-definitions.js';
import type { ClauseTag } from '../code/traceability.js';
import { clauseLink, link, scenarioLink } from './design-guide.js';

/** The columns after the first, in Markdown. */
export interface Cells {
  readonly heads: readonly string[];
  readonly of: (ids: readonly ClauseId[]) => string[];
}

/** The clauses, with the main module and the first model of each. */
export const cellsOfManual = (root: string, tags: readonly ClauseTag[]): Cells => ({
  heads: ['clause', 'module', 'model'],
  of: (ids) => [
    ids.map(slugLink).join(', ') || 'none',
    mainModules(ids, tags).map((file) => link(basename(file), file)).join(', '),
    unique(ids.flatMap((id) => firstModel(root, id))).map((module) => link(basename(module, '.tla'), module)).join(', '),
  ],
});

/** The same, with the other modules, the properties and the checks in folds. */
export const cellsOfBook = (root: string, tags: readonly ClauseTag[], suite: Suite): Cells => ({
  heads: ['clause', 'module', 'model', 'checks'],
  of: (ids) => {
    const [ofClauses = '', ofModules = '', ofModels = ''] = cellsOfManual(root, tags).of(ids);
    const main = mainModules(ids, tags);
    const others = unique(ids.flatMap((id) => taggedWith(id, tags))).filter((file) => !main.includes(file)).sort();
    return [
      ofClauses,
      ofModules + fold(`${others.length} more`, others.map((file) => link(file.slice('src/'.length), file))),
      ofModels + fold('properties', propertyLines(root, ids), '<br>'),
      checksCell(ids, suite),
    ];
  },
});

const slugOf = (id: ClauseId): string => id.slice(id.indexOf('/') + 1);
export const slugLink = (id: ClauseId): string => clauseLink(id, slugOf(id));

const unique = <T>(all: readonly T[]): T[] => [...new Set(all)];
const fold = (title: string, items: readonly string[], between = ', '): string =>
  items.length === 0 ? '' : `<details><summary>${title}</summary>${items.join(between)}</details>`;

const taggedWith = (id: ClauseId, tags: readonly ClauseTag[]): string[] =>
  unique(tags.filter((tag) => tag.clauses.includes(id)).map(({ file }) => file));

/** The module of each clause's main declaration, or of its only one. */
const mainModules = (ids: readonly ClauseId[], tags: readonly ClauseTag[]): string[] =>
  unique(ids.flatMap((id) => tags.find(({ main }) => main.includes(id))?.file ?? taggedWith(id, tags)));

/** The file that defines the clause's action, in a short model if there is one. Empty if the clause is not modelled. */
function firstModel(root: string, id: ClauseId): string[] {
  const [model] = [...shortModelsOf(id).toReversed(), ...modelsOf(id)];
  if (model === undefined) return [];
  const [name] = model.definitions;
  return [name === undefined ? model.module : definitionOf(root, model.module, name).module];
}

/** Each model of the clauses, with the properties that depend on them. */
function propertyLines(root: string, ids: readonly ClauseId[]): string[] {
  const short = ids.flatMap(shortModelsOf)
    .map(({ module, properties }) => ({ module, links: properties.map((name) => link(name, module)) }));
  const full = ids.flatMap(modelsOf).map(({ model, module, properties }) => {
    // A model may have its liveness properties in a module of their own, which extends it.
    const { fair = module }: Model = models[model];
    const definedIn = (name: string): string => definitionOf(root, `tla/${basename(fair)}`, name).module;
    return { module, links: properties.map((name) => link(name, definedIn(name))) };
  });
  const all = [...short, ...full];
  return unique(all.map(({ module }) => module)).map((module) => {
    const links = unique(all.flatMap((one) => one.module === module ? one.links : []));
    return `**${link(basename(module), module)}**${links.length === 0 ? '' : `: ${links.join(', ')}`}`;
  });
}

function checksCell(ids: readonly ClauseId[], { checks, scenarioChecks, invariantChecks }: Suite): string {
  const of = <Check extends { readonly clause: ClauseId }>(all: readonly Check[]): Check[] =>
    all.filter(({ clause }) => ids.includes(clause));
  const scenarios = unique(of(scenarioChecks).map(({ scenario }) => scenario)).map(scenarioLink);
  const formats = unique(of(checks).map(({ format }) => format))
    .map((format) => link(format, `conformance/vectors/formats.md#${format}`));
  const invariants = of(invariantChecks).map(({ id, clause }) => clauseLink(clause, `\`${id}\``));
  return fold(`${count(of(scenarioChecks).length, 'check')} in ${count(scenarios.length, 'scenario')}`, scenarios)
    + fold(count(of(checks).length, 'vector check'), formats)
    + fold(count(invariants.length, 'invariant'), invariants);
}
