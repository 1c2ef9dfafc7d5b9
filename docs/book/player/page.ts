/// <reference lib="dom" />
/**
 * The page of the player: what is played, and the element that plays it. All of it stands in the address:
 * `play.html#scenario=holes/h2&as=proposal&without=RULE&step=15`, or `#own=w1.c1&as=proposal` for a run of one's own.
 */
import { rules, type RuleId, type RuleRow } from '../../../spec/rules.js';
import { hasRace } from '../../../conformance/suite/scenarios/made-names.js';
import { content } from './content.js';
import type { CutRun } from './element.js';
import type { Frame } from './frames.js';
import { text } from '../../../conformance/shared/html.js';
import { actsAt, ownRun, type OwnRun } from './own.js';

const FIRST = { scenario: 'barrier/six-steps', as: 'repaired' };
const NAMES = ['scenario', 'own', 'as', 'without', 'step'] as const;
/** Of the list, for a run of one's own. */
const OWN = 'own';

const FOLDERS: Readonly<Record<string, string>> = { 'barrier': 'The six steps of the cutover', 'holes': 'Findings: what is wrong with the design document', 'from-models': 'Shortest failure when one rule is removed' };
const DESIGNS: Readonly<Record<string, string>> = { repaired: 'with all rules', proposal: 'as published', upstream: 'as our imitation of elastickv' };

const option = (value: string, words: string): string => `<option value="${text(value)}">${text(words)}</option>`;

function scenarioOptions(): string {
  const folders = new Map<string, typeof content.scenarios[number][]>();
  for (const scenario of content.scenarios.filter((one) => !hasRace(one))) {
    const folder = scenario.id.slice(0, scenario.id.indexOf('/'));
    folders.set(folder, [...folders.get(folder) ?? [], scenario]);
  }
  const order = [...new Set([...Object.keys(FOLDERS), ...folders.keys()])];
  return order.map((folder) => `<optgroup label="${text(FOLDERS[folder] ?? folder)}">${(folders.get(folder) ?? [])
    .map(({ id, title, hole }) => option(id, folder === 'holes' ? `${hole.join(', ')}: ${title}` : title)).join('')}</optgroup>`).join('');
}

/** The scenario that shows a dropped rule; null where only a crash run does. */
function shows(rule: RuleId): string | null {
  const { check }: RuleRow = rules[rule];
  if (check.crash !== undefined) return null;
  const own = check.id.slice(0, check.id.lastIndexOf('/'));
  return [own, `from-models/${rule}`].find((id) => content.scenarios.some((scenario) => scenario.id === id)) ?? null;
}

const ruleOptions = (): string => (Object.entries(rules) as [RuleId, RuleRow][])
  .map(([id, { base }]) => `<option value="${base} ${id}"${shows(id) === null ? ' disabled' : ''}>without ${id}${shows(id) === null ? ' (only a crash run shows it)' : ''}</option>`).join('');

/** What can be done, by node. */
const actsHtml = (own: string, frame: Frame): string => [
  ...actsAt(frame).map(({ who, acts }) => `<div role="group" aria-label="${text(who)}"><b>${text(who)}</b>${acts.map(({ word, says }) => `<button data-word="${text(word)}">${text(says)}</button>`).join('')}</div>`),
  `<div role="group" aria-label="This run"><b>This run</b><button data-does="undo"${own === '' ? ' disabled' : ''}>Undo</button><button data-does="export"${own === '' || frame.lanes.every(({ is }) => is === 'off') ? ' disabled' : ''}>Save as a scenario</button>`,
  '<span>The address of this page is a link to it.</span></div>',
].join('');

/** Gives the browser a file that `cutcheck run --scenarios` plays. */
function save({ file }: OwnRun): void {
  const link = document.createElement('a');
  link.href = `data:application/json,${encodeURIComponent(`${JSON.stringify(file, null, 2)}\n`)}`;
  link.download = 'own-run.json';
  link.click();
}

export function startPage(place: HTMLElement): void {
  place.innerHTML = `<form class="choose"><label>Scenario<select name="scenario">${option(OWN, 'A run of your own: write, cut over, elect, stop')}${scenarioOptions()}</select></label>
    <label>Design<select name="design">${Object.entries(DESIGNS).map(([id, words]) => option(id, words)).join('')}<optgroup label="Without one rule">${ruleOptions()}</optgroup></select></label></form>
    <h1></h1><cut-run><div class="acts" hidden></div></cut-run>`;
  const run = place.querySelector('cut-run') as CutRun;
  const acts = place.querySelector('.acts') as HTMLElement;
  const [scenario, design] = [...place.querySelectorAll('select')] as [HTMLSelectElement, HTMLSelectElement];

  const address = (): URLSearchParams => new URLSearchParams(location.hash.slice(1));
  const write = (): void => {
    const said = NAMES.flatMap((name) => run.getAttribute(name) === null ? [] : [`${name}=${run.getAttribute(name)}`]);
    history.replaceState(null, '', `#${said.join('&')}`);
  };
  const read = (): void => {
    const asked = address();
    const wanted: Readonly<Record<string, string>> = asked.has('scenario') || asked.has('own') ? Object.fromEntries(asked) : FIRST;
    for (const name of NAMES) {
      if (wanted[name] === undefined || (wanted[name] === '' && name !== 'own')) run.removeAttribute(name);
      else if (run.getAttribute(name) !== wanted[name]) run.setAttribute(name, wanted[name]);
    }
    scenario.value = wanted['own'] === undefined ? wanted['scenario'] ?? '' : OWN;
    design.value = [wanted['as'] ?? 'repaired', wanted['without'] ?? ''].join(' ').trim();
    title();
  };
  const title = (): void => {
    (place.querySelector('h1') as HTMLElement).textContent = run.hasAttribute('own') ? 'A run of your own' : content.scenarios.find(({ id }) => id === run.getAttribute('scenario'))?.title ?? '';
    acts.hidden = !run.hasAttribute('own');
  };
  const choose = (): void => {
    const [as = 'repaired', without = ''] = design.value.split(' ');
    history.pushState(null, '', `#${scenario.value === OWN ? `own=${run.getAttribute('own') ?? ''}` : `scenario=${scenario.value}`}&as=${as}${without === '' ? '' : `&without=${without}`}`);
    read();
  };
  scenario.addEventListener('change', choose);
  design.addEventListener('change', () => {
    const [, without] = design.value.split(' ');
    if (without !== undefined) scenario.value = shows(without as RuleId) ?? scenario.value;
    choose();
  });
  run.addEventListener('cut-run-step', () => {
    run.setAttribute('step', String(run.step));
    write();
    if (run.frame !== null && run.hasAttribute('own')) acts.innerHTML = actsHtml(run.getAttribute('own') ?? '', run.frame);
  });
  acts.addEventListener('click', ({ target }) => {
    const { word, does } = (target as HTMLElement).dataset;
    const own = ownRun(run.getAttribute('own') ?? '');
    if (does === 'export') return save(own);
    // Done at an earlier step, it goes on from there.
    const words = does === 'undo' ? own.words.slice(0, -1) : word === undefined ? null : [...own.words.filter((_, at) => (own.from[at] ?? 0) <= (run.frame?.to ?? 0)), word];
    if (words === null) return;
    run.setAttribute('own', words.join('.'));
    run.setAttribute('step', '9999');
  });
  window.addEventListener('hashchange', read);
  document.addEventListener('keydown', (event) => {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (by !== undefined && event.target === document.body) run.move(by);
  });
  read();
}
