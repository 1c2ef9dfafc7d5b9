/**
 * For tests that open pages: Chromium, and what every page has to keep.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { chromium, type Browser, type Page } from 'playwright-core';
import { testNeeding } from './with-program.js';

const PLACES = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome', '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome'];
const place = PLACES.find((one) => existsSync(one)) ?? '';
const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** One for all tests of a file: to start it takes longer than to open a page, and each page is alone in it. */
let started: Promise<Browser> | undefined;
test.after.always(async () => (await started)?.close());

/** A test that opens pages. */
export function withBrowser(title: string, work: (t: ExecutionContext, browser: Browser) => Promise<void>): void {
  testNeeding(`Chromium in one of ${PLACES.join(', ')}`, place !== '')(title, async (t) => {
    started ??= chromium.launch({ executablePath: place, args: ['--no-sandbox'] });
    await work(t, await started);
  });
}

/** A window of some width, in light or dark. */
export interface View { readonly width: number; readonly dark?: boolean }

/** The same page in another window. */
export async function turn(page: Page, { width, dark = false }: View): Promise<void> {
  await page.emulateMedia({ colorScheme: dark ? 'dark' : 'light' });
  await page.setViewportSize({ width, height: 900 });
}

/** A page in a window. What goes wrong in it is in `errors`. */
export async function open(browser: Browser, file: string, view: View): Promise<{ readonly page: Page; readonly errors: readonly string[] }> {
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  await turn(page, view);
  // A busy machine is slow, and that is no fault of the page.
  page.setDefaultTimeout(180_000);
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (message) => { if (message.type() === 'error') errors.push(message.text()); });
  const [path = '', anchor] = file.split('#');
  await page.goto(pathToFileURL(path).href + (anchor === undefined ? '' : `#${anchor}`));
  return { page, errors };
}

/**
 * What an automatic check of accessibility finds, one line each. None of its rules needs the style sheets, which a page from a file may not ask for.
 *
 * @param except selectors of parts that have a test of their own
 */
export async function barriers(page: Page, except: readonly string[] = []): Promise<readonly string[]> {
  await page.evaluate(axe);
  return page.evaluate(async (exclude) => {
    const { violations } = await (globalThis as unknown as { axe: { run(context: object, options: object): Promise<{ violations: { id: string; help: string; nodes: { target: unknown[]; html: string }[] }[] }> } }).axe.run({ include: [['html']], exclude }, { preload: false });
    return violations.map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.slice(0, 3).map(({ target, html }) => `${String(target)} ${html.slice(0, 120)}`).join(' | ')}`);
  }, except.map((selector) => [selector]));
}

/** How much wider than the window the page is. */
export const overhang = (page: Page): Promise<number> => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
