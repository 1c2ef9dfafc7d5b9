/** The queries to the solver: the proof of `Spec => []Safe`, and the evidence that it is not vacuous. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parseModule, type Definitions, type Expression } from '../../../conformance/models/tlc/sany.js';
import { withoutRule, type Rule } from './rules.js';
import type { Answer } from './solver.js';
import { app, refuse } from './terms.js';
import { Translator } from './translator.js';

export interface Obligation {
  readonly claim: string;
  readonly script: string;
  /** Any other answer is a failure, `unknown` too. */
  readonly expected: Exclude<Answer, 'unknown'>;
}

/** `Init /\ [][Next]_vars`, in SANY's names. */
const SPEC = '\\land(Init,[]($SquareAct(Next,vars)))';
function outline(expression: Expression | null | undefined): string {
  if (expression?.kind !== 'application') return '?';
  const { operator, operands } = expression;
  return operands.length === 0 ? operator.name : `${operator.name}(${operands.map(outline).join(',')})`;
}

/** Induction over the steps of `Spec`. A claim is proved if its negation is unsatisfiable. */
export function induction(module: Definitions): Obligation[] {
  if (outline(module.get('Spec')?.body()) !== SPEC) refuse('another Spec than Init /\\ [][Next]_vars');
  const smt = new Translator(module, 'unbounded');
  const implies = (claim: string, premises: string[], conclusion: string): Obligation =>
    ({ claim: `proved: ${claim}`, script: smt.script(...premises, app('not', conclusion)), expected: 'unsat' });
  const inv = smt.formula('Inv');
  const steps = [...smt.actions('Next'), { name: 'stuttering', smt: smt.unchanged('vars') }];
  return [
    implies('Init implies Inv', [smt.formula('Init')], inv),
    ...steps.map((step) => implies(`${step.name} preserves Inv`, [inv, step.smt], smt.formula('Inv', true))),
    implies('Inv implies Safe', [inv], smt.formula('Safe')),
  ];
}

/** There is an initial state, and each action changes some state of the invariant. */
export function enabledness(module: Definitions): Obligation[] {
  const smt = new Translator(module, 'example');
  const possible = (claim: string, ...facts: string[]): Obligation =>
    ({ claim, script: smt.script(...facts), expected: 'sat' });
  const changes = app('not', smt.unchanged('vars'));
  return [
    possible('satisfiable: Init', smt.formula('Init')),
    ...smt.actions('Next').map((action) => possible(`enabled: ${action.name}`, smt.formula('Inv'), action.smt, changes)),
  ];
}

/** Without the rule, its action leads from a state of the invariant to one outside. */
export async function necessity(path: string, rule: Rule): Promise<Obligation> {
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-prove-'));
  try {
    const edited = join(own, basename(path));
    await writeFile(edited, withoutRule(await readFile(path, 'utf8'), rule));
    const smt = new Translator(await parseModule(edited), 'example');
    const action = smt.actions('Next').find(({ name }) => name === rule.action) ?? refuse(`a Next without ${rule.action}`);
    return {
      claim: `needed: without ${rule.name}, ${rule.action} breaks Inv`, expected: 'sat',
      script: smt.script(smt.formula('Inv'), action.smt, app('not', smt.formula('Inv', true))),
    };
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}
