/** Why an obligation failed: the conjuncts that do not follow, and a counterexample. It decides no verdict. */
import type { Expression, Module } from '../../../conformance/models/tlc/sany.js';
import type { Implication } from './obligations.js';
import type { Solve } from './solver.js';
import { AND, bodyOf, splitDefined } from './syntax.js';
import { app, EXAMPLE_NODES, int, lineOf, type Scalar, type Value } from './terms.js';
import { Translator } from './translator.js';

/** Returns the text of an expression in its module. */
export type Quote = (expression: Expression) => string;

export const quoting = (source: string): Quote => ({ location: { line, column, lastLine, lastColumn } }) => {
  const lines = source.split(/\r?\n/).slice(line - 1, lastLine);
  const cut = lines
    .map((text, at) => text.slice(at === 0 ? column - 1 : 0, at === lines.length - 1 ? lastColumn : undefined));
  return cut.join(' ').replace(/\s+/g, ' ');
};

/** Lines for a person. */
export async function diagnose(
  solve: Solve, module: Module, implication: Implication, quote: Quote,
): Promise<string[]> {
  const { premises, goal, primed } = implication;
  const conjuncts = splitDefined(bodyOf(module, goal), ...AND);
  const named = (conjunct: Expression): string => `${quote(conjunct)} (${lineOf(conjunct)})`;
  const example = await counterexample(solve, module, implication, conjuncts);
  if (example !== null) return [...example.broken.map((one) => `breaks: ${named(one)}`), ...example.lines];

  const open: string[] = [];
  for (const conjunct of conjuncts) {
    const smt = new Translator(module, 'unbounded');
    const answer = await solve(smt.script(...premises(smt), app('not', smt.formula(conjunct, primed))));
    if (answer !== 'unsat') open.push(`not proved: ${named(conjunct)}`);
  }
  if (open.length === 0) return ['each conjunct is proved by itself, but together they exceed the limit of work'];
  return [...open, 'found no counterexample with two elements in the constant set and indices up to 3'];
}

async function counterexample(
  solve: Solve, module: Module, { premises, goal, primed }: Implication, conjuncts: readonly Expression[],
): Promise<{ readonly broken: Expression[]; readonly lines: string[] } | null> {
  const smt = new Translator(module, 'example');
  const model = new Model(smt);
  let facts: string[];
  try {
    facts = [...premises(smt), app('not', smt.formula(goal, primed))];
  } catch {
    // The small scope cannot write out a quantifier over Nat.
    return null;
  }
  const checks = conjuncts
    .map((conjunct) => ({ conjunct, holds: model.ask({ kind: 'bool', smt: smt.formula(conjunct, primed) }) }));
  const next = smt.state(primed);
  const variables = [...smt.state(false)]
    .map(([name, value]) => ({ name, before: model.show(value), after: model.show(next.get(name) ?? value) }));
  const answer = await solve([smt.script(...facts), ...model.definitions].join('\n'), (text) => model.read(text));
  if (answer !== 'sat') return null;
  return {
    broken: checks.filter(({ holds }) => holds() === 'false').map(({ conjunct }) => conjunct),
    lines: [
      primed ? 'counterexample to induction (from a state of Inv, which need not be reachable):' : 'counterexample:',
      ...variables.map(({ name, before, after }) =>
        `  ${name} = ${before()}${after() === before() ? '' : ` → ${after()}`}`),
    ],
  };
}

/** Names terms before a query, and has their values after it. */
class Model {
  readonly definitions: string[] = [];
  readonly #smt: Translator;
  #values = new Map<string, string>();

  constructor(smt: Translator) {
    this.#smt = smt;
  }

  ask({ kind, smt }: Scalar): () => string {
    const name = `asked.${this.definitions.length}`;
    const sort = { bool: 'Bool', int: 'Int', string: 'Int', node: 'Node' }[kind];
    this.definitions.push(`(declare-const ${name} ${sort}) (assert (= ${name} ${smt}))`);
    return () => this.#values.get(name)?.replace(/^\(- (\d+)\)$/, '-$1') ?? '?';
  }

  read(model: string): void {
    const lines = [...model.matchAll(/^(asked\.\d+) -> (.+)$/gm)];
    this.#values = new Map(lines.map(([, name = '', value = '']) => [name, value]));
  }

  /** The value as TLC writes it. A `?` is a value that the module does not name, such as `s[0]`. */
  show(value: Value): () => string {
    switch (value.kind) {
      case 'set': return () => '?';
      case 'function': {
        const parts = EXAMPLE_NODES.map((node) => ({ node, text: this.show(value.at({ kind: 'node', smt: node })) }));
        return () => `(${parts.map(({ node, text }) => `${node} :> ${text()}`).join(' @@ ')})`;
      }
      case 'sequence': {
        const length = this.ask(int(value.length));
        const entries = ['1', '2', '3'].map((index) => this.show(value.at(int(index))));
        return () => `<<${entries.slice(0, Number(length())).map((entry) => entry()).join(', ')}>>`;
      }
      default: {
        const answer = this.ask(value);
        if (value.kind !== 'string') return () => value.kind === 'bool' ? answer().toUpperCase() : answer();
        return () => JSON.stringify(this.#smt.textOf(answer())) ?? '?';
      }
    }
  }
}
