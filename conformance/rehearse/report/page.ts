/**
 * Renders report.html of a rehearsal: a single file without scripts, with a timeline for each run.
 *
 * All output of a store is escaped, so a browser shows it as text.
 */
import type { ClientCall } from '../../shared/faults/history.js';
import { pageHead, text } from '../../shared/html.js';
import { count, printable } from '../../../spec/common/text.js';
import { FAULTS } from '../faults/faults.js';
import type { Rehearsal } from './schema.js';
import { slownessText, titleOf } from './round-lines.js';
import type { Span, Timeline } from './timeline.js';

type Round = Rehearsal['rounds'][number];

const WORDS: Readonly<Record<Rehearsal['verdict'], string>> = {
  'conformant': 'survives its cutover', 'nonconformant': 'does not survive its cutover', 'undecided': 'could not be judged', 'not-driven': 'could not be run', 'nothing-ran': 'was not tested',
};

/** The cutover is not blamed for a failure that did not repeat, or that also happens without it. */
function headlineOf({ verdict, rounds }: Rehearsal): string {
  if (verdict !== 'nonconformant') return WORDS[verdict];
  const suspects = rounds.filter((round) => round.verdict === 'nonconformant' && round.repeats !== false);
  if (suspects.length === 0) return 'failed, but the failure did not repeat';
  const failsAnyway = suspects.every((round) => (round.without_cutover?.failed ?? 0) > 0);
  return failsAnyway ? 'fails even without its cutover' : WORDS[verdict];
}

export function rehearsalPage(report: Rehearsal, timelines: readonly Timeline[]): string {
  const { name, verdict, rounds, problem, not_tested: notTested, started } = report;
  const passed = rounds.filter((round) => round.verdict === 'conformant').length;
  const worst = rounds.find((round) => round.verdict === 'nonconformant')
    ?? rounds.find((round) => round.verdict === 'undecided');
  return [
    ...pageHead(`${name}: ${verdict}`, STYLE), '<body>', '<main>',
    `<h1 class="${verdict}">${shown(name, 100)} ${headlineOf(report)}</h1>`,
    ...problem === null ? [] : [`<p class="problem">The cluster could not be run: ${shown(problem)}</p>`, ...lastLinesOf(report)],
    ...worst === undefined ? [] : [`<p>In the rehearsal <b>${text(titleOf(worst.fault))}</b>:</p>`, ...failureOf(worst)],
    `<p>${passed} of ${count(rounds.length, 'rehearsal')} passed.</p>`,
    ...rounds.length < 2 ? [] : [`<nav aria-label="Rehearsals"><ol>${rounds.map(({ fault, verdict: each }, at) => `<li><a href="#r${at + 1}">${text(titleOf(fault))}</a>: ${sign(each)}</li>`).join('')}</ol></nav>`],
    ...notTested.length === 0 ? [] : [
      `<details${worst === undefined ? ' open' : ''}><summary>Not tested: ${notTested.length}</summary>${list(notTested)}</details>`,
    ],
    ...rounds.map((round, at) => sectionOf(round, timelines[at], at + 1, round === worst)),
    `<p class="facts">cutcheck ${text(report.version)} · ${text(started)}</p>`,
    '</main>', '</body>', '</html>', '',
  ].join('\n');
}

const shown = (of: string, limit = 1_500): string => text(printable(of, limit));
const sign = (verdict: string): string => `<b class="${text(verdict)}">${{ 'conformant': 'passed', 'nonconformant': 'failed', 'nothing-ran': 'not tested' }[verdict] ?? text(verdict)}</b>`;
const seconds = (ms: number, digits = 1): string => `${(ms / 1000).toFixed(digits)} s`;
const list = (lines: readonly string[]): string => `<ul>${lines.map((line) => `<li>${shown(line)}</li>`).join('')}</ul>`;

const checkOf = ({ check, verdict, what }: Round['checks'][number]): string =>
  `<dl class="${verdict}"><dt>${text(check)} <code>${verdict}</code></dt><dd>${shown(what)}</dd></dl>`;

const lastLinesOf = ({ last_lines: all = [] }: Pick<Round, 'last_lines'>): readonly string[] => all.flatMap(({ of, lines }) =>
  lines.length === 0 ? [] : [`<p>The last lines of ${shown(of)}:</p>`, `<pre>${lines.map((line) => shown(line)).join('\n')}</pre>`]);

/** The checks that decide the verdict. If one has failed, the undecided ones are only consequences, and stay folded. */
function decisive({ checks }: Round): Round['checks'] {
  const failed = checks.filter(({ verdict }) => verdict === 'failed');
  return failed.length > 0 ? failed : checks.filter(({ verdict, check }) => verdict === 'undecided' || check === 'fault');
}

/** Renders the first decisive check, the advice, and the output of the processes. */
const failureOf = (round: Round): readonly string[] => [
  ...decisive(round).slice(0, 1).map(checkOf),
  ...round.advice === undefined ? [] : [`<p class="problem">${shown(round.advice)}</p>`],
  ...lastLinesOf(round),
  ...round.quotes === undefined ? [] : ['<p>Output that the nodes do not print in normal operation:</p>', list(round.quotes)],
];

/** Renders further evidence on a run that has not passed. */
const causes = ({ verdict, finding, refusals = [], configurations, without_cutover: without }: Round): readonly string[] => verdict === 'conformant' ? [] : [
  ...configurations === undefined ? [] : [`<p>In the end, ${text(configurations)}.</p>`],
  ...without === undefined ? [] : [`<p>Without the cutover ${without.failed} of ${without.runs} runs failed.</p>`],
  ...finding === undefined ? [] : [`<p>This fault tests for a known flaw: <code>${text(finding)}</code></p>`],
  ...refusals.length === 0 ? [] : ['<p>The most frequent errors of calls:</p>', list(refusals.map(({ what, times }) => `${count(times, 'time')}: ${what}`))],
];

/** @param opensPage its failure is already shown at the top of the page */
function sectionOf(round: Round, timeline: Timeline | undefined, nth: number, opensPage: boolean): string {
  const { fault, seed, verdict, checks, events, again } = round;
  return [
    `<section id="r${nth}"><h2>${text(titleOf(fault))}: ${sign(verdict)}</h2>`,
    `<p>${text(Object.hasOwn(FAULTS, fault) ? FAULTS[fault as keyof typeof FAULTS].why : '')}</p>`,
    ...opensPage ? [] : failureOf(round),
    ...decisive(round).slice(1).map(checkOf),
    ...causes(round),
    ...timeline === undefined ? [] : [drawn(timeline)],
    `<details${verdict === 'nonconformant' ? ' open' : ''}><summary>What happened</summary><ol class="events">${events.map(({ at, what }) => `<li><b>${seconds(at)}</b> <span>${shown(what)}</span></li>`).join('')}</ol></details>`,
    `<details><summary>${count(checks.length, 'check')}</summary><ul>${checks.map(({ check, verdict: each, what }) => `<li><b>${text(check)}</b>, ${each}: ${shown(what)}</li>`).join('')}</ul></details>`,
    ...round.slowness === undefined ? [] : [`<p class="facts">${text(slownessText(round.slowness))}</p>`],
    `<p class="facts">Seed ${seed}. Again: <code>${text(again)}</code></p></section>`,
  ].join('\n');
}

// ── The timeline ────────────────────────────────────────────────────────────────────────────────────────────────

const [SHOWN_CALLS, SHOWN_VALUE] = [12, 10];
const callLine = ({ does, value, start, end }: ClientCall): string =>
  `<li><b>${seconds(start, 3)} to ${end === null ? '?' : seconds(end, 3)}</b> <span>${does} <code>${value === null ? 'nothing' : shown(value.length > SHOWN_VALUE ? `${value.slice(0, SHOWN_VALUE)}…` : value)}</code></span></li>`;

function drawn({ clients: { calls, failed }, faults, requests, rounds = [], leaders, gap, firstError, until }: Timeline): string {
  const place = (ms: number): string => `${(100 * Math.min(Math.max(ms / until, 0), 1)).toFixed(2)}%`;
  // The position of a vertical line through all rows, or off screen if there is no such time.
  const line = (ms?: number): string => ms === undefined ? '-9px' : place(ms);
  const row = (name: string, track: string): string => `<div class="row"><span>${name}</span><div class="track">${track}</div></div>`;
  const bar = (kind: string, { what, from, until: to }: Span): string => `<i class="${kind}" style="left:${place(from)};width:${place(to - from)}">${text(what)}</i>`;
  const shownName = (what: string): string => printable(what, 40);
  const callsRow = (does: ClientCall['does'], name: string): string => {
    const done = calls.filter((call) => call.does === does && call.end !== null).map(({ end }) => `M${Math.round(end ?? 0)} 0v1`);
    const lost = failed.filter((call) => call.does === does);
    return row(`${done.length} ${name}${lost.length === 0 ? '' : `, <b class="lost">${lost.length} unanswered</b>`}`,
      `<svg viewBox="0 0 ${Math.ceil(until)} 1" preserveAspectRatio="none" aria-hidden="true"><path d="${done.join('')}"/></svg>${lost.map(({ start, end }) => bar('lost', { what: '', from: start, until: end })).join('')}`);
  };
  const step = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600].find((one) => until / 1000 / one <= 6) ?? 1_800;
  const marks = Array.from({ length: Math.floor(until / 1000 / step) + 1 }, (_, at) => `<i class="time${at * step * 1000 > 0.9 * until ? ' last' : ''}" style="left:${place(at * step * 1000)}">${at * step} s</i>`);
  return [
    ...firstError === null ? [] : [
      `<p class="problem">First error, after ${seconds(firstError.at)}: ${shown(firstError.what)}</p>`,
      ...firstError.calls === undefined ? [] : [`<ul class="calls">${[...firstError.calls].sort((left, right) => left.start - right.start).slice(0, SHOWN_CALLS).map(callLine).join('')}</ul>`],
    ],
    `<div class="run" style="--cut:${line(requests.at(-1)?.until)};--error:${line(firstError?.at)}">`,
    callsRow('write', 'writes'), callsRow('read', 'reads'),
    ...gap === null ? [] : [row(`No write for ${seconds(gap.ms)}`, bar('gap', { ...gap, what: '' }))],
    row('Cutover requested', requests.map((one) => bar('cutover', { ...one, what: '' })).join('')),
    ...rounds.length === 0 ? [] : [row('Nodes restarted', rounds.map((one) => bar('round', { ...one, what: shownName(one.what) })).join(''))],
    ...faults.map((one) => row(shown(one.what), bar('fault', { ...one, what: '' }))),
    ...leaders.length === 0 ? [] : [row('Leader', leaders.map(({ at, what }, nth) => {
      const end = leaders[nth + 1]?.at ?? until;
      // Omit the name if the bar is too short for it.
      return bar('leads', { what: end - at < 0.06 * until ? '' : what, from: at, until: end });
    }).join(''))],
    ...firstError === null ? [] : [row('First error', bar('error', { what: '', from: firstError.at, until: firstError.at }))],
    row('', marks.join('')), '</div>',
  ].join('\n');
}

const STYLE = `:root { --cutover: light-dark(#b87900, #dfa02b); --fault: light-dark(#7a5ea8, #b79be0); --link: light-dark(#1558a0, #93bff0) } a { color: var(--link) } :focus-visible { outline: 3px solid var(--link); outline-offset: 2px }
b.conformant { color: var(--good) } b.nonconformant, .lost { color: var(--bad) } dl.undecided { border-color: var(--line) } nav ol { columns: 16rem; padding-left: 1.5rem } ul, ol { margin: .3rem 0 } details { margin: .5rem 0 }
pre { margin: .3rem 0; padding-left: .9rem; border-left: 4px solid var(--line); white-space: pre-wrap; font-size: .9rem }
.run { margin: 1.2rem 0 } .row { display: grid; grid-template-columns: 15rem 1fr; gap: 0 1rem; align-items: center; font-size: .9rem } .track { position: relative; height: 1.7rem; border-bottom: 1px solid var(--line); background: linear-gradient(var(--cutover) 0 0) var(--cut) 0 / 1px 100% no-repeat, linear-gradient(var(--bad) 0 0) var(--error) 0 / 1px 100% no-repeat } .track svg { width: 100%; height: 1.1rem; margin-top: .3rem; display: block }
path { stroke: var(--good); stroke-width: 1px; vector-effect: non-scaling-stroke } .track i { position: absolute; top: .3rem; height: 1.1rem; min-width: 3px; font-style: normal; overflow: hidden; white-space: nowrap; line-height: 1.1rem }
i.lost { background: var(--bad); opacity: .45 } i.gap { border: 2px solid var(--soft) } i.cutover { background: var(--cutover) } i.fault { background: var(--fault) } i.round { border: 2px solid var(--cutover); padding-left: .25rem } i.error { background: var(--bad) } i.leads { border-left: 2px solid var(--ink); padding-left: .25rem } i.time { color: var(--soft) } i.last { transform: translateX(-100%) } .row:last-child .track { border: 0; background: none }
.events, .calls { list-style: none; padding: 0 } .events li, .calls li { display: grid; grid-template-columns: 4.2rem 1fr } .calls li { grid-template-columns: 11rem 1fr } .events b, .calls b { color: var(--soft); white-space: nowrap; font-weight: 400; font-variant-numeric: tabular-nums }
@media (max-width: 45rem) { .row { grid-template-columns: 1fr } .row:last-child { margin-top: -.2rem } }`;
