/**
 * Translates formulas of a TLA+ module to SMT-LIB, and refuses whatever it does not know. Trusted code.
 *
 * The constant `Node` is the only one. `TypeOK` gives each variable its shape, in the current and in the next state.
 */
import type { Application, Definitions, Expression, Operator } from '../../../conformance/models/tlc/sany.js';
import { operatorsOf, type Operators } from './operators.js';
import { and, as, bool, int, refuse, Terms, type Scope, type TlaSet, type Value } from './terms.js';

/** What parameters, bound names and `@` stand for. An argument is evaluated where it is used, so it may be primed. */
type Names = ReadonlyMap<Operator | '@', (primed: boolean) => Value>;

/** Their operators are in operators.ts. Any other definition is expanded. */
const STANDARD = ['Naturals', 'Sequences'];

const isApplication = (expression: Expression, ...names: string[]): expression is Application =>
  expression.kind === 'application' && names.includes(expression.operator.name);

/** The operands of nested applications of these operators. */
const split = (expression: Expression, ...names: string[]): Expression[] =>
  isApplication(expression, ...names) ? expression.operands.flatMap((one) => split(one, ...names)) : [expression];

const operand = ({ operands }: Application, at: number): Expression => operands[at] ?? refuse('a missing operand');

export class Translator {
  readonly #definitions: Definitions;
  readonly #terms: Terms;
  readonly #operators: Operators;
  readonly #shapes = new Map<Operator, TlaSet>();

  constructor(definitions: Definitions, scope: Scope) {
    this.#definitions = definitions;
    this.#terms = new Terms(scope);
    this.#operators = operatorsOf(this.#terms);
    for (const conjunct of split(this.#body('TypeOK'), '$ConjList', '\\land')) {
      if (!isApplication(conjunct, '\\in')) refuse('a conjunct of TypeOK that is not "variable \\in set"');
      const variable = operand(conjunct, 0);
      if (variable.kind !== 'application' || variable.operator.kind !== 'OpDeclNode' || variable.level !== 1) {
        refuse('a conjunct of TypeOK that is not "variable \\in set"');
      }
      this.#shapes.set(variable.operator, as('set', this.#value(operand(conjunct, 1), new Map(), false)));
    }
  }

  /** The formula of this name; with `primed`, in the next state. */
  formula(name: string, primed = false): string {
    return as('bool', this.#value(this.#body(name), new Map(), primed)).smt;
  }

  /** `UNCHANGED name`. */
  unchanged(name: string): string {
    return this.#unchanged(this.#body(name), new Map());
  }

  /** The disjuncts of a formula, each under the name of the operator inside its quantifiers. */
  actions(name: string): { readonly name: string; readonly smt: string }[] {
    const nameOf = (expression: Expression): string => {
      if (expression.kind !== 'application') return name;
      return expression.operator.name === '$BoundedExists' ? nameOf(operand(expression, 0)) : expression.operator.name;
    };
    return split(this.#body(name), '$DisjList', '\\lor')
      .map((action) => ({ name: nameOf(action), smt: as('bool', this.#value(action, new Map(), false)).smt }));
  }

  /** A script that is satisfiable if all these formulas can be true at once. */
  script(...formulas: string[]): string {
    return this.#terms.script(formulas);
  }

  #body(name: string): Expression {
    return this.#definitions.get(name)?.body() ?? refuse(`a module without ${name}`);
  }

  #value(expression: Expression, names: Names, primed: boolean): Value {
    switch (expression.kind) {
      case 'number': return int(expression.value);
      case 'string': return this.#terms.string(expression.value);
      case 'at': return (names.get('@') ?? refuse('this @'))(primed);
      case 'other': return refuse(expression.tag);
      case 'application': return this.#application(expression, names, primed);
    }
  }

  #application(expression: Application, names: Names, primed: boolean): Value {
    const { operator, operands } = expression;
    if (operator.kind === 'FormalParamNode' || operator.kind === 'OpDeclNode') {
      if (operands.length > 0) refuse(`the operator parameter ${operator.name}`);
      return names.get(operator)?.(primed) ?? this.#declared(expression, primed);
    }
    if (operator.kind === 'UserDefinedOpKind' && !STANDARD.includes(operator.module)) {
      const args: Names = new Map(operator.parameters()
        .map((parameter, at) => [parameter, (later: boolean) => this.#value(operand(expression, at), names, later)]));
      if (/^(TLC|FiniteSets|Integers|Bags|Reals)$/.test(operator.module)) refuse(`the module ${operator.module}`);
      return this.#value(operator.body() ?? refuse(operator.name), args, primed);
    }
    switch (operator.name) {
      case "'": return this.#value(operand(expression, 0), names, true);
      case 'UNCHANGED': return bool(this.#unchanged(operand(expression, 0), names));
      case '$BoundedForall': return bool(this.#quantified('forall', expression, names, primed));
      case '$BoundedExists': return bool(this.#quantified('exists', expression, names, primed));
      case '$FcnConstructor': return this.#function(expression, names, primed);
      case '$Except': return this.#except(expression, names, primed);
      default: {
        const known = Object.hasOwn(this.#operators, operator.name) ? this.#operators[operator.name] : undefined;
        return (known ?? refuse(operator.name))(...operands.map((one) => this.#value(one, names, primed)));
      }
    }
  }

  /** A constant or a variable. */
  #declared({ operator, level }: Application, primed: boolean): Value {
    if (operator.name === 'Node' && level === 0) return this.#terms.nodes;
    const arbitrary = this.#shapes.get(operator)?.arbitrary ?? refuse(`${operator.name}, which has no shape in TypeOK`);
    return arbitrary(`${operator.name}.${primed ? 'next' : 'now'}`, []);
  }

  #unchanged(expression: Expression, names: Names): string {
    return and(...split(expression, '$Tuple')
      .map((one) => this.#terms.equal(this.#value(one, names, true), this.#value(one, names, false))));
  }

  #quantified(quantifier: 'forall' | 'exists', expression: Application, names: Names, primed: boolean): string {
    const nested = ([first, ...rest]: Application['binders'], inner: Names): string => {
      if (first === undefined) return as('bool', this.#value(operand(expression, 0), inner, primed)).smt;
      const set = as('set', this.#value(first.set ?? refuse('a tuple of bound names'), names, primed));
      return this.#terms.quantify(quantifier, set, (x) => nested(rest, new Map([...inner, [first.name, () => x]])));
    };
    return nested(expression.binders, names);
  }

  /** `[n \in Node |-> e]` */
  #function(expression: Application, names: Names, primed: boolean): Value {
    const [binder, ...more] = expression.binders;
    if (binder?.set == null || more.length > 0 || this.#value(binder.set, names, primed) !== this.#terms.nodes) {
      refuse('a function whose domain is not Node');
    }
    const at = (x: Value): Value => this.#value(operand(expression, 0), new Map([...names, [binder.name, () => x]]), primed);
    return { kind: 'function', at };
  }

  /** `[f EXCEPT ![n] = e]` */
  #except(expression: Application, names: Names, primed: boolean): Value {
    const [path, replacement] = split(operand(expression, 1), '$Pair');
    const [place, ...deeper] = path === undefined ? [] : split(path, '$Seq');
    if (expression.operands.length > 2 || deeper.length > 0 || place === undefined || replacement === undefined) {
      refuse('an EXCEPT with several places or a longer path');
    }
    const before = as('function', this.#value(operand(expression, 0), names, primed));
    const node = as('node', this.#value(place, names, primed));
    const inner: Names = new Map([...names, ['@', (later) => later === primed ? before.at(node) : refuse("@'")]]);
    return {
      kind: 'function',
      at: (x) => this.#terms.ifThenElse(this.#terms.equal(x, node), this.#value(replacement, inner, primed), before.at(x)),
    };
  }
}
