/** The page of the player in a browser: with the mouse, with the keyboard, on a phone, in light and dark. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { barriers, open, overhang, turn, withBrowser } from '../support/browser.js';
import { EVIL, reportOfEvil, reportOfLongLog } from '../support/evil-report.js';

const file = join(packageRoot(), 'dist/book/play.html');
const out = mkdtempSync(join(tmpdir(), 'cutcheck-page-'));
test.after.always(() => rmSync(out, { recursive: true, force: true }));

const played = (page: Page): Promise<void> => page.locator('cut-run .stage .cell').first().waitFor({ state: 'attached' });
/** How many of the six steps of the cutover are done. */
const done = (page: Page): Promise<number> => page.locator('cut-run .run > .barrier .done').count();

withBrowser('the six steps of the cutover can be gone through by mouse and by keyboard', async (t, browser) => {
  const { page, errors } = await open(browser, file, { width: 1000 });
  await played(page);
  const seen = async (step: () => Promise<void>): Promise<number[]> => {
    const counts = [await done(page)];
    for (let at = 0; at < 40 && counts.at(-1) !== 6; at += 1) {
      await step();
      counts.push(await done(page));
    }
    return [...new Set(counts)];
  };
  t.deepEqual(await seen(() => page.getByRole('button', { name: 'Next' }).click()), [0, 1, 2, 3, 4, 5, 6]);
  await page.goto(`${page.url().split('#')[0] ?? ''}#scenario=barrier/six-steps&as=repaired&step=1`);
  await page.getByRole('slider', { name: 'Step' }).press('Home');
  t.deepEqual(await seen(() => page.getByRole('slider', { name: 'Step' }).press('ArrowRight')), [0, 1, 2, 3, 4, 5, 6]);
  t.deepEqual(errors, []);
});

withBrowser('the time bar marks the current step, and its legend explains the red marks', async (t, browser) => {
  const { page, errors } = await open(browser, `${file}#scenario=holes/h2&as=proposal&step=1`, { width: 1000 });
  await played(page);
  const current = (): Promise<number[]> => page.locator('cut-run .marks i')
    .evaluateAll((marks) => marks.flatMap((mark, at) => mark.classList.contains('current') ? [at] : []));
  t.deepEqual(await current(), [0]);
  await page.getByRole('button', { name: 'Next' }).click();
  t.deepEqual(await current(), [1]);
  t.true(await page.locator('cut-run .key').getByText('a check fails').isVisible());
  t.deepEqual(errors, []);
});

withBrowser('a link opens a run at its step, and the address follows', async (t, browser) => {
  const { page, errors } = await open(browser, `${file}#scenario=holes/h2&as=proposal&step=16`, { width: 1000 });
  await played(page);
  t.regex(await page.locator('cut-run .says').innerText(), /^n2 appends/);
  t.true(await page.locator('cut-run .verdicts .broken').count() > 0);
  await page.locator('cut-run .instead b').waitFor();
  await page.getByRole('button', { name: 'One step back' }).click();
  t.regex(page.url(), /scenario=holes\/h2&as=proposal&step=15$/);
  await page.getByRole('slider', { name: 'Step' }).press('End');
  await page.getByRole('button', { name: 'Go to the first step where the repaired design differs' }).click();
  t.regex(await page.locator('cut-run .told').innerText(), /lease renewal, and accepts it[^]*lease renewal, and refuses it/);
  t.deepEqual(errors, []);
});

withBrowser('a reader halts the cluster with a run of his own, and a link keeps it', async (t, browser) => {
  const { page, errors } = await open(browser, `${file}#own=&as=proposal`, { width: 1000 });
  const act = async (who: string, name: string): Promise<void> => {
    const before = page.url();
    await page.getByRole('group', { name: who, exact: true }).getByRole('button', { name, exact: true }).click();
    await page.waitForFunction((url) => location.href.split('&step')[0] !== url.split('&step')[0], before);
    await page.waitForFunction(() => !document.querySelector('cut-run')?.hasAttribute('aria-busy'));
  };
  await act('n1 leads', 'Begin the cutover');
  await act('n1 leads', 'Next step of the cutover');
  await act('n1 leads', 'Next step of the cutover');
  await act('n2', 'Send it the log of n1');
  await act('n2', 'Elect it');
  await act('n2 leads', 'Renew the lease');
  await act('n1', 'Send it the log of n2');
  await act('n2 leads', 'Commit and apply up to 5');
  t.is(await page.locator('cut-run .run > .stage .lane.halted').count(), 2);
  const again = await open(browser, `${file}#${page.url().split('#')[1] ?? ''}`, { width: 1000 });
  await played(again.page);
  t.is(await again.page.locator('cut-run .run > .stage .lane.halted').count(), 2);
  t.deepEqual([...errors, ...again.errors], []);
});

withBrowser('on a phone and a wide window, light and dark: nothing is wider than the window, and nothing is in the way of a reader', async (t, browser) => {
  for (const run of ['scenario=holes/h3&as=proposal&step=39', 'own=w1.c1.s1&as=repaired&step=99']) {
    const { page, errors } = await open(browser, `${file}#${run}`, { width: 360 });
    await played(page);
    for (const view of [{ width: 360 }, { width: 360, dark: true }, { width: 1400, dark: true }, { width: 1400 }]) {
      await turn(page, view);
      t.deepEqual([await overhang(page) <= 0, await barriers(page)], [true, []], JSON.stringify(view));
    }
    t.deepEqual(errors, []);
    await page.close();
  }
});

withBrowser('the page of a report plays what was recorded, and runs nothing that an adapter said', async (t, browser) => {
  const { page, errors } = await open(browser, await reportOfEvil(out, true), { width: 360 });
  await played(page);
  t.regex(await page.locator('cut-run .says').first().innerText(), /halts at entry 3/);
  t.true((await page.locator('cut-run .run').first().innerText()).includes(EVIL), 'the reason, as it came');
  t.is(await page.title(), 'nonconformant · cutcheck');
  t.is(await page.locator('img').count(), 0);
  t.true(await overhang(page) <= 0);
  t.deepEqual(await barriers(page), []);
  t.deepEqual(errors, []);
});

withBrowser('as in the legend, only applied entries are filled', async (t, browser) => {
  const { page } = await open(browser, `${file}#scenario=holes/h2&as=proposal&step=16`, { width: 1000 });
  await played(page);
  const fills = await page.locator('cut-run .stage .cell').evaluateAll((cells) => cells.map((cell) =>
    `${cell.classList.contains('applied')} ${getComputedStyle(cell).backgroundColor !== 'rgba(0, 0, 0, 0)'}`));
  t.deepEqual([...new Set(fills)], ['true true', 'false false']);
});

withBrowser('the page of a passed run shows its clauses, and plays a scenario when it is asked to', async (t, browser) => {
  const { page, errors } = await open(browser, await reportOfEvil(out, false), { width: 360 });
  const isUnpacked = (): Promise<boolean> => page.evaluate(() => customElements.get('cut-run') !== undefined);
  await page.getByText('the quiescence barrier').click();
  await page.getByText('6E-2/barrier-1-block').click();
  for (const view of [{ width: 360 }, { width: 360, dark: true }, { width: 1400, dark: true }, { width: 1400 }]) {
    await turn(page, view);
    t.deepEqual([await overhang(page) <= 0, await barriers(page)], [true, []], JSON.stringify(view));
  }
  t.false(await isUnpacked(), 'nobody has asked for the player');
  const link = page.locator('[open] [open] a').first();
  await link.focus();
  const place = await page.evaluate(() => scrollY);
  await page.keyboard.press('Enter');
  await played(page);
  t.true(await isUnpacked());
  t.regex(page.url(), /#play=barrier\/[a-z-]+&step=\d+$/);
  t.true(await page.locator('cut-run .verdicts .held').count() > 0, 'it is at the step of the check');
  for (const view of [{ width: 360, dark: true }, { width: 1400 }]) {
    await turn(page, view);
    t.deepEqual([await overhang(page) <= 0, await barriers(page)], [true, []], `the player, ${JSON.stringify(view)}`);
  }
  await page.keyboard.press('Escape');
  t.false(await page.locator('dialog').isVisible());
  t.true(Math.abs(await page.evaluate(() => scrollY) - place) < 900, 'the reader is where he was');
  // The same link opens it again. The page learns of a new fragment by an event, so the test waits.
  await page.keyboard.press('Enter');
  await page.locator('dialog').waitFor({ state: 'visible' });
  const fragment = await page.locator('dialog form button').first().evaluate((button: HTMLElement) => {
    button.click();
    return location.hash;
  });
  t.is(fragment, '', 'closing clears the fragment at once');
  await link.press('Enter');
  await page.locator('dialog').waitFor({ state: 'visible' });
  await page.goBack();
  await page.locator('dialog').waitFor({ state: 'hidden' });
  t.deepEqual([await page.locator('img').count(), await page.title(), errors], [0, 'conformant · cutcheck', []]);
});

/** The parts of the first player that overlap another or leave their place, and the indexes that do not fit their box. */
const overlaps = (page: Page): Promise<string[]> => page.locator('cut-run .run').first().evaluate((run) => {
  const boxes = [...run.querySelectorAll('.cell, .index, .band, .name, .verdicts, .legend, .bar > *')]
    .map((part) => ({ part, box: part.getBoundingClientRect() })).filter(({ box }) => box.width > 0 && box.height > 0);
  const name = (part: Element): string => `${part.className} "${part.textContent?.slice(0, 20)}"`;
  const { right } = run.getBoundingClientRect();
  return boxes.flatMap(({ part, box }, at) => [
    ...box.right > right + 1 ? [`${name(part)} is outside`] : [],
    ...part.matches('.index') && (part.scrollWidth > part.clientWidth + 1) ? [`${name(part)} does not fit`] : [],
    ...boxes.slice(at + 1).filter(({ box: other }) => Math.min(box.right, other.right) - Math.max(box.left, other.left) > 1
      && Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top) > 1).map((other) => `${name(part)} on ${name(other.part)}`),
  ]).slice(0, 5);
});

withBrowser('the report of a long log folds it, and nothing overlaps at desktop and phone width', async (t, browser) => {
  const { page, errors } = await open(browser, await reportOfLongLog(join(out, 'long')), { width: 1440 });
  await played(page);
  for (const width of [1440, 1100, 700, 390]) {
    await turn(page, { width });
    t.deepEqual(await overlaps(page), [], `${width}`);
    t.true(await overhang(page) <= 0, `${width}`);
    t.true(((await page.locator('cut-run').first().boundingBox())?.height ?? Infinity) < 2_500, `${width}`);
  }
  const shown = await page.locator('cut-run .run > .stage .index').allTextContents();
  t.deepEqual(['2', '3', '…', '302'].filter((index) => !shown.includes(index)), [], 'the cutover, the first lost entry, the end');
  t.deepEqual(errors, []);
});
