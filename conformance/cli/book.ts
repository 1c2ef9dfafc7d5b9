/** `cutcheck book [NAME]`: opens a page of the book, which ships as local HTML files, in a browser. */
import { spawn, spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command } from 'commander';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { milestoneNamed } from '../../spec/milestones.js';
import { clauseNamed } from './explain.js';
import { tell } from '../shared/exit.js';
import { MOVED_PAGES } from '../shared/manual.js';
import { didYouMean } from '../shared/nearest.js';
import { printLines } from '../shared/print.js';

/** Builds the book on first use, since `npm ci` in a clone does not. @throws InputError if it cannot be built */
function build(book: string): void {
  const steps = ['player/build.js', 'pages/main.js'].map((step) => join(packageRoot(), 'dist', 'docs', 'book', step));
  if (!steps.every((step) => existsSync(step))) throw new InputError(`expected the book at ${book}, and it is not there: install cutcheck again`);
  const remedy = `run "npm run book" in ${packageRoot()}`;
  if (!isWritable(existsSync(book) ? book : dirname(book))) {
    throw new InputError(`the book is not built yet, and ${book} is read-only: `
      + `as a user who may write there, ${remedy}`);
  }
  tell('building the book, once');
  for (const step of steps) {
    const { status, stderr } = spawnSync(process.execPath, [step], { encoding: 'utf8' });
    if (status === 0) continue;
    const cause = /^\w*Error\b.*/m.exec(stderr)?.[0] ?? 'it gave no reason';
    throw new InputError(`building the book failed (${cause}): to see why, ${remedy}`);
  }
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

const pagesIn = (book: string): string[] =>
  readdirSync(book, { recursive: true, encoding: 'utf8' }).filter((page) => page.endsWith('.html'));

/** The pages with exactly this name, or else those whose names contain it, ignoring case and hyphens. */
function pagesNamed(name: string, book: string): string[] {
  const folded = (text: string): string => text.toLowerCase().replaceAll(/[-_ ]/g, '');
  if (folded(name) === '') return [];
  const pages = pagesIn(book);
  // The name of a TLA+ module begins with a capital letter.
  const file = /^[A-Z]/.test(name) ? `model-${name.toLowerCase()}.html` : `${name}.html`;
  const exact = pages.filter((page) => basename(page) === file || page === name.replace(/\.md$/, '.html'));
  const similar = pages.filter((page) => folded(basename(page, '.html')).includes(folded(name)));
  const moved = [...MOVED_PAGES].filter(([old]) => folded(old).includes(folded(name))).map(([, place]) => place);
  return (exact.length > 0 ? exact : [...similar, ...moved]).sort();
}

/**
 * Resolves a name to pages of the book: a milestone, a guide, a finding, the pages with a similar name, or a clause.
 * Without a name, it returns the first page. The anchor of a clause is its id without the slash.
 */
export function placesOf(given: string | undefined, book: string): string[] {
  if (given === undefined) return ['index.html'];
  // The kits name a guide by its path.
  const name = given.replace(/^(?:docs\/)?([a-z0-9-]+)\.md$/i, '$1');
  const milestone = milestoneNamed(name);
  if (milestone !== undefined) return [`docs/design-map.html#milestone-${milestone.toLowerCase()}`];
  const moved = MOVED_PAGES.get(name.toLowerCase());
  if (moved !== undefined) return [moved];
  const guide = /^[a-z-]+$/i.test(name) && [`docs/${name.toLowerCase()}.html`, `${name.toLowerCase()}.html`].find((page) => existsSync(join(book, page)));
  if (guide) return [guide];
  const findings = join(book, 'spec', 'findings');
  const finding = existsSync(findings) && readdirSync(findings).find((page) => page.startsWith(`${name.toLowerCase()}-`));
  if (finding) return [`spec/findings/${finding}`];
  const pages = pagesNamed(name, book);
  if (pages.length > 0) return pages;
  const id = clauseMeant(name, book);
  return [`spec/${clauses[id].page.replace(/\.md$/, '.html')}#${id.toLowerCase().replace('/', '')}`];
}

/** @throws UsageError with the nearest pages and clauses */
function clauseMeant(name: string, book: string): ClauseId {
  try {
    return clauseNamed(name);
  } catch (error) {
    // The error for an unknown milestone lists the milestones.
    if (!(error instanceof UsageError) || /^6e[^/]*$/i.test(name)) throw error;
    const pages = pagesIn(book).map((page) => basename(page, '.html'));
    const hint = didYouMean(name, [...pages, ...MOVED_PAGES.keys(), ...Object.keys(clauses)]);
    throw new UsageError(`expected a clause, a milestone, a finding or a page of the book, got "${name}"${hint}`);
  }
}

function addressOf(place: string, book: string): string {
  const [page = '', anchor] = place.split('#');
  if (!existsSync(join(book, page))) throw new InputError(`expected the page ${page} in the book, and it is not there: in a clone, "npm run book" builds the book again`);
  return pathToFileURL(join(book, page)).href + (anchor === undefined ? '' : `#${anchor}`);
}

/** The command that opens a URL on this system, or null if there is no display. */
function opener({ DISPLAY, WAYLAND_DISPLAY }: NodeJS.ProcessEnv): string | null {
  if (process.platform === 'darwin') return 'open';
  if (process.platform === 'win32') return 'explorer';
  return DISPLAY || WAYLAND_DISPLAY ? 'xdg-open' : null;
}

/** Starts the browser, detached from this process. Resolves to whether it started. */
const opens = (command: string, address: string): Promise<boolean> => new Promise((resolve) => {
  const browser = spawn(command, [address], { detached: true, stdio: 'ignore' });
  browser.once('error', () => resolve(false)).once('spawn', () => resolve(true));
  browser.unref();
});

export function register(program: Command): void {
  program.command('book').argument('[name]', 'a milestone such as 6E-2, a clause, a finding, a guide such as backup, "guides", or a part of the name of any page').description('open the book in a browser: the spec beside the reference implementation, the models, and the guides')
    .action(async (name?: string) => {
      const book = join(packageRoot(), 'dist', 'book');
      if (!existsSync(join(book, 'index.html'))) build(book);
      const addresses = placesOf(name, book).map((place) => addressOf(place, book));
      if (addresses.length > 1) return printLines([`${addresses.length} pages match "${name}":`, ...addresses]);
      const [address = ''] = addresses;
      const command = opener(process.env);
      const opened = command !== null && await opens(command, address);
      printLines([address, ...opened ? [] : ['No browser was found here. Open this address in one.']]);
    });
}
