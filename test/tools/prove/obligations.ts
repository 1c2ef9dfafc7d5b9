/** The queries to the solver: the proof of `Spec => []Safe`, and the evidence that it is not vacuous. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { parseModule, type Module } from '../../../conformance/models/tlc/sany.js';
import { withoutRule, type Rule } from './rules.js';
import type { Answer } from './solver.js';
import { app, refuse } from './terms.js';
import { conditionsOf } from './theorem.js';
import { Translator } from './translator.js';

/** Premises, and the definition that must follow from them; with `primed`, in the next state. */
export interface Implication {
  readonly premises: (smt: Translator) => string[];
  readonly goal: string;
  readonly primed: boolean;
}

export interface Obligation {
  readonly claim: string;
  readonly script: string;
  /** Any other answer is a failure, `unknown` too. */
  readonly expected: Exclude<Answer, 'unknown'>;
  /** What it proves, for the diagnosis of a failure. */
  readonly implication?: Implication;
}

/** Induction over the steps of `Spec`. A claim is proved if its negation is unsatisfiable. */
export function induction(module: Module): Obligation[] {
  const conditions = conditionsOf(module);
  const implies = (claim: string, facts: Implication['premises'], goal: string, primed = false): Obligation => {
    const premises = (smt: Translator): string[] => [...conditions.map((one) => smt.formula(one)), ...facts(smt)];
    const smt = new Translator(module, 'unbounded');
    const script = smt.script(...premises(smt), app('not', smt.formula(goal, primed)));
    return { claim: `proved: ${claim}`, script, expected: 'unsat', implication: { premises, goal, primed } };
  };
  const preserves = (name: string, step: (smt: Translator) => string): Obligation =>
    implies(`${name} preserves Inv`, (smt) => [smt.formula('Inv'), step(smt)], 'Inv', true);
  const actions = new Translator(module, 'unbounded').actions('Next');
  return [
    implies('Init implies Inv', (smt) => [smt.formula('Init')], 'Inv'),
    ...actions.map(({ name, formula }) => preserves(name, (smt) => smt.formula(formula))),
    preserves('stuttering', (smt) => smt.unchanged('vars')),
    implies('Inv implies Safe', (smt) => [smt.formula('Inv')], 'Safe'),
  ];
}

/**
 * The condition of the theorem allows an initial state, and each action changes some state of the invariant.
 * The condition may exclude an action, so the actions are tried without it.
 */
export function enabledness(module: Module): Obligation[] {
  const smt = new Translator(module, 'example');
  const possible = (claim: string, ...facts: string[]): Obligation =>
    ({ claim, script: smt.script(...facts), expected: 'sat' });
  const changes = app('not', smt.unchanged('vars'));
  return [
    possible('satisfiable: Init', ...conditionsOf(module).map((one) => smt.formula(one)), smt.formula('Init')),
    ...smt.actions('Next').map(({ name, formula }) =>
      possible(`enabled: ${name}`, smt.formula('Inv'), smt.formula(formula), changes)),
  ];
}

/** Without each rule, its action leads from a state of the invariant to one outside. */
export async function necessity(path: string, rules: readonly Rule[]): Promise<Obligation[]> {
  if (rules.length === 0) return [];
  const source = await readFile(path, 'utf8');
  const variants = await parseVariants(path, rules.map((rule) => withoutRule(source, rule)));
  return rules.map((rule, at) => {
    const smt = new Translator(variants(at), 'example');
    const action = smt.actions('Next').find(({ name }) => name === rule.action) ?? refuse(`a Next without ${rule.action}`);
    return {
      claim: `needed: without ${rule.name}, ${rule.action} breaks Inv`, expected: 'sat',
      script: smt.script(smt.formula('Inv'), smt.formula(action.formula), app('not', smt.formula('Inv', true))),
    };
  });
}

/** Parses edited texts of a module in one run of SANY. They must keep its constants and variables. */
export async function parseVariants(path: string, texts: readonly string[]): Promise<(at: number) => Module> {
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-prove-'));
  try {
    const name = basename(path, '.tla');
    for (const [at, text] of texts.entries()) {
      await writeFile(join(own, `Variant${at}.tla`), text.replace(/MODULE +\w+/, `MODULE Variant${at}`));
    }
    const instances = texts.map((_, at) => `V${at} == INSTANCE Variant${at}\n`).join('');
    await writeFile(join(own, 'Variants.tla'), `---- MODULE Variants ----\nEXTENDS ${name}\n${instances}====\n`);
    const all = await parseModule(join(own, 'Variants.tla'), [resolve(dirname(path))]);
    return (at) => all.imported(`Variant${at}`);
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}
