/**
 * The page "Rules" of the site: the rule table, with what the reference does without each rule. Made from spec/rules.ts.
 */
import type { WholeMinusOne } from '../../../conformance/selftest/whole.js';
import type { ModelEvidence } from '../../../spec/rule-row.js';
import { COMPOSITIONS, modelSwitch, rules, type Evidence, type RuleId, type RuleRow } from '../../../spec/rules.js';

const code = (text: string): string => `\`${text}\``;
const seen = ({ id, crash, outcome, reasons }: Evidence): string =>
  `${code(id)}${crash === undefined ? '' : `, in a crash at ${code(crash.point)} in ${code(crash.scenario)}`}: ${[outcome, ...reasons].join(', ')}`;

function inWhole(whole: WholeMinusOne | undefined): string {
  if (whole === undefined) return '–';
  const { comes_to: to, breaks, witness } = whole;
  const outcome = to === 'masked' ? 'masked' : `fails: ${breaks.join(', ')}`;
  if (witness === undefined) return `${outcome}<br>nothing shows`;
  return `${outcome}<br>seen ${to === 'masked' ? `by ${code(witness.check)}` : `in ${code(witness.case)}`}`;
}

/** Where dropping it shows in the models, or why it does not. */
function inModels(id: RuleId, evidence: ModelEvidence | string): string {
  return `${code(modelSwitch(id))}<br>${typeof evidence === 'string' ? evidence : `breaks ${evidence.property} in ${code(evidence.model)}`}`;
}

function row(id: RuleId, { wrong, clause, holes, seam, beside = [], base, level, check, models }: RuleRow, whole: WholeMinusOne | undefined): string {
  return ['', `**${id}**<br>${code(clause)}${holes.length === 0 ? '' : `<br>${holes.join(', ')}`}`, `${wrong}<br>${[seam, ...beside].map(code).join(', ')}`, `${seen(check)}<br>${base}, ${level}`, inWhole(whole),
    inModels(id, models), ''].join(' | ').trim();
}

const droppedFrom = (name: string): string => Object.entries(rules).filter(([, { base }]) => base === name).map(([id]) => id).join(', ') || '–';

/** The page. */
export function rulesPage(whole: readonly WholeMinusOne[]): string {
  return [
    '# Rules', '',
    'Each row is a decision of the design that an implementation can get wrong. It names a check that fails without the rule, and the wrong answer that this check gets.',
    'The last column has the name of the rule in the models.', '',
    '## Compositions', '',
    'The reference can be composed as each of these (`cutcheck run --composition NAME`). In the full design, the append rule hides that another rule is missing.',
    'So each rule is left out of the smallest composition that fails without it.', '',
    '| composition | what it is | rules that are dropped from it |', '|---|---|---|',
    ...Object.entries(COMPOSITIONS).map(([name, about]) => `| ${code(name)} | ${about} | ${droppedFrom(name)} |`), '',
    '## Rules', '',
    'Dropped from the whole, a rule `fails` when an invariant of outcomes breaks (I1 to I4, I6, I7, I10, I13, I14); otherwise the rest masks it, whether a check of its own sees it or not.', '',
    '| rule | without it, the reference …, and the decision that has it | the check that sees it, and the composition that it is dropped from | dropped from the whole | in the models |', '|---|---|---|---|---|',
    ...(Object.keys(rules) as RuleId[]).map((id) => row(id, rules[id], whole.find((one) => one.without === id))), '',
  ].join('\n');
}
