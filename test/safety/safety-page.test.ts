/** The report of the profile `safety` in a browser. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite } from '../../conformance/index.js';
import { open, overhang, withBrowser } from '../support/browser.js';
import { byTag } from '../support/safety-designs.js';

const out = mkdtempSync(join(tmpdir(), 'cutcheck-safety-'));
test.after.always(() => rmSync(out, { recursive: true, force: true }));

withBrowser('the report plays a counterexample step by step, on a phone and on a desktop', async (t, browser) => {
  const adapter = { ...byTag('new-leader-does-not-wait'), name: '<img src=x>' };
  const { failures: [failure] } = await runSuite({ adapter, out, run: ['safety/leader/unapplied'] });
  for (const width of [360, 1440]) {
    const { page, errors } = await open(browser, join(out, 'report.html'), { width });
    const shown = () => page.locator('.frame:visible').innerText();
    t.deepEqual(await page.locator('ol button').allInnerTexts(), failure?.steps);
    t.regex(await shown(), /k01 in plaintext/);
    await page.getByRole('button', { name: 'Back' }).click();
    t.notRegex(await shown(), /k01/);
    t.deepEqual([errors, await page.locator('img').count(), await overhang(page) <= 0], [[], 0, true]);
    // On a phone the cells of a row stand below each other, each as wide as the page.
    const cell = await page.locator('td.violated').boundingBox();
    t.is(cell!.width > width / 2, width === 360);
    await page.close();
  }
});
