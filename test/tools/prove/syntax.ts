/** Reads the syntax tree of SANY. Trusted code. */
import type { Application, Definitions, Expression } from '../../../conformance/models/tlc/sany.js';
import { refuse } from './terms.js';

export const AND = ['$ConjList', '\\land'];
export const OR = ['$DisjList', '\\lor'];

export const isApplication = (expression: Expression, ...names: string[]): expression is Application =>
  expression.kind === 'application' && names.includes(expression.operator.name);

/** The operands of nested applications of these operators. */
export const split = (expression: Expression, ...names: string[]): Expression[] =>
  isApplication(expression, ...names) ? expression.operands.flatMap((one) => split(one, ...names)) : [expression];

/** Like `split`, but it also looks into a definition without parameters whose body is such an application. */
export const splitDefined = (expression: Expression, ...names: string[]): Expression[] =>
  split(expression, ...names).flatMap((part) => {
    const body = part.kind === 'application' && part.operands.length === 0 ? part.operator.body() : null;
    return body !== null && isApplication(body, ...names) ? splitDefined(body, ...names) : [part];
  });

export const operand = (expression: Application, at: number): Expression =>
  expression.operands[at] ?? refuse('a missing operand', expression);

export const bodyOf = (module: Definitions, name: string): Expression =>
  module.get(name)?.body() ?? refuse(`a module without ${name}`);

/** The operators of an expression in prefix form, by their names in SANY. */
export function outline(expression: Expression): string {
  if (expression.kind !== 'application') return '?';
  const { operator, operands } = expression;
  return operands.length === 0 ? operator.name : `${operator.name}(${operands.map(outline).join(',')})`;
}
