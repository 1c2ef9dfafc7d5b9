/** Parts of report.html: a section for each cause, and the verdict by milestone. All text is escaped. Pure. */
import { count } from '../../../spec/common/text.js';
import { sentence, text } from '../../shared/html.js';
import { caseText, shownIn, type Labelled } from './case-text.js';
import type { Cause } from '../report/causes.js';
import type { FailedCase } from '../report/failed-cases.js';
import { gapsOf } from '../report/gaps.js';
import { HARM_WORDS } from '../report/harms.js';
import { remarksOn } from '../report/milestones.js';
import { causeReport } from '../report/report-json.js';
import type { MilestoneRow } from '../../driver/report-schema.js';
import { symptomOf } from '../report/symptoms.js';
import type { Tally } from '../report/tally.js';

/** Later causes are collapsed. */
const OPEN_CAUSES = 3;
const SHOWN_VECTORS = 5;

export function milestoneHtml(rows: readonly MilestoneRow[], tallied: Tally): string[] {
  if (rows.length === 0) return [];
  const heads = ['Milestone', 'Passed', 'Failed', 'Not run'].map((head) => `<th scope="col">${head}</th>`);
  const body = rows.flatMap((row) => {
    const failed = row.failed > 0 && row.required ? `<b>${row.failed}</b>` : row.failed;
    const remarks = remarksOn(row, tallied).join('; ');
    return [
      `<tbody><tr><th scope="row">${row.name}</th><td>${row.passed}</td><td>${failed}</td><td>${row.not_run}</td></tr>`,
      remarks === '' ? '</tbody>' : `<tr><td colspan="4" class="facts">${text(remarks)}</td></tr></tbody>`,
    ];
  });
  return ['<table class="milestones">', `<thead><tr>${heads.join('')}</tr></thead>`, ...body, '</table>'];
}

export function gapsHtml(tallied: Tally): string[] {
  const items = gapsOf(tallied).map(({ what, remedy }) => `<li><b>${text(what)}</b>: ${text(remedy)}</li>`);
  return items.length === 0 ? [] : ['<h2>Not tested</h2>', `<ul>${items.join('')}</ul>`];
}

export function causeSections(causes: readonly Cause[], tallied: Tally): string[] {
  return causes.flatMap((cause, at) => {
    const { clause, name = clause, guard, checks, finding } = causeReport(cause, tallied);
    const { rule, ruleLabel } = caseText(cause, tallied);
    const others = cause.cases.filter((one) => one !== cause.shown)
      .map((shown) => caseArticle(shownIn(cause, shown), tallied, rule));
    const more = `<summary>${count(others.length, 'more case')} with this cause</summary>`;
    return [
      `<section class="cause" aria-label="Cause ${at + 1} of ${causes.length}">`,
      `<details${at < OPEN_CAUSES ? ' open' : ''}>`,
      `<summary><h2>${at + 1}. <code>${text(name)}</code></h2> ${count(checks.length, 'check')}`,
      cause.harm === undefined ? '' : `· <b class="harm">${HARM_WORDS[cause.harm]}</b>`,
      finding === undefined ? '' : `<span class="finding">${text(finding)}</span>`,
      '</summary>',
      ...rule === undefined ? [] : [`<blockquote><b>${ruleLabel}:</b> ${sentence(rule)}</blockquote>`],
      ...guard === undefined ? [] : [
        `<p>The guard <code>${text(guard.clause)}</code> is missing, or runs too late.</p>`,
        `<blockquote>${sentence(guard.rule)}</blockquote>`,
      ],
      caseArticle(cause, tallied, rule),
      ...others.length === 0 ? [] : ['<details>', more, ...others, '</details>'],
      '</details></section>',
    ];
  });
}

/** The player puts itself after the header of an article that has `data-case`, at the step in `data-step`. */
function caseArticle(cause: Cause, tallied: Tally, ruleAbove: string | undefined): string {
  const { shown: { id, exception }, symptom: { step } = {} } = cause;
  const { rule, title, story, place, difference, remarks, again, replay } = caseText(cause, tallied);
  const { expected = '', got = '', message, group } = Object.fromEntries(difference);
  const check = rule === undefined || rule === ruleAbove ? 'The first step that went wrong' : rule;
  const trace = difference.flatMap(([label, line]) => label === 'at' ? `at ${line}` : label === 'stderr' ? line : []);
  const isVector = cause.shown.checks.every(({ check }) => check.kind === undefined);
  const player = isVector ? '' : ` data-case="${text(id)}"`;
  const failures = failuresOf(cause.shown, tallied, isVector);
  return [
    `<article${player}${step === undefined ? '' : ` data-step="${step.number}"`}>`,
    `<header><h3>${text(title === undefined ? id : `Scenario: ${title}`)}</h3>`,
    isVector ? '' : `<p class="facts">It ${text(place)}</p>`,
    '</header><div>',
    isVector && exception === undefined ? '' : differenceHtml(check, expected, got),
    message === undefined ? '' : `<p>The store says: <samp>${text(message)}</samp></p>`,
    group === undefined ? '' : `<p>Its Raft group: ${text(group)}.</p>`,
    trace.length === 0 ? '' : `<pre>${trace.map((line) => text(line)).join('\n')}</pre>`,
    ...remarks.map(([label, remark]) => `<p>${text(label.endsWith('repair') ? `${label}: ${remark}` : remark)}</p>`),
    story.length === 0 ? '' : `<ol>${story.map(storyItem).join('')}</ol>`,
    ...isVector ? failures : [
      `<details><summary>${count(failures.length, 'failed check')} in this case</summary>`, ...failures, '</details>',
    ],
    `<p class="facts">Again: <code>${text(again)}</code></p>`,
    replay === undefined ? '' : `<p class="facts">Replay: <code>${text(replay)}</code></p>`,
    '</div></article>',
  ].join('');
}

const storyItem = ([steps, words]: Labelled): string => `<li data-steps="${steps}">${text(words)}</li>`;

/** Each failure of the case, with the remark that a list of known failures has for its check. */
function failuresOf({ id, checks }: FailedCase, { run }: Tally, isVector: boolean): string[] {
  const failures = checks.flatMap(({ check, cases }) => cases.flatMap((one) => {
    if (one.failure === undefined || (!isVector && one.id !== id)) return [];
    const { expected, got } = symptomOf(check, one.failure);
    const remark = run.baseline?.known.find((known) => known.check === check.id)?.remark;
    return differenceHtml(isVector ? one.id : `${check.id} (${check.clause})`, expected, got, remark);
  }));
  if (!isVector || failures.length <= SHOWN_VECTORS) return failures;
  return [...failures.slice(0, SHOWN_VECTORS), `<p>and ${failures.length - SHOWN_VECTORS} more in report.json</p>`];
}

const differenceHtml = (what: string, expected: string, got: string, remark = ''): string => [
  `<dl><dt>${text(what)}</dt>`,
  `<dd><b>Expected</b> ${text(expected)}</dd>`,
  `<dd class="got"><b>Got</b> ${text(got)}</dd>`,
  remark === '' ? '' : `<dd><b>Remark</b> ${text(remark)}</dd>`,
  '</dl>',
].join('');

export const CAUSES_STYLE = `
.milestones { border-collapse: collapse; width: min(100%, 40rem); margin: 1rem 0 2rem }
.milestones tbody { border-top: 1px solid var(--line) }
.milestones :is(th, td) { padding: .25rem .6rem .25rem 0; text-align: right; font-variant-numeric: tabular-nums }
.milestones :is(th:first-child, .facts) { text-align: left } .milestones .facts { padding-top: 0 }
.milestones b { color: var(--bad) }
.cause summary { cursor: pointer } .cause h2 { display: inline; margin-right: .6rem; overflow-wrap: anywhere }
.cause .harm { color: var(--bad); display: inline-block }
.cause .finding { display: block; margin-left: 1.1rem; color: var(--soft) }
.cause h3 { margin: 0; font-size: 1.1rem } .cause li { padding: .1rem 0; overflow-wrap: anywhere }
.cause > details > article { margin: 1rem 0 } .cause pre { white-space: pre-wrap }
.cause header p { margin: .2rem 0 0 } .cause cut-run { margin-top: .6rem } cut-run + div li { cursor: pointer }
.cause ol { padding: 0 } .cause ol li { display: grid; grid-template-columns: 3.4em minmax(0, 1fr); gap: .5em }
.cause ol li::before { content: attr(data-steps) "."; text-align: right; color: var(--soft) }
.cause li[aria-current=step] { background: light-dark(#fdf0d2, #443818) }
@media (min-width: 75rem) {
  .cause article:has(> cut-run) { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); gap: 0 2rem }
  .cause header { grid-column: 1 / -1 }
}
.cause blockquote { margin: .8rem 0; padding-left: .8rem; border-left: 3px solid var(--line); color: var(--soft) }`;
