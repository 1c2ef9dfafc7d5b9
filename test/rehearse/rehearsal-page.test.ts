/** report.html of a rehearsal in a browser: at the width of a phone and of a desk, light and dark, and with text that would like to be markup. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { rehearsalPage } from '../../conformance/rehearse/report/page.js';
import type { Rehearsal } from '../../conformance/rehearse/report/schema.js';
import type { Timeline } from '../../conformance/rehearse/report/timeline.js';
import { barriers, open, overhang, withBrowser } from '../support/browser.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const EVIL = '<img src=x onerror="document.title=1"></style><script>document.title=2</script>';
const call = (value: string, start: number, does: 'write' | 'read' = 'write'): Timeline['clients']['calls'][number] => ({ key: 'k1', does, value, start, end: start + 40 });

const timeline: Timeline = {
  clients: { calls: Array.from({ length: 300 }, (_, at) => call(`v${at}`, at * 40, at % 3 === 0 ? 'read' : 'write')), failed: [{ does: 'write', start: 5_000, end: 9_000 }] },
  faults: [{ what: `kill ${EVIL}`, from: 5_000, until: 8_000 }], requests: [{ what: EVIL, from: 2_000, until: 2_400 }], leaders: [{ at: 100, what: 'n1' }, { at: 6_000, what: EVIL }],
  rounds: [{ what: EVIL, from: 2_000, until: 2_300 }], gap: { what: '', from: 5_000, until: 6_100, ms: 1_100 }, firstError: { at: 11_900, what: EVIL, calls: [call('a'.repeat(500), 1), call(EVIL, 2, 'read')] }, until: 12_000,
};
const round = { fault: 'leader-killed-during', seed: 1, steps: [], longest_gap_ms: 1_100, quotes: [EVIL], advice: EVIL, slowness: { proxies_late_ms: 12, nodes_waited_ms: 3_400 }, again: `cutcheck rehearse '${EVIL}'`, events: [{ at: 2_000, what: EVIL }, { at: 2_001, what: 'x'.repeat(400) }] };
const report: Rehearsal = {
  schema: 1, version: '1', started: '2026-01-01T00:00:00Z', duration_ms: 1, name: EVIL, seed: 1, verdict: 'nonconformant', problem: EVIL, not_tested: [EVIL],
  rounds: [
    { ...round, finding: 'spec/findings/h2-new-leader.md', refusals: [{ what: EVIL, times: 4_818 }], without_cutover: { runs: 3, failed: 1 }, verdict: 'nonconformant', checks: [{ check: 'history', verdict: 'failed', what: EVIL }, { check: 'nodes-run', verdict: 'undecided', what: 'late' }] },
    { ...round, fault: 'none', verdict: 'conformant', checks: [{ check: 'history', verdict: 'passed', what: 'fine' }] },
  ],
};

withBrowser('the page of a rehearsal fits, everybody can use it, and text stays text', async (t, browser) => {
  const file = join(home, 'report.html');
  writeFileSync(file, rehearsalPage(report, [timeline, { ...timeline, firstError: null, leaders: [], gap: null }]));
  for (const { width, dark } of [{ width: 360, dark: false }, { width: 1000, dark: true }, { width: 1400, dark: false }]) {
    const { page, errors } = await open(browser, file, { width, dark });
    t.true(await overhang(page) <= 0, `${width}`);
    t.deepEqual([errors, await page.locator('img, script').count()], [[], 0]);
    t.regex(await page.title(), /^<img/);
    // The check itself needs a script, which the page forbids: it gets a copy without its policy.
    await page.setContent((await page.content()).replace(/<meta http-equiv[^>]*>/, ''));
    t.deepEqual(await barriers(page), [], `${width} ${dark ? 'dark' : 'light'}`);
    await page.close();
  }
  const { page } = await open(browser, file, { width: 360 });
  // With the keyboard alone: to the second rehearsal, and what happened in it.
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  t.regex(page.url(), /#r2$/);
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  t.true(await page.locator('#r2 .events').isVisible());
});
