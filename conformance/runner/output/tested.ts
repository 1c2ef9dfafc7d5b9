/**
 * The part of report.html that says what was tested: the chapters of the spec, their clauses, and the checks of each with their results.
 * A check of a scenario leads to its step in the player. Pure.
 */
import { chapters, clauses } from '../../../spec/clauses.js';
import type { Clause } from '../../../spec/registry.js';
import { sentence, text } from '../../shared/html.js';
import type { Report } from '../../driver/report-schema.js';
import { shelfOf, type CheckVerdict, type Tally, type TalliedCheck } from '../report/tally.js';
import { count, visible } from '../../../spec/common/text.js';

/** A scenario as the page needs it, and what its checks demand. */
export interface ShownScenario {
  readonly title: string;
  readonly checks: ReadonlyMap<string, { readonly says: string; readonly step: number }>;
  /** The player plays no race, and a cell only from its recording. */
  readonly isPlayable: boolean;
}

/** The scenarios of a run, by id. */
export type Scenarios = ReadonlyMap<string, ShownScenario>;

/** The address of a scenario in the player. */
export const playLink = (scenario: string, step = 1): string => `#play=${scenario}&amp;step=${step}`;

/** Renders the section. @param plays whether the page includes the player */
export function testedPart(tallied: Tally, report: Report, scenarios: Scenarios, plays: boolean): string[] {
  const checks = tallied.checks.filter(({ check }) => check.run !== 'deselected');
  const leftOut = tallied.checks.filter(({ check }) => check.run === 'deselected');
  const played = new Set(tallied.scenarios.map(({ scenario }) => scenario));
  for (const { check } of checks) played.add(check.scenario ?? '');
  const selected = new Map([...scenarios].filter(([id]) => leftOut.length === 0 || played.has(id)));
  const others = new Map([...scenarios].filter(([id]) => !selected.has(id)));
  const by = new Map<string, TalliedCheck[]>();
  for (const each of checks) by.set(each.check.clause, [...by.get(each.check.clause) ?? [], each]);
  const link = (words: string, scenario: string, step?: number): string =>
    plays && scenarios.get(scenario)?.isPlayable === true
      ? `<a href="${playLink(text(scenario), step)}">${words}</a>` : words;
  return [
    '<section class="tested">', '<h2>What was tested</h2>', totals(report, tallied), ...untested(checks),
    plays ? `<p>Open a page of the spec to see its clauses and their checks. Each link plays a scenario at the step of the check${scenarios.has(FIRST) ? `: begin with ${link('the six steps of the cutover', FIRST)}` : ''}.</p>`
      : '<p>This page can also play the scenarios: run <code>npm run book</code> once, then test again.</p>',
    ...chapters.flatMap(({ id, about, pages }) => {
      const folds = pages.flatMap(({ page, title, about: says }) => {
        const own = Object.values(clauses)
          .filter((clause) => clause.page === page && (leftOut.length === 0 || by.has(clause.id)));
        if (own.length === 0) return [];
        const of = own.flatMap((clause) => by.get(clause.id) ?? []);
        return [`<details><summary><b>${sentence(title)}</b> ${sum(of)}<br><span>${sentence(says)}</span></summary>`, ...own.map((clause) => clauseHtml(clause, by.get(clause.id) ?? [], scenarios, link)), '</details>'];
      });
      const heading = `<h3>${text(id)} <span>${text(about)}</span></h3>`;
      return folds.length === 0 ? [] : [heading, '<div class="pages">', ...folds, '</div>'];
    }),
    ...selected.size === 0 ? []
      : ['<h3>Scenarios</h3>', '<div class="pages">', ...folders(checks, selected, link), '</div>'],
    ...leftOut.length === 0 ? []
      : leftOutHtml(leftOut.length, Object.keys(clauses).filter((id) => !by.has(id)), others, link),
    '</section>',
  ];
}

/** One folded line for all that the selection has left out. Its scenarios can still be played on the reference. */
function leftOutHtml(checks: number, untestedClauses: readonly string[], scenarios: Scenarios, link: Link): string[] {
  const ids = untestedClauses.map((id) => `<code>${text(id)}</code>`);
  return [
    `<details class="left-out"><summary>The selection left out ${count(checks, 'check')}</summary>`,
    '<div class="pages">', ...folders([], scenarios, link), '</div>',
    ...ids.length === 0 ? [] : [`<p class="facts">Clauses without a selected check: ${ids.join(', ')}</p>`],
    '</details>',
  ];
}

// ── Results of checks ───────────────────────────────────────────────────────────────────────────────────────────

/** The label of a check's result. A check that is not required is never shown as failed. */
type Outcome = 'passed' | 'failed' | 'not declared' | 'not run' | 'not required';
const outcomeOf = ({ check, verdict }: TalliedCheck): Outcome => {
  const of: Readonly<Record<CheckVerdict, Outcome>> = { 'passed': 'passed', 'failed': 'failed', 'unsupported': 'failed', 'deselected': 'not run', 'not-declared': 'not declared', 'not-run': 'not run' };
  return check.required || ['not-declared', 'deselected', 'not-run'].includes(verdict) ? of[verdict] : 'not required';
};
const OUTCOMES: readonly Outcome[] = ['failed', 'passed', 'not declared', 'not run', 'not required'];

/** Counts the results of some checks, as in `3 failed, 12 passed`. */
function sum(checks: readonly TalliedCheck[]): string {
  const counts = OUTCOMES.map((outcome) => ({ outcome, n: checks.filter((each) => outcomeOf(each) === outcome).length })).filter(({ n }) => n > 0);
  return counts.length === 0 ? '<i>no check can show it</i>' : counts.map(({ outcome, n }) => `<i class="${outcome.replace(' ', '-')}">${n} ${outcome}</i>`).join(' ');
}

/** The scenario that the page suggests playing first. */
const FIRST = 'barrier/six-steps';

const totals = ({ clauses: { exercised, required }, vectors, scenarios, crashes }: Report, { run }: Tally): string => `<p>${[
  `${exercised} of ${count(required, 'clause')}`, `${count(vectors.cases, 'vector')}`, count(scenarios.run, 'scenario'),
  ...scenarios.run === 0 ? [] : [crashes.run === 0 ? noCrashes(run) : count(crashes.run, 'crash', 'crashes')],
].join(' · ')}</p>`;

/** `--last-failed` refuses another value of `--crash`. */
const noCrashes = ({ repeats }: Tally['run']): string =>
  repeats === undefined ? 'no crashes (<code>--crash all</code> adds them to crashable scenarios)' : 'no crashes';

function untested(checks: readonly TalliedCheck[]): string[] {
  const counts = new Map<string, number>();
  for (const { check } of checks.filter(({ verdict }) => verdict === 'not-declared')) {
    for (const what of check.lacks ?? [`format ${shelfOf(check)}`]) counts.set(what, (counts.get(what) ?? 0) + 1);
  }
  const lacking = [...counts].map(([what, n]) => `<li><b>${text(what)}</b>: ${count(n, 'check')}</li>`);
  return lacking.length === 0 ? []
    : ['<p>The adapter does not declare these, so their checks were not run:</p>', `<ul class="pages">${lacking.join('')}</ul>`];
}

// ── Clauses and scenarios ───────────────────────────────────────────────────────────────────────────────────────

type Link = (words: string, scenario: string, step?: number) => string;

/** Renders a title or sentence: as Markdown for a bundled scenario, and as plain text for a user's. */
const wordsIn = (scenario: string, words: string): string => scenario.startsWith('extra/') ? text(visible(words)) : sentence(words);

const clauseHtml = ({ id, text: says }: Clause, checks: readonly TalliedCheck[], scenarios: Scenarios, link: Link): string =>
  `<article><p>${sentence(says)}</p>${checks.length === 0 ? `<p class="facts"><code>${text(id)}</code> has no check</p>`
    : `<details><summary><code>${text(id)}</code> ${sum(checks)}</summary><ul>${checks.map((each) => checkHtml(each, scenarios, link)).join('')}</ul></details>`}</article>`;

function checkHtml(each: TalliedCheck, scenarios: Scenarios, link: Link): string {
  const { check, cases } = each;
  const outcome = outcomeOf(each);
  const known = scenarios.get(check.scenario ?? '')?.checks.get(check.id);
  const judged = cases.length === 0 ? '' : `: ${count(cases.length, check.kind === undefined ? 'vector' : 'case')}`;
  const what = check.scenario !== undefined && known !== undefined ? link(wordsIn(check.scenario, known.says), check.scenario, known.step)
    : `<code>${text(check.id)}</code>${judged}`;
  const reason = each.why ?? check.lacks?.join(', ');
  const why = reason === undefined ? '' : `: ${text(reason)}`;
  const byKit = check.kit === true && outcome === 'passed' ? ' <i>answered by the kit</i>' : '';
  return `<li>${what}${byKit}${outcome === 'passed' ? '' : ` <i class="${outcome.replace(' ', '-')}">${outcome}${why}</i>`}</li>`;
}

const folderOf = (scenario: string): string => scenario.slice(0, scenario.lastIndexOf('/'));

/** Every scenario by its title, in folders. */
function folders(checks: readonly TalliedCheck[], scenarios: Scenarios, link: Link): string[] {
  const by = new Map<string, string[]>();
  for (const [id] of scenarios) {
    const folder = folderOf(id);
    by.set(folder, [...by.get(folder) ?? [], id]);
  }
  const checksIn = new Map([...by.keys()].map((folder): [string, TalliedCheck[]] => [folder, []]));
  for (const each of checks) {
    const { scenario = '' } = each.check;
    if (scenarios.has(scenario)) checksIn.get(folderOf(scenario))?.push(each);
  }
  const results = (folder: string): string => checks.length === 0 ? '' : sum(checksIn.get(folder) ?? []);
  return [...by].map(([folder, ids]) => `<details><summary><b>${text(folder)}</b> ${results(folder)}</summary><ul>${
    ids.map((id) => `<li>${link(wordsIn(id, scenarios.get(id)?.title ?? id), id)}</li>`).join('')}</ul></details>`);
}
