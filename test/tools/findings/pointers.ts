/** The list at the end of a finding's page: its repair, the scenarios that show it, and a model that finds it. */
import { failingCommand } from '../../../conformance/models/rule-evidence.js';
import { SHORT_CONFIGURATIONS } from '../../../conformance/models/short-models.js';
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { anchorOf } from '../../../docs/book/pages/anchors.js';
import { isClause } from '../../../docs/book/pages/places.js';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { rules, type RuleId, type RuleRow } from '../../../spec/rules.js';
import { findingOf } from './catalogue.js';

export const linkTo = (id: ClauseId): string => `[\`${id}\`](../${clauses[id].page}#${anchorOf(id)})`;

/** @throws Error if the page names no clause as its fix, or if no scenario shows the finding */
export function pointers(path: string, page: string, scenarios: Suite['scenarios']): string[] {
  const { id, fix } = findingOf(path, page);
  if (fix === null || !isClause(fix)) {
    throw new Error(`${path}: expected a clause after "fixed by", got "${fix ?? ''}"`);
  }
  const replays = replaysOf(id, page, scenarios);
  if (replays.length === 0) throw new Error(`${path}: no scenario shows ${id}: add it to the field "hole" of one`);
  const model = modelCommand(id, fix, page);
  return [
    `- **Repair:** ${linkTo(fix)}`,
    ...replays.map((replay) => `- **Scenario:** ${replay}`),
    ...model === undefined ? [] : [`- **Model:** \`${model}\``],
  ];
}

/** The scenarios whose steps the page shows, or else the one that catches a store without its rule. */
function replaysOf(finding: string, page: string, scenarios: Suite['scenarios']): string[] {
  const replay = (id: string, options: string): string =>
    `[\`${id}\`](../../conformance/scenarios/${id}.json). Play it with \`cutcheck replay ${id}${options}\`.`;
  const shown = [...page.matchAll(/^<!-- steps of (\S+) as (\S+) -->$/gm)]
    .map(([, id = '', composition = '']) => replay(id, ` --composition ${composition}`));
  if (shown.length > 0) return shown;
  const written = scenarios.map(({ scenario }) => scenario).filter(({ hole }) => hole.includes(finding));
  const catching = written
    .find(({ id }) => rulesAgainst(finding).some(([, { check }]) => check.id.startsWith(`${id}/`)));
  const chosen = catching ?? written[0];
  return chosen === undefined ? [] : [replay(chosen.id, '')];
}

const rulesAgainst = (finding: string): [RuleId, RuleRow][] =>
  (Object.entries(rules) as [RuleId, RuleRow][]).filter(([, { holes }]) => holes.includes(finding));

/** A short model is the easiest to read. Otherwise a larger one drops a rule, if possible one that the page links. */
function modelCommand(finding: string, fix: ClauseId, page: string): string | undefined {
  const short = SHORT_CONFIGURATIONS.find(({ says, breaks }) => breaks !== null && says.endsWith(`(${finding})`));
  if (short !== undefined) return `cutcheck model ${short.name}`;
  const relevance = ({ clause }: RuleRow): number =>
    clause === fix ? 2 : Number(page.includes(`#${anchorOf(clause)})`));
  return rulesAgainst(finding)
    .sort(([, left], [, right]) => relevance(right) - relevance(left))
    .flatMap(([rule]) => failingCommand(rule) ?? [])[0];
}
