/**
 * Writes `docs/book.png`, the README's picture of a clause beside its code and its TLA+ action. Build the book first.
 * The variable CHROMIUM names the browser, if that is not /usr/bin/chromium.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { pageOfClause } from '../../docs/book/pages/places.js';
import { packageRoot } from '../../spec/common/package-root.js';

const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const book = pathToFileURL(join(packageRoot(), 'dist/book/'));

// Grey antialiasing makes the file smaller, and leaves no coloured edges when the picture is scaled.
const browser = await chromium.launch({ executablePath, args: ['--disable-lcd-text'] });
try {
  const page = await browser.newPage({ viewport: { width: 1440, height: 590 }, reducedMotion: 'reduce' });
  await page.goto(new URL(pageOfClause('repair/append-rule'), book).href);
  await page.locator('.docked .lit', { hasText: 'Propose(n, form)' }).waitFor();
  await page.screenshot({ path: join(packageRoot(), 'docs/book.png') });
} finally {
  await browser.close();
}
