/**
 * report.html: one file that opens from a disk. It says what failed and what was tested, and has a player that shows
 * scenarios step by step: a failed one as it was recorded in the run, a written one as the reference plays it. The text
 * is static HTML. The player makes up most of the file, so it stays compressed until it is needed.
 *
 * Everything that an adapter says is escaped, so a browser shows it as text. If some of it became markup all the same, the page would still run
 * no script but the player.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { packageRoot } from '../../../spec/common/package-root.js';
import { knownBy } from '../report/baseline.js';
import { causesOf, newCauses } from '../report/causes.js';
import { errorLines, excusedSentence, invariantLines } from './excuse-text.js';
import { findingList, flawSentence } from './flaw-text.js';
import { CAUSES_STYLE, causeSections, gapsHtml, milestoneHtml } from './page-causes.js';
import { pageHead, text } from '../../shared/html.js';
import type { Recording } from '../scenarios/recording.js';
import type { Report } from '../../driver/report-schema.js';
import { notRepeatedLines } from '../report/rerun.js';
import { nextStep, scopeOf } from './summary.js';
import type { Tally } from '../report/tally.js';
import { testedPart, type Scenarios } from './tested.js';
import { count, jsonText, printable } from '../../../spec/common/text.js';

/** Unpacks the player and runs it, once: at a failed scenario, or when a link asks for one. */
const LOADER = `(() => {
  const asked = () => document.querySelector('[data-case]') !== null || location.hash.startsWith('#play=');
  const load = async () => {
    if (!asked()) return;
    removeEventListener('hashchange', load);
    const bytes = Uint8Array.from(atob(document.getElementById('cutcheck-packed').textContent), (one) => one.charCodeAt(0));
    const script = document.createElement('script');
    script.textContent = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).text();
    document.body.append(script);
  };
  addEventListener('hashchange', load);
  void load();
})();`;

interface Player { readonly packed: string; readonly policy: string }

/** The player; null in a checkout that has not built it. */
function player(): Player | null {
  const file = join(packageRoot(), 'dist/book/player.js.gz');
  if (!existsSync(file)) return null;
  const packed = readFileSync(file);
  const policy = [LOADER, gunzipSync(packed)].map((script) => `'sha256-${createHash('sha256').update(script).digest('base64')}'`).join(' ');
  return { packed: packed.toString('base64'), policy };
}

/** The version and level of the store, and the seed and time of the run. */
function runFacts({ implementation: by, seed, started }: Report): string {
  const store = by === null ? [] : [printable(`${by.name} ${by.version ?? ''}`.trim(), 100), `level ${by.level}`];
  return [...store, `seed ${seed}`, started].join(' · ');
}

/** Renders the page. @param own the scenarios that are not bundled with the player, by id */
export function reportPage(tallied: Tally, report: Report, recordings: ReadonlyMap<string, Recording>, scenarios: Scenarios, own: Readonly<Record<string, object>> = {}): string {
  const isKnown = knownBy(tallied);
  const failing = tallied.checks.filter(({ check, verdict }) => check.required && (verdict === 'failed' || verdict === 'unsupported'));
  const news = causeSections(newCauses(tallied), tallied);
  const known = causeSections(causesOf(failing.filter(isKnown), tallied), tallied);
  const { excused = [] } = report;
  const excuses = [excusedSentence(excused), ...invariantLines(excused), ...errorLines(excused, tallied)];
  const remarks = [excuses.join(' ').trim(), findingList(tallied)];
  const flaws = flawSentence(tallied);
  const plays = tallied.checks.some(({ check }) => check.scenario !== undefined) ? player() : null;
  const data = jsonText({ profile: report.profile, recordings: Object.fromEntries(recordings), scenarios: own }).replaceAll('<', '\\u003c');
  const { implementation: by, summary } = report;
  return [
    ...pageHead(report.verdict, `${STYLE}\n${CAUSES_STYLE}`, plays?.policy), '<body>', '<main>',
    `<h1 class="${report.verdict}">${text(by === null ? 'The adapter' : printable(by.name, 100))} is ${text(report.verdict)}</h1>`,
    `<p class="facts">${summary.passed} of ${count(summary.total - summary.deselected, 'required check')} passed ${text(scopeOf(tallied, report))}</p>`,
    ...report.problem === null ? [] : [`<p class="problem">${text(report.problem)}</p>`],
    ...report.milestone_untested === true ? [`<p class="problem">${text(nextStep(tallied, report, 0))}</p>`] : [],
    ...notRepeatedLines(report.not_repeated ?? []).map((line) => `<p class="problem">${text(line)}</p>`),
    ...news,
    ...flaws === '' ? [] : [`<p class="problem">${text(flaws)}</p>`],
    ...tallied.run.selection.run.length > 0 ? [] : milestoneHtml(report.milestones ?? [], tallied),
    ...gapsHtml(tallied),
    ...remarks.filter((remark) => remark !== '').map((remark) => `<p>${text(remark)}</p>`),
    ...report.notes.map((note) => `<p class="facts">Note: ${text(note)}</p>`),
    `<p class="facts">${text(runFacts(report))}</p>`,
    ...known.length === 0 ? [] : [`<details class="known"><summary>Known failures, listed in ${text(report.baseline?.file ?? '')}</summary>`, ...known, '</details>'],
    ...tallied.plan === null ? [] : testedPart(tallied, report, scenarios, plays !== null), '</main>',
    ...plays === null ? [] : [
      '<dialog aria-labelledby="played"><form method="dialog"><h2 id="played"></h2><button>Close</button></form><p class="facts"></p></dialog>',
      `<script type="application/json" id="cutcheck-report">${data}</script>`, `<script type="text/plain" id="cutcheck-packed">${plays.packed}</script>`, `<script>${LOADER}</script>`,
    ],
    '</body>', '</html>', '',
  ].join('\n');
}

const STYLE = `article { margin-bottom: 1.5rem } details > article { margin: 1.5rem 0 2.5rem } cut-run { margin-top: 1.2rem } a { color: var(--link) }
:root { --link: light-dark(#1558a0, #93bff0) } .tested h2 { margin: 0 0 .6rem } .tested h3 { margin: 1.8rem 0 .4rem; font-size: 1.1rem } .tested span { color: var(--soft); font-weight: 400 } .tested i { font-style: normal; font-weight: 400; font-size: .9rem; color: var(--soft); white-space: nowrap }
.tested i.passed { color: var(--good) } .tested i.failed { color: var(--bad); font-weight: 600 } .pages { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 24rem), 1fr)); gap: .2rem 1.5rem; align-items: start } .pages > [open] { grid-column: 1 / -1 } .tested summary { padding: .3rem 0; line-height: 1.35 } .tested summary i { margin-left: .4rem } .tested summary span { font-size: .9rem } .tested details > article { margin: .6rem 0 1rem 1.1rem } .tested article p { margin: 0 } .tested article details { font-size: .95rem } .tested ul { margin: .2rem 0 .6rem; padding-left: 1.3rem } .tested li { padding: .15rem 0 }
.left-out { margin-top: 1.8rem }
dialog { width: min(70rem, 100vw - 1rem); max-width: none; height: calc(100vh - 2rem); max-height: none; padding: 1rem clamp(.8rem, 2vw, 1.6rem); color: var(--ink); background: var(--paper); border: 1px solid var(--line); border-radius: 10px } dialog form { display: flex; gap: 1rem; justify-content: space-between; align-items: start }
button { font: inherit; color: inherit; min-height: 2.5rem; padding: 0 1rem; cursor: pointer; background: var(--paper); border: 1px solid var(--line); border-radius: 8px }`;
