/** report.html: one file, in which everything that an adapter says is text. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { clauses } from '../../spec/clauses.js';
import { reportOfEvil } from '../support/evil-report.js';

const out = mkdtempSync(join(tmpdir(), 'cutcheck-page-'));
test.after.always(() => rmSync(out, { recursive: true, force: true }));

test.serial('what an adapter says stays text, and its failed scenario is in the page', async (t) => {
  const html = readFileSync(await reportOfEvil(out, true), 'utf8');
  t.is(html.match(/<img|<\/script>/g)?.length, 3, 'the ends of the data, of the player and of what unpacks it, and no image');
  t.true(html.includes('&lt;img src=x onerror='));
  const data = JSON.parse(/<script type="application\/json" id="cutcheck-report">(.*)<\/script>/.exec(html)?.[1] ?? 'null') as { recordings: Record<string, { moments: object[] }> };
  t.true((data.recordings['barrier/six-steps']?.moments.length ?? 0) > 5);
  t.true(JSON.stringify(data).includes('onerror'), 'the reason is in the recording as it came');
});

test.serial('a run without a failure says what it has tested', async (t) => {
  const html = readFileSync(await reportOfEvil(out, false), 'utf8');
  t.true(html.includes('is conformant</h1>'));
  t.deepEqual(Object.keys(clauses).filter((id) => !html.includes(`<code>${id}</code>`)), [], 'every clause stands in the page');
  t.regex(html, /<b>the quiescence barrier<\/b> <i class="passed">\d+ passed<\/i>/);
  t.regex(html, /<a href="#play=barrier\/six-steps&amp;step=\d+">/);
  const script = /<script type="text\/plain" id="cutcheck-packed">([^<]*)<\/script>/.exec(html)?.[1] ?? '';
  t.true(html.length - script.length < 400_000, `${html.length - script.length} characters beside the player`);
});
