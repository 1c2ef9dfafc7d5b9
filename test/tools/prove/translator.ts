/**
 * Translates formulas of a TLA+ module to SMT-LIB, and refuses whatever it does not know. Trusted code.
 *
 * `TypeOK` gives each variable its shape, in the current and in the next state. ASSUME gives each constant its shape:
 * `S # {}` for the one constant set, and `constant \in set` for the others. Nothing else is assumed.
 */
import {
  LEVEL, type Application, type Definitions, type Expression, type Module, type Operator,
} from '../../../conformance/models/tlc/sany.js';
import { operatorsOf, type Operators } from './operators.js';
import { AND, bodyOf, isApplication, operand, OR, outline, split, splitDefined } from './syntax.js';
import { and, as, bool, int, refuse, Terms, within, type Scope, type TlaSet, type Value } from './terms.js';

/** What parameters, bound names and `@` stand for. An argument is evaluated where it is used, so it may be primed. */
type Names = ReadonlyMap<Operator | '@', (primed: boolean) => Value>;

/** Their operators are in operators.ts. Any other definition is expanded. */
const STANDARD = ['Naturals', 'Sequences'];

/** The constant or variable that an expression names. */
const declaredBy = (expression: Expression, level: number): Operator | null =>
  expression.kind === 'application' && expression.operator.kind === 'OpDeclNode' && expression.level === level
    ? expression.operator : null;

export class Translator {
  readonly #definitions: Definitions;
  readonly #terms: Terms;
  readonly #operators: Operators;
  readonly #shapes = new Map<Operator, TlaSet>();
  readonly #constants = new Set<Operator>();
  readonly #assumed: string[] = [];
  #nodes: Operator | null = null;

  constructor(module: Module, scope: Scope) {
    this.#definitions = module;
    this.#terms = new Terms(scope);
    this.#operators = operatorsOf(this.#terms);
    for (const assumption of module.assumptions().flatMap((one) => split(one, ...AND))) this.#assume(assumption);
    for (const conjunct of split(this.#body('TypeOK'), ...AND)) {
      if (!this.#takeShape(conjunct, LEVEL.state)) {
        refuse('a conjunct of TypeOK that is not "variable \\in set"', conjunct);
      }
    }
  }

  /** The formula, or the definition of this name; with `primed`, in the next state. */
  formula(formula: string | Expression, primed = false): string {
    return this.#truth(typeof formula === 'string' ? this.#body(formula) : formula, primed);
  }

  /** `UNCHANGED name`. */
  unchanged(name: string): string {
    const body = this.#body(name);
    return within(body, () => this.#unchanged(body, new Map()));
  }

  /** The disjuncts of a formula, each named after the last conjunct inside its quantifiers. */
  actions(name: string): { readonly name: string; readonly formula: Expression }[] {
    const nameOf = (expression: Expression): string => {
      if (expression.kind !== 'application') return name;
      const inner = isApplication(expression, '$BoundedExists', ...AND) ? expression.operands.at(-1) : undefined;
      return inner === undefined ? expression.operator.name : nameOf(inner);
    };
    return splitDefined(this.#body(name), ...OR).map((formula) => ({ name: nameOf(formula), formula }));
  }

  /** The value of each variable and of each constant but the set, by name; with `primed`, in the next state. */
  state(primed: boolean): Map<string, Value> {
    return new Map([...this.#shapes.keys()].map((declared) => [declared.name, this.#declared(declared, primed)]));
  }

  /** The string that a number in an answer of the solver stands for. */
  textOf(number: string): string | undefined {
    return this.#terms.textOf(number);
  }

  /** A script that is satisfiable if all these formulas can be true at once, under the assumptions. */
  script(...formulas: string[]): string {
    return this.#terms.script([...this.#assumed, ...formulas]);
  }

  #body(name: string): Expression {
    return bodyOf(this.#definitions, name);
  }

  #assume(assumption: Expression): void {
    if (this.#takeShape(assumption, LEVEL.constant)) {
      this.#assumed.push(this.formula(assumption));
      return;
    }
    const isNotEmpty = isApplication(assumption, '/=') && outline(operand(assumption, 1)) === '$SetEnumerate';
    const set = isNotEmpty ? declaredBy(operand(assumption, 0), LEVEL.constant) : null;
    if (set === null) refuse('an ASSUME other than "set # {}" or "constant \\in set"', assumption);
    if (this.#nodes !== null) refuse('a second constant set', assumption);
    this.#nodes = set;
  }

  /** Notes the shape that `name \in set` gives to a constant or a variable. False: the formula has another form. */
  #takeShape(formula: Expression, level: number): boolean {
    if (!isApplication(formula, '\\in')) return false;
    const declared = declaredBy(operand(formula, 0), level);
    if (declared === null) return false;
    this.#shapes.set(declared, within(formula, () => as('set', this.#value(operand(formula, 1), new Map(), false))));
    if (level === LEVEL.constant) this.#constants.add(declared);
    return true;
  }

  #truth(formula: Expression, primed: boolean): string {
    return within(formula, () => as('bool', this.#value(formula, new Map(), primed)).smt);
  }

  #value(expression: Expression, names: Names, primed: boolean): Value {
    return within(expression, () => this.#translate(expression, names, primed));
  }

  #translate(expression: Expression, names: Names, primed: boolean): Value {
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
      return names.get(operator)?.(primed) ?? this.#declared(operator, primed);
    }
    if (operator.kind === 'UserDefinedOpKind' && !STANDARD.includes(operator.module)) {
      const args: Names = new Map(operator.parameters()
        .map((parameter, at) => [parameter, (later: boolean) => this.#value(operand(expression, at), names, later)]));
      if (/^(TLC|FiniteSets|Integers|Bags|Reals)$/.test(operator.module)) refuse(`the module ${operator.module}`);
      return this.#value(operator.body() ?? refuse(operator.name), args, primed);
    }
    if (primed && ["'", 'UNCHANGED'].includes(operator.name)) refuse('a prime inside a primed formula');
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
  #declared(declared: Operator, primed: boolean): Value {
    if (declared === this.#nodes) return this.#terms.nodes;
    const { name } = declared;
    const arbitrary = this.#shapes.get(declared)?.arbitrary
      ?? refuse(`${name}, which has no shape: a variable needs a conjunct of TypeOK, and a constant an ASSUME`);
    return arbitrary(`${name}.${primed && !this.#constants.has(declared) ? 'next' : 'now'}`, []);
  }

  #unchanged(expression: Expression, names: Names): string {
    return and(...splitDefined(expression, '$Tuple')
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
