/** The TLA+ definitions that model a clause. They stand below its code in a wide window, and in a fold on a phone. */
import { basename } from 'node:path';
import { modelsOf, type ClauseModel } from '../../../conformance/models/clause-models.js';
import { shortModelsOf } from '../../../conformance/models/short-models.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { paintTla } from '../code/paint-tla.js';
import { definitionOf, type Definition } from '../code/tla-definitions.js';
import { linkBetween, pageOf } from './places.js';

export const moduleLink = (page: string, module: string): string =>
  `<a href="${linkBetween(page, pageOf(module))}">${basename(module)}</a>`;

/** The modules that have definitions for a clause. A short model comes before the full ones. */
function definersOf(id: ClauseId): Pick<ClauseModel, 'module' | 'definitions'>[] {
  return [...shortModelsOf(id), ...modelsOf(id)].filter(({ definitions }) => definitions.length > 0);
}

/** The models that have definitions for some of these clauses. */
export const modulesOf = (ids: readonly ClauseId[]): string[] =>
  [...new Set(ids.flatMap(definersOf).map(({ module }) => module))];

/** Empty if no model has a definition for the clause. */
export function modelHtml(root: string, page: string, id: ClauseId): string {
  const definers = definersOf(id);
  const [model] = definers;
  if (model === undefined) return '';
  const definitions = model.definitions.map((name) => definitionOf(root, model.module, name));
  const cites = (line: string): boolean => line.split(/[\s,]+/).includes(id);
  const anyCites = definitions.some(({ text }) => cites(text));
  // The lines that cite the clause are lit. Where none does, the most specific definition is.
  const block = ({ text }: Definition, at: number): string => {
    const lines = text.replace(/(?<=\S) {3,}\\\*/g, '  \\*').split('\n');
    return `<pre><code>${paintTla(lines.join('\n')).map((html, number) =>
      `<span${(anyCites ? cites(lines[number] ?? '') : at === 0) ? ' class="lit"' : ''}>${html}</span>`).join('')}</code></pre>`;
  };
  const link = ({ name, module }: Definition): string =>
    `<a href="${linkBetween(page, `${pageOf(module)}#${name}`)}">${name}</a>`;
  const places = definers.map(({ module, definitions: names }) =>
    `${moduleLink(page, module)}: ${names.map((name) => link(definitionOf(root, module, name))).join(', ')}`);
  return [
    `<details class="model"><summary>TLA+: <code>${model.definitions.join(', ')}</code></summary>`,
    `<p>In the model ${places.join('. In ')}</p>`,
    `<div tabindex="0">${definitions.map(block).join('')}</div></details>`,
  ].join('');
}
