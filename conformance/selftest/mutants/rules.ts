/**
 * Mutants of the rules: one for each row of the rule table, the reference without that rule. What is wrong, base, clause, check and
 * answer are those of the row, and what the reference does without the rule is the dropped rule of that name.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { rules, type Evidence, type RuleId } from '../../../spec/rules.js';
import { droppedRules } from '../../adapters/reference/designs/dropped-rules.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import type { Claim, Mutant } from './mutant.js';

/**
 * Without some rules a model finds a run that is a scenario too (`conformance/scenarios/from-models`). Its one check asks the nodes what
 * they have come to, and they answer.
 */
const shown = (id: RuleId): readonly Claim[] => existsSync(join(packageRoot(), `conformance/scenarios/from-models/${id}.json`))
  ? [{ check: `from-models/${id}/as-designed`, answers: { result: 'ok' } }] : [];

const claimsOf = ({ id, crash, outcome, reasons }: Evidence): readonly [Claim, ...Claim[]] => {
  const claim = { check: id, ...(crash !== undefined && { crash }) };
  const [first, ...more] = reasons.map((reason): Claim => ({ ...claim, answers: { result: outcome, reason } }));
  return first === undefined ? [{ ...claim, answers: { result: outcome } }] : [first, ...more];
};

export const ruleMutants: readonly Mutant[] = (Object.keys(rules) as RuleId[]).map((id): Mutant => {
  const { wrong, clause, base, check } = rules[id];
  return {
    id: `without-${id}`, wrong, clause, base, format: 'scenarios', replace: droppedRules[id], claims: [...claimsOf(check), ...shown(id)],
  };
});
