/** report.html and junit.xml of the profile `safety`. The page is one file, and plays each counterexample. */
import { createHash } from 'node:crypto';
import { count } from '../../../spec/common/text.js';
import { pageHead, text } from '../../shared/html.js';
import { newJunit } from '../../shared/junit-builder.js';
import type { Frame, NodeView } from '../cases/frames.js';
import { EXCUSE_NAMES, EXCUSES } from '../oracle/excuses.js';
import { nameOf } from '../oracle/properties.js';
import { optInWords } from './gaps.js';
import { countRows, failureLines, noteText, propertyRow, shortMessage, stackLines, WITHOUT_CRASH } from './report.js';
import type { SafetyFailure, SafetyReport } from './report.js';

/** Without the script, a counterexample shows its last step. */
const SCRIPT = `for (const player of document.querySelectorAll('.player')) {
  const [steps, frames] = ['ol button', '.frame'].map((what) => [...player.querySelectorAll(what)]);
  let at = steps.length - 1;
  const show = (to) => {
    at = Math.max(0, Math.min(to, steps.length - 1));
    frames.forEach((frame, nth) => { frame.hidden = nth !== at; });
    steps.forEach((step, nth) => step.setAttribute('aria-current', String(nth === at)));
  };
  steps.forEach((step, nth) => step.addEventListener('click', () => show(nth)));
  for (const button of player.querySelectorAll('[data-by]')) {
    button.addEventListener('click', () => show(at + Number(button.dataset.by)));
  }
  show(at);
}`;

const STYLE = `main { max-width: 70rem } table { border-collapse: collapse } th { text-align: left }
th, td { padding: .3rem 1rem .3rem 0; vertical-align: top; border-bottom: 1px solid var(--line); overflow-wrap: normal }
details th, details td { overflow-wrap: anywhere; font-size: .9rem }
.held { color: var(--good) } .violated { color: var(--bad); font-weight: 600 }
.player { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 24rem), 1fr)); gap: 1rem 2rem }
.player ol { margin: 0; padding-left: 1.8rem }
button { font: inherit; color: inherit; background: none; cursor: pointer }
ol button { border: 0; text-align: left; vertical-align: top; padding: 0 .4rem .4rem }
[aria-current=true] { font-weight: 700 }
[data-by] { min-height: 2.5rem; padding: 0 1rem; border: 1px solid var(--line); border-radius: 8px }
.frame h3 { font-size: 1rem; margin: .7rem 0 .2rem } .log { display: flex; flex-wrap: wrap; gap: .3rem }
.log span { padding: .1rem .4rem; font-size: .8rem; border: 2px dashed var(--soft); border-radius: 6px }
.log .committed { border-style: solid } .log .applied { border: 2px solid var(--ink); background: var(--line) }
.log b { display: block; font-weight: 600 } .log i { display: block }
.log .violating { border: 2px solid var(--bad); outline: 2px solid var(--bad); color: var(--bad) }
pre { white-space: pre-wrap; overflow-wrap: anywhere; font-size: .8rem } summary { cursor: pointer; padding: .5rem 0 }
li, h1 { overflow-wrap: anywhere } section > h3 { font-size: 1rem; margin-bottom: .2rem }
@media (max-width: 40rem) {
  table, tbody, tr, th, td { display: block } th, td { padding: 0; border: 0; overflow-wrap: anywhere }
  tr { padding: .5rem 0; border-bottom: 1px solid var(--line) } ul { padding-left: 1.2rem }
}`;

/** A long log is shown from this many entries before its end. */
const SHOWN_ENTRIES = 16;

function nodeHtml({ id, role, commit, applied, compacted, log }: NodeView, violating: SafetyFailure['entry']): string {
  const marked = violating?.node === id ? violating.index : Infinity;
  const from = Math.min(Math.max(compacted, log.length - SHOWN_ENTRIES), marked - 1);
  const entries = log.slice(from, from + SHOWN_ENTRIES).map(({ term, bytes, reads, origin }, at) => {
    const index = from + at + 1;
    const state = index <= applied ? 'applied' : index <= commit ? 'committed' : 'uncommitted';
    const content = bytes === 0 ? 'no-op' : reads.length > 0 ? `${reads.join(', ')} in plaintext` : `${bytes} bytes`;
    const [mark, words] = index === marked ? [' violating', ' · violation'] : ['', ''];
    return `<span class="${state}${mark}" title="${state}"><b>${index} · term ${term}${words}</b>`
      + `${origin === undefined ? '' : `<i>from ${text(origin)}</i>`}${text(content)}</span>`;
  });
  const before = from === 0 ? ''
    : `<span class="applied"><b>1 to ${from}</b>${from > compacted ? '…' : 'snapshot'}</span>`;
  return `<h3>${id} <span class="facts">${text(role)} · commit ${commit} · applied ${applied}</span></h3>`
    + `<div class="log">${before}${entries.join('')}</div>`;
}

const stackHtml = (stack: string | undefined): string =>
  stack === undefined ? '' : `<pre>${stackLines(stack).map((line) => text(line.slice(4))).join('\n')}</pre>`;

const failureHtml = (failure: SafetyFailure, frames: readonly Frame[]): string => [
  `<section><h2>Violated: ${nameOf(failure.property)}</h2>`,
  `<dl><dt>${text(failure.case)}</dt><dd><b>Expected</b> ${text(failure.expected)}</dd>`,
  `<dd class="got"><b>Got</b> ${text(failure.got)}</dd></dl>`,
  `${stackHtml(failure.stack)}<div class="player"><ol>`,
  ...frames.map(({ sentence }) => `<li><button>${text(sentence)}</button></li>`),
  '</ol><div><button data-by="-1">Back</button> <button data-by="1">Next</button>',
  ...frames.map(({ nodes }, at) => {
    const isLast = at === frames.length - 1;
    const logs = nodes.map((node) => nodeHtml(node, isLast ? failure.entry : undefined));
    return `<div class="frame"${isLast ? '' : ' hidden'}>${logs.join('')}</div>`;
  }),
  '<p class="facts">Dashed entries are uncommitted, and filled ones are applied.</p></div></div>',
  failure.crashed === undefined ? ''
    : `<p class="facts">Crashed directories: <code>${text(failure.crashed)}</code></p>`,
  failure.again === undefined ? '' : `<p class="facts">Again: <code>${text(failure.again)}</code></p>`,
  '</section>',
  ...failure.without_crash === undefined ? []
    : [list(WITHOUT_CRASH, [...failure.without_crash.steps, failure.without_crash.got])],
].join('\n');

const list = (title: string, lines: readonly string[]): string => lines.length === 0 ? ''
  : `<section><h2>${title}</h2><ul>${lines.map((line) => `<li>${text(line)}</li>`).join('')}</ul></section>`;

const row = ([name, value]: [string, string]): string =>
  `<tr><th scope="row">${text(name)}</th><td>${text(value)}</td></tr>`;
const table = (rows: readonly [string, string][]): string => `<table>${rows.map(row).join('')}</table>`;

/** What a reader needs to repeat the run, or to trust it. */
function runHtml(report: SafetyReport): string {
  const { started, suite, implementation, counts, crash_states: crashes, cases, summary } = report;
  const store = [implementation?.name, implementation?.version, implementation?.language].filter((word) => word);
  const rows = cases.map(({ id, title, verdict, needs, untested, missing }): [string, string] => {
    const remark = needs !== undefined ? `, needs ${needs}` : untested !== undefined ? `, not tested: ${untested}`
      : missing !== undefined ? `, but it never happened that ${missing}` : '';
    return [id, `${title}: ${verdict}${remark}`];
  });
  return `<section><h2>This run</h2>${table([
    ['date', `${started.slice(0, 16).replace('T', ' ')} UTC`], ['cutcheck', suite.version], ['store', store.join(', ')],
    ...counts === undefined ? [] : countRows(counts, crashes),
  ])}<details><summary>${casesSummary(summary)}</summary>${table(rows)}</details></section>`;
}

function casesSummary({ passed, failed, unsupported, deselected }: SafetyReport['summary']): string {
  const others = [
    ...unsupported > 0 ? [`${unsupported} could not be tested on this store`] : [],
    ...deselected > 0 ? [`${deselected} left out`] : [],
  ];
  return [`${count(passed, 'case')} passed, ${failed} failed`, ...others].join('; ');
}

function gapsHtml({ not_tested_by_cause: gaps }: SafetyReport): string {
  if (gaps === undefined) return '';
  const part = (title: string, items: readonly string[]): string =>
    items.length === 0 ? '' : `<h3>${title}</h3><ul>${items.map((item) => `<li>${item}</li>`).join('')}</ul>`;
  const optIns = gaps.adapter.map((one) => `${text(one.what)}: <code>${text(optInWords(one))}</code>`);
  return `<section><h2>Not tested</h2>${part('Until you switch it on', optIns)}`
    + `${part('In this run', gaps.run.map(text))}${part('Ever, by this profile', gaps.profile.map(text))}</section>`;
}

function excusesHtml({ excused = [] }: SafetyReport): string {
  const parts = EXCUSE_NAMES.flatMap((name) => {
    const rows = excused.filter(({ excuse }) => excuse === name).map((one): [string, string] => [one.case, one.got]);
    const summary = `${name} (${rows.length}): ${text(EXCUSES[name])}`;
    return rows.length === 0 ? [] : `<details><summary>${summary}</summary>${table(rows)}</details>`;
  });
  return parts.length === 0 ? '' : `<section><h2>Excused</h2>${parts.join('')}</section>`;
}

/** The notes of cases have the command that replays them. */
function notesOf({ notes, case_notes: caseNotes = [] }: SafetyReport): string[] {
  const commands = new Map(caseNotes.map((note) => [noteText(note), note.again]));
  return notes.map((note) => commands.get(note) === undefined ? note : `${note} Again: ${commands.get(note)}`);
}

/** @param frames for each failure, those of its counterexample if it has one */
export function safetyPage(report: SafetyReport, frames: readonly (readonly Frame[] | undefined)[]): string {
  const { verdict, headline, problem, failures, properties } = report;
  const rows = properties.map((one) => {
    const [name, result, meaning] = propertyRow(one);
    return `<tr><th scope="row">${name}</th><td class="${one.verdict}">${result}</td><td>${meaning}</td></tr>`;
  });
  return [
    ...pageHead(verdict, STYLE, `'sha256-${createHash('sha256').update(SCRIPT).digest('base64')}'`),
    `<body><main><h1 class="${verdict}">${text(headline)}</h1>`,
    problem === null ? '' : `<p class="problem">${text(problem)}</p>${stackHtml(report.stack)}`,
    ...failures.flatMap((one, at) => frames[at] === undefined ? [] : failureHtml(one, frames[at])),
    ...(report.bad_replies ?? []).map((one) => list('A bad reply after a crash', [...one.steps, one.problem])),
    `<section><h2>Properties</h2><table>${rows.join('')}</table></section>`,
    list('More failures', failures.flatMap((one, at) => frames[at] ? [] : `${one.case}: ${shortMessage(one)}`)),
    list('Notes', notesOf(report)),
    list('Fails with --strict', report.strict_failures ?? []),
    gapsHtml(report),
    excusesHtml(report),
    runHtml(report),
    `</main><script>${SCRIPT}</script></body></html>`, '',
  ].join('\n');
}

export function safetyJunit(report: SafetyReport): string {
  const { cases, failures, problem, case_notes: notes = [] } = report;
  const root = newJunit();
  const suite = root.testSuite().name('safety');
  if (problem !== null) suite.testCase().className('adapter').name('can be driven').failure(problem, 'not-driven');
  if (report.crash_states?.checked === 0) {
    const why = report.not_tested.find((gap) => gap.startsWith('crash states')) ?? 'crash states: none was checked';
    suite.testCase().className('safety').name('crash states are checked').failure(why, 'nothing-ran');
  }
  for (const why of report.strict_failures ?? []) suite.testCase().className('strict').name(why).failure(why, 'strict');
  for (const { id, verdict, ms, reached } of cases) {
    const testCase = suite.testCase().className('safety').name(id).time(ms / 1000);
    const failure = failures.find((one) => one.case === id && one.known !== true);
    const ownNotes = notes.filter((note) => note.case === id).map(noteText);
    if (ownNotes.length > 0) testCase.standardOutput(ownNotes.join('\n'));
    if (failure !== undefined) {
      testCase.failure(failure.got, failure.property).stacktrace(failureLines(failure).join('\n'));
    } else if (verdict !== 'passed' || reached === false) testCase.skipped();
  }
  return root.build();
}
