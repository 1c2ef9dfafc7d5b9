/** The first page: what a cutover is and why it is hard, and the contents of the book. Its text is opening.md. */
import { MILESTONES, milestones } from '../../../spec/milestones.js';
import { escaped } from '../code/escaped.js';
import { declarationHtml, type Source } from '../code/panel.js';
import type { ClauseTag } from '../code/traceability.js';
import { EVENING, milestoneOf, type Part } from './contents.js';
import { DESIGN_MAP, pageOf, pageOfMilestone, playerAttributes, playerPage, type Playable } from './places.js';

export const playerHtml = (run: Playable): string => `<cut-run ${playerAttributes(run)}></cut-run>`;

/** Fills in what the text asks for: a step of a function, a run that is open, a run that the reader opens. */
export function openingText(markdown: string, operations: readonly ClauseTag[], sourceOf: (file: string) => Source): string {
  return markdown.replace(/^<!-- code (\S+) (\S+) step (\d+) -->$/gm, (_, file: string, name: string, step: string) => {
    const tag = operations.find((one) => one.file === file && one.symbol === name);
    if (tag === undefined) throw new Error(`docs/book/pages/opening.md: expected an operation of ${file}, got ${name}`);
    return `<div class="rule"><p>${file}</p>${declarationHtml(sourceOf(file), tag.line, Number(step))}</div>`;
  }).replace(/^<!-- play own (\S+) as (\S+) -->$/gm, (_, own: string, as: string) => playerHtml({ own, as }))
    .replace(/^<!-- run (\S+) as (\S+): (.+) -->$/gm, (_, scenario: string, as: string, title: string) =>
      `<details class="run"><summary>${title}</summary><div data-scenario="${scenario}" data-as="${as}"><a href="${playerPage({ scenario, as })}">Open the run on a page of its own</a></div></details>`);
}

export interface Listed { readonly page: string; readonly title: string; readonly minutes: number; readonly milestone?: string }

/** Such as `6E-2` or `repairs 6E-2`; empty for a page of no milestone. */
export function milestoneWords(path: string): string {
  const milestone = milestoneOf(path);
  return milestone === null ? '' : `${milestone.repairs ? 'repairs ' : ''}${milestone.id}`;
}

const listHtml = (pages: readonly Listed[], timed: boolean): string => `<ol>${pages.map(({ page, title, minutes, milestone = '' }) => {
  const notes = [milestone, timed ? `${minutes} min` : ''].filter((note) => note !== '').join(' · ');
  return `<li><a href="${page}">${escaped(title)}</a>${notes === '' ? '' : ` <small>${notes}</small>`}</li>`;
}).join('')}</ol>`;

const TABLES: readonly Listed[] = [['Design map', pageOf(DESIGN_MAP)], ['Clauses', 'clauses.html'], ['Rules', 'rules.html'], ['Models', 'models.html'], ['Options', 'options.html']].map(([title = '', page = '']) => ({ title, page, minutes: 0 }));

/** The contents, with the time that a part takes. */
export function contentsHtml(parts: readonly Part[], listed: (path: string) => Listed): string {
  const evening = parts.slice(0, EVENING).flatMap(({ pages }) => pages).reduce((sum, path) => sum + listed(path).minutes, 0);
  return [
    '<section class="contents" id="contents"><h2>Contents</h2>', `<p>Parts 1 to ${EVENING} are the book: about ${Math.round(evening / 15) / 4} hours. The rest is for look-up.</p>`,
    '<section id="milestones"><h3>By milestone</h3><ol>', ...MILESTONES.map((id) => {
      const own = parts.flatMap(({ pages }) => pages).filter((path) => path.startsWith(`spec/${id}/`)).map(listed);
      return `<li><b><a href="${pageOfMilestone(id)}">${id}: ${milestones[id].title}</a></b><br>${
        own.map(({ page, title }) => `<a href="${page}">${escaped(title)}</a>`).join(' · ')}</li>`;
    }), '</ol></section>',
    ...parts.map(({ id, title, says, pages }, at) => `<section id="${id}"><h3>${at < EVENING ? `<small>Part ${at + 1}</small> ` : ''}${title}</h3><p>${says}</p>${listHtml(pages.map(listed), at < EVENING)}</section>`),
    `<section id="tables"><h3>Tables</h3><p>Made from the code, with a row for everything there is.</p>${listHtml(TABLES, false)}</section>`, '</section>',
  ].join('\n');
}
