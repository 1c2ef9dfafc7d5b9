/** Makes sure that the obligations of an induction prove the theorem that the module states. Trusted code. */
import { LEVEL, type Expression, type Module } from '../../../conformance/models/tlc/sany.js';
import { bodyOf, isApplication, operand, outline } from './syntax.js';
import { refuse } from './terms.js';

/** `Init /\ [][Next]_vars`, in SANY's names. */
const SPEC = '\\land(Init,[]($SquareAct(Next,vars)))';
const THEOREMS = '"Spec => []Safe" or "CONDITION /\\ Spec => []Safe", with a condition on constants';

/** The innermost part of a formula that is above state level. */
function aboveState(formula: Expression): Expression {
  const parts = formula.kind === 'application' ? [...formula.operands, formula.operator.body()] : [];
  const inner = parts.find((part) => part !== null && part.level > LEVEL.state);
  return inner == null ? formula : aboveState(inner);
}

/** The condition on constants under which the theorem holds, if it has one. Refuses every other kind of module. */
export function conditionsOf(module: Module): Expression[] {
  const spec = bodyOf(module, 'Spec');
  if (outline(spec) !== SPEC) refuse('another Spec than Init /\\ [][Next]_vars', spec);
  // A primed conjunct of Inv would restrict the steps that the induction considers.
  for (const name of ['Init', 'TypeOK', 'Safe', 'Inv', 'vars']) {
    const body = bodyOf(module, name);
    if (body.level > LEVEL.state) refuse(`a prime or a temporal operator in ${name}`, aboveState(body));
  }
  const [theorem, second] = module.theorems();
  if (theorem === undefined) refuse(`a module without a THEOREM: expected ${THEOREMS}`, spec);
  if (second !== undefined) refuse('a second THEOREM, which it would not prove', second);
  if (outline(theorem) === '=>(Spec,[](Safe))') return [];
  const premise = isApplication(theorem, '=>') ? operand(theorem, 0) : null;
  const condition = premise !== null && isApplication(premise, '\\land') ? operand(premise, 0) : null;
  if (condition?.level === LEVEL.constant && outline(theorem) === `=>(\\land(${outline(condition)},Spec),[](Safe))`) {
    return [condition];
  }
  return refuse(`this THEOREM: expected ${THEOREMS}`, theorem);
}
