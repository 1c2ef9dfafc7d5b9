/** What `cutcheck show` prints of a scenario, of one of its checks, and of an invariant. */
import { join } from 'node:path';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { shellQuote } from '../../spec/common/text.js';
import { needsOf, profileOf, type InvariantCheck, type Suite } from '../suite/scenarios/library.js';
import { checksOf } from '../suite/scenarios/lint.js';
import { INVARIANTS, type Scenario, type ScenarioCheckSpec, type WrittenStep } from '../suite/scenarios/schema.js';
import { actionsOf } from '../runner/diagnosis/story.js';
import { compact, describeExpected, show } from '../suite/scenarios/words.js';
import { columns } from '../shared/print.js';

type ClauseText = { readonly id: string; readonly keyword: string; readonly text: string };

/** What is shown, as `--json` prints it. */
export type ShownScenario = { readonly id: string; readonly clauses: readonly ClauseText[]; readonly run: string } & (
  | { readonly what: 'scenario'; readonly scenario: Scenario }
  | { readonly what: 'check'; readonly scenario: Scenario; readonly check: string }
  | { readonly what: 'invariant'; readonly invariant: InvariantCheck }
  /** A verification item of the proposal, and what answers it. */
  | { readonly what: 'item'; readonly scenarios: readonly Pick<Scenario, 'id' | 'title'>[] }
);

type Scenarios = Pick<Suite, 'scenarios' | 'scenarioChecks' | 'invariantChecks'>;

/** In front of the ids of added files. */
const EXTRA = 'extra/';

/** The ids that scenarios bring: their own, those of their checks, those of the invariants; and the verification items that they answer. */
export const scenarioIds = ({ scenarios, scenarioChecks, invariantChecks }: Scenarios): string[] => [
  ...scenarios.map(({ scenario }) => scenario.id), ...scenarioChecks.map(({ id }) => id), ...invariantChecks.map(({ id }) => id),
  ...new Set(scenarios.flatMap(({ scenario }) => scenario.verification)),
];

/** What an id of a scenario stands for; null for any other id. */
export function shownScenario(id: string, { scenarios, scenarioChecks, invariantChecks }: Scenarios, directory?: string): ShownScenario | null {
  const run = (pattern: string, options = ''): string => `cutcheck run ${directory === undefined ? '' : `--scenarios ${shellQuote(directory)} `}${options}--run '${pattern}' -- COMMAND`;
  const text = (named: readonly ClauseId[]): ClauseText[] => [...new Set(named)].map((clause) => ({ id: clause, keyword: clauses[clause].keyword, text: clauses[clause].text }));
  const invariant = invariantChecks.find((one) => one.id === id);
  if (invariant !== undefined) return { id, what: 'invariant', invariant, clauses: text([invariant.clause]), run: run(id, invariant.crashes ? '--crash all ' : '') };
  const answering = scenarios.map(({ scenario }) => scenario).filter(({ verification }) => (verification as readonly string[]).includes(id));
  if (answering.length > 0) {
    const named = answering.flatMap(({ steps }) => steps.flatMap((step) => checksOf(step).map(({ clause }) => clause)));
    return { id, what: 'item', scenarios: answering.map(({ id: scenario, title }) => ({ id: scenario, title })), clauses: text(named), run: run(answering.map((one) => `${one.id}/*`).join("' --run '")) };
  }
  const check = scenarioChecks.find((one) => one.id === id);
  const loaded = scenarios.find(({ scenario }) => scenario.id === (check?.scenario ?? id));
  if (loaded === undefined) return null;
  const { scenario } = loaded;
  if (check !== undefined) return { id, what: 'check', scenario, check: check.spec.check, clauses: text([check.clause]), run: run(id) };
  const named = scenario.steps.flatMap((step) => checksOf(step).map(({ clause }) => clause));
  // One that is there for its crashes alone has no check that a run could be told to make.
  const file = directory !== undefined && id.startsWith(EXTRA) ? shellQuote(join(directory, `${id.slice(EXTRA.length)}.json`)) : id;
  return { id, what: 'scenario', scenario, clauses: text(named), run: named.length > 0 ? run(`${id}/*`) : `cutcheck replay ${file} -- COMMAND` };
}

export function scenarioPage(shown: ShownScenario): string[] {
  const named = shown.clauses.flatMap(({ id, keyword, text }) => [`${id} (${keyword})`, `  ${text}`]);
  if (shown.what === 'invariant') {
    const { says, invariant, scenarios, crashes } = shown.invariant;
    const [title, where] = crashes
      ? [`crash runs ${shown.id}`, `Tested only with --crash, in the crash runs of ${scenarios.length} scenarios:`]
      : [`invariant ${shown.id} (${invariant})`, `Checked after every step of ${scenarios.length} scenarios:`];
    return [title, says, '', ...named, '', where, ...scenarios.map((id) => `  ${id}`), '', `Run it: ${shown.run}`];
  }
  if (shown.what === 'item') {
    const { scenarios } = shown;
    return [
      `verification item ${shown.id}`, `The design document requires this test; ${scenarios.length === 1 ? 'a scenario covers' : `${scenarios.length} scenarios cover`} it:`, '',
      ...columns(['', ''], scenarios.map(({ id, title }) => [`  ${id}`, title])).slice(1), '', `Run it: ${shown.run}`,
    ];
  }
  const { scenario, what } = shown;
  const actions = actionsOf(scenario);
  const last = what === 'check' ? scenario.steps.findIndex((step) => checksOf(step).some(({ check }) => check === shown.check)) : scenario.steps.length - 1;
  return [
    `${what} ${shown.id} (${scenario.level})`, scenario.title, '',
    ...named, '',
    ...factsOf(scenario), '',
    ...(Object.keys(scenario.entries).length === 0 ? [] : ['Entries:', ...columns(['', ''], Object.entries(scenario.entries).map(([name, entry]) => [`  ${name}`, compact(entry)])).slice(1), '']),
    'Steps:', ...scenario.steps.slice(0, last + 1).flatMap((step, at) => [
      `  ${String(at + 1).padStart(2)}  ${actions[at]}${fieldsOf(step)}`,
      ...checksOf(step).filter(({ check }) => what === 'scenario' || check === shown.check).flatMap((check) => checkWords(check).map((line) => `      ${line}`)),
    ]), '',
    `Run it: ${shown.run}`,
  ];
}

/** The action has these fields in words. */
const IN_ACTION =
  ['on', 'op', 'checks', 'is', 'source', 'rpc', 'file', 'what', 'ms', 'voters', 'learners', 'member', 'of'];

/** The other fields of a step, such as its conditions and the labels that checks refer to. */
function fieldsOf(step: WrittenStep): string {
  const fields = Object.entries(step).filter(([name]) => !IN_ACTION.includes(name)).map(([name, value]) => {
    const items = [value].flat().map((item: unknown) => typeof item === 'string' ? item : show(item, 80));
    return `${name}: ${items.join(', ')}`;
  });
  return fields.length === 0 ? '' : `  [${fields.join('; ')}]`;
}

function factsOf(scenario: Scenario): string[] {
  const needs = needsOf(scenario);
  const through = scenario.requires_through ?? scenario.steps.length;
  const line = (title: string, words: readonly string[]): string[] => words.length === 0 ? [] : [`${title}: ${words.join(', ')}`];
  return [
    ...line('Needs', needs), ...line('Shows the findings', scenario.hole), ...line('Verification items', scenario.verification),
    ...line('Suspended invariants', scenario.suspends.map((name) => `${name} (${INVARIANTS[name].says})`)),
    ...line(`Required under proposal too, through step ${through}`, scenario.requires ?? []),
    ...(scenario.crashable ? ['With --crash all it runs again with a crash at every point'] : []),
    ...(scenario.sync ? ['The node must sync its disk'] : []),
    ...line('Keys', Object.entries(scenario.keys).map(([name, id]) => `${name} = ${id}`)),
  ];
}

function checkWords(check: ScenarioCheckSpec): string[] {
  return [
    `${check.check} · ${check.clause} · ${profileOf(check)}`,
    `  ${check.says}`,
    ...(check.if === undefined ? [] : [`  if      there is ${check.if}`]),
    ...(check.twin === undefined ? [] : [`  twin    the start that is saved as ${check.twin}`]),
    ...(check.expect === undefined ? [] : [`  expect  ${describeExpected(check.expect)}`]),
    ...(check.any_of ?? []).map((one, at) => `  ${at === 0 ? 'either' : '    or'}  ${describeExpected(one)}`),
    ...(check.never ?? []).map((one) => `  never   ${describeExpected(one)}`),
    ...(check.under_proposal ? [`  under proposal, expect ${describeExpected(check.under_proposal)}`] : []),
  ];
}
