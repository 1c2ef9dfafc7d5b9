/**
 * Markdown to HTML, for every page of the book: links lead to pages, headings have the anchors of code hosts, code is highlighted, and what may be
 * wider than a phone scrolls in a box of its own.
 */
import { posix } from 'node:path';
import MarkdownIt from 'markdown-it';
import { escaped } from '../code/escaped.js';
import type { Paint } from '../code/paint.js';
import { definitionsIn } from '../code/tla-definitions.js';
import { DESIGN_MAP, isClause, linkBetween, pageOf, pageOfClause, playerPage } from './places.js';

/** The first heading of a Markdown file. */
export const titleOf = (markdown: string, otherwise: string): string => /^# (.+)$/m.exec(markdown)?.[1]?.replaceAll('`', '') ?? otherwise;

/** Markdown whose links are only their words. */
export const withoutLinks = (markdown: string): string => markdown.replace(/\[([^\]]+)\](?:\([^)]*\)|\[[^\]]*\])?/g, '$1');

/** The anchor of a heading, as code hosts make it. */
export const slugOf = (heading: string): string => heading.replaceAll('`', '').trim().toLowerCase().replace(/[^\p{L}\p{N}\s_-]/gu, '').replace(/\s/g, '-');

/** What is known while a page is made. */
export interface Env {
  /** The file that is rendered, from the root. */
  readonly source: string;
  /** The page that it becomes. */
  readonly page: string;
  /** Every file that a page of the book is made from; a link to another one asks for its page. */
  readonly asks: (path: string) => void;
  /** The page of a finding by its id, such as H2. */
  readonly findings: ReadonlyMap<string, string>;
}

/** Where a link of a Markdown file leads in the book. */
export function targetOf(href: string, env: Env): string {
  if (/^[a-z][a-z0-9+.-]*:/i.test(href)) return href;
  const [path = '', anchor] = href.split('#');
  if (path === '') return href;
  return targetOfFile(posix.normalize(posix.join(posix.dirname(env.source), path)), env, anchor);
}

/** Where a link to a file of the repository leads in the book. A scenario opens in the player. */
export function targetOfFile(file: string, { page, asks }: Env, anchor?: string): string {
  const scenario = /^conformance\/scenarios\/(.+)\.json$/.exec(file)?.[1];
  if (scenario !== undefined) return linkBetween(page, playerPage({ scenario, as: 'repaired' }));
  asks(file);
  return linkBetween(page, pageOf(file) + (anchor === undefined ? '' : `#${anchor}`));
}

/** On a phone, each row of the tables of these pages is a card. */
const WITH_CARDS = [DESIGN_MAP, 'spec/findings/README.md'];

/** Gives each cell the heading of its column, for a card to show. */
function labelCells(tokens: ReturnType<MarkdownIt['parse']>): void {
  let headings: string[] = [];
  let column = 0;
  tokens.forEach((token, at) => {
    if (token.type === 'table_open') headings = [];
    if (token.type === 'th_open') headings.push(tokens[at + 1]?.content ?? '');
    if (token.type === 'tr_open') column = 0;
    if (token.type !== 'td_open') return;
    token.attrSet('data-label', headings[column] ?? '');
    column += 1;
  });
}

const box = (inside: string): string => `<div class="wide">${inside}</div>\n`;

/** @returns a renderer; what it is given beside the text is the `Env` of the page */
export function markdownRenderer(paint: Paint): MarkdownIt {
  const markdown = new MarkdownIt({ html: true });
  const { rules } = markdown.renderer;

  markdown.core.ruler.push('links', ({ tokens, env, Token }) => {
    const here = env as Env;
    const raw = (content: string): InstanceType<typeof Token> => Object.assign(new Token('html_inline', '', 0), { content });
    tokens.forEach((token, at) => {
      if (token.type !== 'inline' || token.children === null) return;
      const heading = tokens[at - 1]?.type === 'heading_open';
      if (heading) tokens[at - 1]?.attrSet('id', slugOf(token.content));
      let inLink = 0;
      token.children = token.children.flatMap((child, place, siblings) => {
        if (child.type === 'link_open') {
          inLink += 1;
          const [href, words] = [child.attrGet('href') ?? '', siblings[place + 1]?.content ?? ''];
          // A link from the name of a property to its module leads to the definition.
          const property = here.source === DESIGN_MAP && href.endsWith('.tla') && /^\w+$/.test(words)
            && !href.endsWith(`/${words}.tla`);
          child.attrSet('href', targetOf(property ? `${href}#${words}` : href, here));
        }
        if (child.type === 'link_close') inLink -= 1;
        if (inLink > 0 || heading) return [child];
        // A clause id leads to its clause, and the number of a hole to its finding.
        if (child.type === 'code_inline' && isClause(child.content)) return [raw(`<a href="${linkBetween(here.page, pageOfClause(child.content))}">`), child, raw('</a>')];
        if (child.type !== 'text') return [child];
        return child.content.split(/\b((?:(?<=(?:hole|[Ff]inding)s? )|(?<=(?:hole|[Ff]inding)s? [^.]*(?:, | and )))[HN]\d+[a-z]?)\b/).map((piece) => {
          const finding = here.findings.get(piece);
          const text = Object.assign(new Token('text', '', 0), { content: piece });
          return finding === undefined || finding === here.page ? text : raw(`<a href="${linkBetween(here.page, finding)}">${piece}</a>`);
        });
      });
    });
  });

  markdown.core.ruler.push('cards', ({ tokens, env }) => {
    if (WITH_CARDS.includes((env as Env).source)) labelCells(tokens);
  });

  rules['fence'] = (tokens, at) => {
    const { info = '', content = '' } = tokens[at] ?? {};
    const lines = paint(content.replace(/\n$/, ''), info.trim());
    const anchors = info.trim() === 'tla' ? definitionsIn(content).map(({ name }) => `<a id="${name}"></a>`) : [];
    return anchors.join('') + box(`<pre><code>${lines.join('\n')}</code></pre>`);
  };
  rules['code_block'] = (tokens, at) => box(`<pre><code>${escaped((tokens[at]?.content ?? '').replace(/\n$/, ''))}</code></pre>`);
  rules['table_open'] = (_tokens, _at, _options, { source }: Env) =>
    `<div class="wide"><table${WITH_CARDS.includes(source) ? ' class="cards"' : ''}>\n`;
  rules['table_close'] = () => '</table></div>\n';
  return markdown;
}
