/**
 * TLA+ values as SMT-LIB terms. Trusted code of the proof, with operators.ts and translator.ts.
 *
 * The module's constant set, here called `Node`, is an uninterpreted sort, so it has any size but 0. A string is an
 * integer that is only compared. A sequence is a length and a function of the index. A function always has the domain
 * `Node`. A set is its membership test.
 */
import type { Expression } from '../../../conformance/models/tlc/sany.js';

export type Sort = 'bool' | 'int' | 'string' | 'node';
export interface Scalar { readonly kind: Sort; readonly smt: string }
export interface Sequence { readonly kind: 'sequence'; readonly length: string; readonly at: (index: Scalar) => Value }
export interface NodeFunction { readonly kind: 'function'; readonly at: (node: Scalar) => Value }
export interface TlaSet {
  readonly kind: 'set';
  readonly has: (value: Value) => string;
  /** The sort of its elements, if a quantifier may range over it. */
  readonly sort?: Sort;
  /** An arbitrary value with the shape of its elements, for a variable. It need not be an element. */
  readonly arbitrary?: (name: string, args: readonly Scalar[]) => Value;
  /** For examples: terms that cover the set whenever `fits` is true. */
  readonly cover?: { readonly terms: readonly string[]; readonly fits: string };
}
export type Value = Scalar | Sequence | NodeFunction | TlaSet;

export const lineOf = ({ location }: Expression): string => `line ${location.line} of ${location.module}`;

/** A refusal that does not have its line yet. */
class Unsupported extends Error {}

export function refuse(what: string, where?: Expression): never {
  const message = `the translator to SMT does not support ${what}`;
  throw where === undefined ? new Unsupported(message) : new Error(`${message} (${lineOf(where)})`);
}

/** Gives a refusal the line of the innermost expression around it. */
export function within<T>(expression: Expression, translate: () => T): T {
  try {
    return translate();
  } catch (error) {
    throw error instanceof Unsupported ? new Error(`${error.message} (${lineOf(expression)})`) : error;
  }
}

type OfKind<K extends Value['kind']> = K extends Sort ? Scalar : Extract<Value, { kind: K }>;
export const as = <K extends Value['kind']>(kind: K, value: Value): OfKind<K> =>
  value.kind === kind ? value as OfKind<K> : refuse(`a ${value.kind} in the place of a ${kind}`);
export const scalar = (value: Value): Scalar => 'smt' in value ? value : refuse(`a ${value.kind} in this place`);

export const app = (name: string, ...args: string[]): string => args.length === 0 ? name : `(${name} ${args.join(' ')})`;
export const and = (...args: string[]): string => app('and', 'true', ...args);
export const or = (...args: string[]): string => app('or', 'false', ...args);
export const bool = (smt: string): Scalar => ({ kind: 'bool', smt });
export const int = (smt: string): Scalar => ({ kind: 'int', smt });

const SORTS: Readonly<Record<Sort, string>> = { bool: 'Bool', int: 'Int', string: 'Int', node: 'Node' };

/**
 * `unbounded` is for proofs. `example` has two nodes and ranges within 0..3, and writes quantifiers out, so that the
 * solver finds a state quickly. Only its answer `sat` means anything.
 */
export type Scope = 'unbounded' | 'example';

export const EXAMPLE_NODES = ['n1', 'n2'];

export class Terms {
  readonly #scope: Scope;
  readonly #declarations = new Set<string>();
  readonly #limits = new Set<string>();
  readonly #strings: string[] = [];
  /** The quantified variables around the term that is being built. */
  readonly #bound: Scalar[] = [];
  #names = 0;
  readonly nodes = this.setOf('node', () => 'true', { terms: EXAMPLE_NODES, fits: 'true' });

  constructor(scope: Scope) {
    this.#scope = scope;
    this.#declarations.add(scope === 'example' ? '(declare-datatype Node ((n1) (n2)))' : '(declare-sort Node 0)');
  }

  /** An SMT-LIB script that asserts the facts. */
  script(facts: readonly string[]): string {
    return [...this.#declarations, ...[...facts, ...this.#limits].map((fact) => `(assert ${fact})`)].join('\n');
  }

  string(text: string): Scalar {
    if (!this.#strings.includes(text)) this.#strings.push(text);
    return { kind: 'string', smt: String(this.#strings.indexOf(text)) };
  }

  /** The string that a number stands for, if the module has it. */
  textOf(number: string): string | undefined {
    return this.#strings[Number(number)];
  }

  /** An uninterpreted function, applied to its arguments. */
  unknown(kind: Sort, name: string, args: readonly Scalar[]): Scalar {
    this.#declarations.add(`(declare-fun ${name} (${args.map((arg) => SORTS[arg.kind]).join(' ')}) ${SORTS[kind]})`);
    return { kind, smt: app(name, ...args.map(({ smt }) => smt)) };
  }

  setOf(sort: Sort, has: (smt: string) => string, cover?: TlaSet['cover']): TlaSet {
    return {
      kind: 'set', sort, has: (value) => has(as(sort, value).smt), ...cover !== undefined && { cover },
      arbitrary: (name, args) => this.unknown(sort, name, args),
    };
  }

  range(from: string, to: string): TlaSet {
    const cover = { terms: ['0', '1', '2', '3'], fits: `(and (<= 0 ${from}) (<= ${to} 3))` };
    return this.setOf('int', (x) => `(and (<= ${from} ${x}) (<= ${x} ${to}))`, cover);
  }

  quantify(quantifier: 'forall' | 'exists', set: TlaSet, body: (element: Scalar) => string): string {
    const kind = set.sort ?? refuse('a quantifier over functions or sequences');
    const instance = (smt: string): string => {
      this.#bound.push({ kind, smt });
      const text = app(quantifier === 'forall' ? '=>' : 'and', set.has({ kind, smt }), body({ kind, smt }));
      this.#bound.pop();
      return text;
    };
    if (this.#scope === 'unbounded') {
      const name = `x${this.#names += 1}`;
      return `(${quantifier} ((${name} ${SORTS[kind]})) ${instance(name)})`;
    }
    const { terms, fits } = set.cover ?? refuse('a quantifier over this set in an example');
    this.#limits.add(fits);
    return (quantifier === 'forall' ? and : or)(...terms.map(instance));
  }

  ifThenElse(condition: string, a: Value, b: Value): Value {
    if (a.kind === 'function') {
      return { kind: 'function', at: (x) => this.ifThenElse(condition, a.at(x), as('function', b).at(x)) };
    }
    if (a.kind === 'sequence') {
      const { length, at } = as('sequence', b);
      return {
        kind: 'sequence', length: app('ite', condition, a.length, length),
        at: (i) => this.ifThenElse(condition, a.at(i), at(i)),
      };
    }
    const { kind, smt } = scalar(a);
    return { kind, smt: app('ite', condition, smt, as(kind, b).smt) };
  }

  equal(a: Value, b: Value): string {
    if (a.kind === 'function') return this.quantify('forall', this.nodes, (x) => this.equal(a.at(x), as('function', b).at(x)));
    if (a.kind === 'sequence') {
      const { length, at } = as('sequence', b);
      const entries = this.quantify('forall', this.range('1', a.length), (i) => this.equal(a.at(i), at(i)));
      return and(app('=', a.length, length), entries);
    }
    const { kind, smt } = scalar(a);
    return app('=', smt, as(kind, b).smt);
  }

  /** What TLA+ leaves unspecified: any value, and another one for each value of the quantified variables. */
  unspecified(): Scalar {
    return this.unknown('string', `unspecified${this.#names += 1}`, this.#bound);
  }

  /** `s[i]`, for a sequence of strings. It is unspecified outside of `1..Len(s)`. */
  element(sequence: Sequence, index: Scalar): Value {
    return this.ifThenElse(this.range('1', sequence.length).has(index), sequence.at(index), this.unspecified());
  }
}
