/**
 * A guide that follows something through the code, step by step. A step is a heading, and the functions that it names are links to their files:
 * [`Leader.place`](../src/node/leader.ts). Their code stands beside it.
 */
import { posix } from 'node:path';
import { piecesHtml, type Source } from '../code/panel.js';
import { pieceNamed, type Piece } from '../code/pieces.js';
import { isClause, linkBetween, pageOfClause } from './places.js';
import { slugOf, type Env } from './markdown.js';
import type MarkdownIt from 'markdown-it';

/** A link to a function in its file. A link whose text is a file name is an ordinary one. */
const NAMED = /\[`([^`/]+)(?<!\.ts)`\]\(([^)]+\.ts)\)/g;
const HEADING = /^### (.+)$/m;

export interface StepParts {
  readonly markdown: MarkdownIt;
  readonly sourceOf: (file: string) => Source;
  readonly read: (path: string) => string;
}

/** Does a page name functions? */
export const namesFunctions = (text: string): boolean => text.search(NAMED) !== -1;

/** @returns the text and the code of such a guide. @throws Error for a function that its file does not have */
export function stepsHtml(text: string, env: Env, { markdown, sourceOf, read }: StepParts): { readonly text: string; readonly code: string } {
  const shown = new Map<string, Piece[]>();
  const placeOf = (name: string, href: string): string => {
    const file = posix.join(posix.dirname(env.source), href);
    const piece = pieceNamed(read(file), name);
    if (piece === null) throw new Error(`${env.source}: expected ${name} in ${file}, and found no function of this name. If it has moved, correct the step`);
    const pieces = shown.get(file) ?? [];
    if (!pieces.some(({ from }) => from === piece.from)) shown.set(file, [...pieces, piece]);
    return `${file}:${piece.from}-${piece.to}`;
  };
  const article = text.split(/^(?=#{2,3} )/m).map((part) => {
    const places = [...part.matchAll(NAMED)].map(([, name = '', href = '']) => placeOf(name, href));
    const title = HEADING.exec(part)?.[1];
    if (title === undefined || places.length === 0) return `<section>${markdown.render(part, env)}</section>`;
    const anchor = slugOf(title);
    return [
      `<section class="clause" id="${anchor}" data-code="${places.join(' ')}">`, `<h3><a href="#${anchor}">${markdown.renderInline(title, env)}</a></h3>`, markdown.render(part.replace(HEADING, ''), env),
      '<div class="below"><details class="code"><summary>Code</summary></details></div>', '</section>',
    ].join('\n');
  });
  const link = (id: string): string => isClause(id) ? `<a href="${linkBetween(env.page, pageOfClause(id))}">${id}</a>` : id;
  return { text: article.join('\n'), code: [...shown].map(([file, pieces]) => piecesHtml(sourceOf(file), pieces, link, (part) => markdown.renderInline(part, env))).join('\n') };
}
