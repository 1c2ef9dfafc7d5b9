/** Makes all pages of the book and writes them. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { transformSync } from 'esbuild';
import { mutants } from '../../../conformance/selftest/mutants/index.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { parseWhole } from '../../../conformance/selftest/whole.js';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { painter } from '../code/paint.js';
import { piecesHtml, sourceReader } from '../code/panel.js';
import { checksOf, clauseTags, traceability } from '../code/traceability.js';
import { chapterHtml } from './chapter.js';
import { clausesPage } from './clauses-page.js';
import { contentsOf, milestoneOf, type Part } from './contents.js';
import { wholeDesignMap } from './design-map.js';
import { withPlayers } from './finding.js';
import { markdownRenderer, titleOf, type Env } from './markdown.js';
import { modelPages } from './models-pages.js';
import { aboveSource, labelHtml, mappedModules } from './module-map.js';
import { contentsHtml, milestoneWords, openingText, type Listed } from './opening.js';
import { optionsPage } from './options-page.js';
import { pageHtml, playPage, type Neighbour, type PageParts } from './page.js';
import { DESIGN_MAP, MANUAL, isClause, linkBetween, pageOf, pageOfClause, pageOfMilestone } from './places.js';
import { rulesPage } from './rules-page.js';
import { namesFunctions, stepsHtml } from './steps.js';
import { searchEntries, type Entry, type Made } from './search-index.js';

/** Words a minute of somebody who reads a specification. */
const PACE = 180;

/** What the site has beside the book: the source files that the API reference leads to, and what the search finds there. */
export interface Api { readonly sources: readonly string[]; readonly found: readonly Entry[] }

/**
 * @param target directory that the book is written to
 * @param api null in the packed book, which has no API reference
 */
export async function writeBook(root: string, target: string, { api }: { readonly api: Api | null }): Promise<readonly Made[]> {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const paint = await painter();
  const markdown = markdownRenderer(paint);
  const sourceOf = sourceReader(root, paint);
  const suite = loadSuite();
  const operations = clauseTags(root);
  const traces = traceability(Object.values(clauses), { tags: operations, checks: checksOf(suite), unjudged: suite.unjudged, mutants });
  const { chapters, findings, guides } = contentsOf(root);
  const findingPages = new Map(findings.pages.flatMap((path) => {
    const [id] = /^[HN]\d+[a-z]?(?=:)/.exec(titleOf(read(path), '')) ?? [];
    return id === undefined ? [] : [[id, pageOf(path)] as const];
  }));

  const made: Made[] = [];
  const asked = new Set([...mappedModules(root), ...api?.sources ?? []]);
  const write = (parts: Omit<PageParts, 'api'>): void => {
    mkdirSync(dirname(join(target, parts.page)), { recursive: true });
    writeFileSync(join(target, parts.page), pageHtml({ ...parts, api: api !== null }));
    made.push({ page: parts.page, title: parts.title, html: parts.text });
  };
  const envOf = (source: string, page = pageOf(source)): Env => ({ source, page, asks: (path) => asked.add(path), findings: findingPages });
  const listed = (path: string): Listed => {
    const text = read(path);
    return { page: pageOf(path), title: titleOf(text, path), minutes: Math.max(1, Math.round(text.split(/\s+/).length / PACE)), milestone: milestoneWords(path) };
  };
  const body = (text: string): string => text.replace(/^# .+\n/m, '');

  const parts = { root, markdown, sourceOf, suite, traces: new Map(traces.map((trace) => [trace.clause.id, trace])) };
  const inTurn = (all: readonly { readonly part: Part; readonly path: string; readonly above: string }[], first: Neighbour | null): void => all.forEach(({ path, above }, at) => {
    const neighbour = (other: { readonly path: string } | undefined): Neighbour | null => other === undefined ? null : listed(other.path);
    const env = envOf(path);
    const text = read(path);
    const { text: html, code } = namesFunctions(text) ? stepsHtml(body(text), env, { markdown, sourceOf, read }) : chapterHtml(body(withPlayers(text)), env, parts);
    write({ page: env.page, title: titleOf(text, path), above, text: html, code, before: at === 0 ? first : neighbour(all[at - 1]), next: neighbour(all[at + 1]) });
  });
  const above = (page: string, to: string, words: string, more = ''): string => `<p class="above"><a href="${linkBetween(page, to)}">${words}</a>${more}</p>`;
  const milestoneLink = (path: string): string => {
    const milestone = milestoneOf(path);
    if (milestone === null) return '';
    const words = `${milestone.repairs ? 'Repairs' : 'Milestone'} ${milestone.id}`;
    const ids = (Object.keys(clauses) as ClauseId[]).filter((id) => `spec/${clauses[id].page}` === path);
    const label = ids.length === 0 ? '' : labelHtml(path, ids);
    return ` <a class="milestone" href="${linkBetween(pageOf(path), pageOfMilestone(milestone.id))}">${words}</a>${label}`;
  };
  inTurn(chapters.flatMap((part, number) => part.pages.map((path) => ({ part, path, above: above(pageOf(path), `index.html#${part.id}`, `Part ${number + 1} · ${part.title}`, milestoneLink(path)) }))),
    { page: 'index.html', title: 'What a cutover is' });
  inTurn(findings.pages.map((path, at) => ({ part: findings, path, above: at === 0 ? '' : above(pageOf(path), pageOf(findings.pages[0] ?? ''), 'Findings') })), null);
  inTurn(guides.pages.map((path) => ({ part: guides, path, above: above(pageOf(path), 'guides.html', 'Guides') })), null);
  write({ page: 'guides.html', title: 'Guides', text: markdown.render(body(read(MANUAL)), envOf(MANUAL)) });

  // Pages that are made from tables.
  const table = (name: string, text: string): void => {
    const env = envOf(name);
    const up = name.startsWith('model-') ? above(env.page, 'models.html', 'Models') : above(env.page, 'index.html#tables', 'Tables');
    write({ page: env.page, title: titleOf(text, name), above: up, text: markdown.render(body(text), env), wide: true, map: name === DESIGN_MAP });
  };
  table(DESIGN_MAP, wholeDesignMap(root, suite));
  table('rules.md', rulesPage(parseWhole(read('conformance/selftest/mutants/whole-minus-one.json'))));
  table('clauses.md', clausesPage(traces, suite));
  table('options.md', await optionsPage());
  for (const [name, text] of modelPages(root)) table(name, text);

  const opening = envOf('docs/book/pages/opening.md', 'index.html');
  write({
    page: 'index.html', title: 'How a running Raft log becomes encrypted',
    text: `<div class="opening">${markdown.render(openingText(read('docs/book/pages/opening.md'), operations, sourceOf), opening)}</div>${contentsHtml(chapters, listed)}`,
  });

  // What a page links to and no page is made from: the file itself.
  const pages = new Set(made.map(({ page }) => page));
  // A Markdown file may link further files, so the set grows during this loop.
  for (const path of asked) {
    if (pages.has(pageOf(path))) continue;
    if (!existsSync(join(root, path))) throw new Error(`the book has a link to ${path}, which is no file`);
    const env = envOf(path);
    if (path.endsWith('.md')) {
      write({ page: env.page, title: titleOf(read(path), path), text: markdown.render(body(read(path)), env) });
      continue;
    }
    const text = path.endsWith('.ts') ? piecesHtml(sourceOf(path), null, (id) => isClause(id) ? `<a href="${linkBetween(env.page, pageOfClause(id))}">${id}</a>` : id, (part) => markdown.renderInline(part, env))
      : `<div class="wide"><pre><code>${paint(read(path), path.slice(path.lastIndexOf('.') + 1)).join('\n')}</code></pre></div>`;
    write({ page: env.page, title: basename(path), above: aboveSource(root, path, findingPages), text, wide: true });
  }

  writeFileSync(join(target, 'play.html'), playPage(read('docs/book/player/play.html'), api !== null));
  copyFileSync(join(root, 'docs/book/pages/book.css'), join(target, 'book.css'));
  for (const picture of readdirSync(join(root, 'docs')).filter((name) => /\.(svg|png)$/.test(name))) copyFileSync(join(root, 'docs', picture), join(target, 'docs', picture));
  writeFileSync(join(target, 'book.js'), transformSync(read('dist/docs/book/pages/reader.js'), { format: 'iife', minify: true }).code);
  writeFileSync(join(target, 'search.js'), `cutcheckSearch(${JSON.stringify([...searchEntries(made, operations), ...api?.found ?? []])});\n`);
  return made;
}
