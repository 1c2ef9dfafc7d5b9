/** The TLA+ definitions that model a clause. They stand below its code in a wide window, and in a fold on a phone. */
import { basename } from 'node:path';
import { modelsOf } from '../../../conformance/models/clause-models.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { paintTla } from '../code/paint-tla.js';
import { definitionOf, type Definition } from '../code/tla-definitions.js';
import { linkBetween, pageOf } from './places.js';

export const moduleLink = (page: string, module: string): string =>
  `<a href="${linkBetween(page, pageOf(module))}">${basename(module)}</a>`;

/** The models that have definitions for some of these clauses. */
export const modulesOf = (ids: readonly ClauseId[]): string[] =>
  [...new Set(ids.flatMap(modelsOf).filter(({ definitions }) => definitions.length > 0).map(({ module }) => module))];

/** Empty if no model has a definition for the clause. */
export function modelHtml(root: string, page: string, id: ClauseId): string {
  const [model] = modelsOf(id);
  if (model === undefined || model.definitions.length === 0) return '';
  const definitions = model.definitions.map((name) => definitionOf(root, model.module, name));
  const cites = (line: string): boolean => line.split(/[\s,]+/).includes(id);
  const anyCites = definitions.some(({ text }) => cites(text));
  // The lines that cite the clause are lit. Where none does, the most specific definition is.
  const block = ({ text }: Definition, at: number): string => {
    const lines = text.replace(/(?<=\S) {3,}\\\*/g, '  \\*').split('\n');
    return `<pre><code>${paintTla(lines.join('\n')).map((html, number) =>
      `<span${(anyCites ? cites(lines[number] ?? '') : at === 0) ? ' class="lit"' : ''}>${html}</span>`).join('')}</code></pre>`;
  };
  const links = definitions.map(({ name, module }) => `<a href="${linkBetween(page, `${pageOf(module)}#${name}`)}">${name}</a>`);
  return [
    `<details class="model"><summary>TLA+: <code>${model.definitions.join(', ')}</code></summary>`,
    `<p>In the model ${moduleLink(page, model.module)}: ${links.join(', ')}</p>`,
    `<div tabindex="0">${definitions.map(block).join('')}</div></details>`,
  ].join('');
}
