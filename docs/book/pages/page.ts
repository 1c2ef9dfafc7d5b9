/** The frame of every page: head, bar, text, code beside it, and the way to the next page. */
import { escaped } from '../code/escaped.js';
import { linkBetween } from './places.js';

export interface Neighbour { readonly page: string; readonly title: string }

export interface PageParts {
  /** Its path in the book. */
  readonly page: string;
  readonly title: string;
  /** HTML above the title: where in the book it is. */
  readonly above?: string;
  readonly text: string;
  /** The code beside the text; empty where there is none. */
  readonly code?: string;
  /** Does it have tables that need the whole window? */
  readonly wide?: boolean;
  /** Is it the design map, whose rows are stacked on a phone? */
  readonly map?: boolean;
  readonly before?: Neighbour | null;
  readonly next?: Neighbour | null;
  /** Does the site have the API reference? The packed book has only its guide. */
  readonly api: boolean;
}

/** Addresses that the bar leads to, and what is marked there while a page is read. */
const BAR: readonly (readonly [title: string, page: string, below: RegExp])[] = [
  ['Book', 'index.html', /^(index|spec\/(README|one-page|base\/|6E-\d\/|repair\/)|clauses|rules)/], ['Design map', 'docs/design-map.html', /^docs\/design-map/],
  ['Models', 'models.html', /^(model|tla\/)/], ['Findings', 'spec/findings/README.html', /^spec\/findings\//],
  ['Player', 'play.html', /^play/], ['Guides', 'guides.html', /^(guides|docs\/(?!design-map|api\.)|README|CONTRIBUTING|src\/server\/README|conformance\/)/],
];

export const barHtml = (page: string, api: boolean): string => [
  '<header class="bar">', `<a class="name" href="${linkBetween(page, 'index.html') || '#'}">cutcheck</a>`, '<nav aria-label="Main">',
  ...BAR.map(([title, to, below]) => `<a href="${linkBetween(page, to) || '#'}"${below.test(page) ? ' aria-current="true"' : ''}>${title}</a>`),
  `<a href="${linkBetween(page, api ? 'api/index.html' : 'docs/api.html') || '#'}"${/^(api\/|docs\/api\.)/.test(page) ? ' aria-current="true"' : ''}>API</a>`,
  '</nav>', `<form class="search" role="search" data-index="${linkBetween(page, 'search.js')}"><input type="search" aria-label="Search clauses, findings and reasons" placeholder="Search" autocomplete="off" spellcheck="false"><ol hidden></ol></form>`,
  '</header>',
].join('');

const way = (page: string, relation: 'prev' | 'next', to: Neighbour | null | undefined): string =>
  to === null || to === undefined ? '<span></span>' : `<a rel="${relation}" href="${linkBetween(page, to.page)}"><small>${relation === 'next' ? 'Next' : 'Before'}</small>${escaped(to.title)}</a>`;

export function pageHtml({ page, title, above = '', text, code = '', wide = false, map = false, before, next, api }: PageParts): string {
  const link = (to: string): string => linkBetween(page, to);
  const plays = text.includes('<cut-run') ? `<script src="${link('player.js')}" defer></script>` : '';
  return [
    '<!doctype html>', '<html lang="en">', '<head>', '<meta charset="utf-8">', '<meta name="viewport" content="width=device-width">', `<title>${escaped(title)} · cutcheck</title>`,
    '<link rel="icon" href="data:,">', `<link rel="stylesheet" href="${link('book.css')}">`, `<script src="${link('book.js')}" data-player="${link('player.js')}" defer></script>${plays}`, '</head>',
    `<body class="${code !== '' ? 'beside' : wide ? 'tables' : 'plain'}${map ? ' map' : ''}">`, barHtml(page, api), '<main>', `<article>${above}<h1>${escaped(title)}</h1>`, text,
    ...before === undefined && next === undefined ? [] : [`<nav class="ways" aria-label="Chapters">${way(page, 'prev', before)}${way(page, 'next', next)}</nav>`],
    '</article>', ...code === '' ? [] : [`<aside class="source" aria-label="Source code" tabindex="0">${code}</aside>`], '</main>', '</body>', '</html>', '',
  ].join('\n');
}

/** The page of the player, which has its own style and script, in the frame of the book: its bar and its colours. */
export const playPage = (html: string, api: boolean): string => html.replace('<style>', () => '<link rel="stylesheet" href="book.css">\n<script src="book.js" defer></script>\n<style>')
  .replace(/^:root \{.*\}\n/m, '').replace('<body>', () => `<body>\n${barHtml('play.html', api)}`);
