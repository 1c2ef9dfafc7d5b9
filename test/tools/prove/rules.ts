/** The rules and assumptions of the proved modules, each as the edit that drops it. So they need no switches. */
import { join } from 'node:path';
import { MODULES } from '../../../conformance/models/models.js';

export const MODULE = join(MODULES, 'DispatchSafety.tla');
export const BARRIER = join(MODULES, 'QuiescenceBarrier.tla');

export interface Rule {
  readonly name: string;
  /** The action that breaks the invariant without the rule. */
  readonly action: string;
  /** A text that occurs once in the module, and what replaces it. */
  readonly text: string;
  readonly without: string;
}

const rule = (name: string, action: string, text: string, without = 'TRUE'): Rule => ({ name, action, text, without });

export const RULES: readonly Rule[] = [
  rule('applied-entries-stay', 'Replicate', 'applied[n] <= k /\\ Holds(m, applied[n])'),
  rule('recorded-entry-stays', 'Replicate', 'recorded[n] <= k /\\ Holds(m, recorded[n])'),
  rule('leader-completeness', 'Commit', 'Holds(n, Len(committed))'),
  rule('append-behind-none', 'Propose', 'log[n][i] # "cutover"'),
  rule('one-cutover-entry', 'Propose', 'form = "cutover" => recorded[n] = 0'),
  rule('sealed-when-applied', 'Propose', 'form = "plain" => recorded[n] = 0'),
  rule('plain-until-applied', 'Propose', 'form = "sealed" => recorded[n] # 0'),
  rule('unset-is-infinity', 'Apply', '== recorded[n] # 0', '== TRUE'),
  rule('strict-greater', 'Apply', 'i > recorded[n]', 'i >= recorded[n]'),
  rule('apply-only-committed', 'Apply', 'Holds(n, i)'),
  rule('sidecar-before-store', 'Apply',
    'recorded\' = IF log[n][i] = "cutover" THEN [recorded EXCEPT ![n] = i] ELSE recorded',
    'recorded\' \\in {IF log[n][i] = "cutover" THEN [recorded EXCEPT ![n] = i] ELSE recorded, recorded}'),
  rule('snap-adopts-cutover', 'Install', 'recorded[m] \\in 1..k', 'FALSE'),
  rule('snap-waits-for-cutover', 'Install', 'recorded[m] \\in 1..k', 'recorded[m] # 0'),
];

/** The six steps of the barrier. Without its rule, a step only advances the phase. */
export const STEPS: readonly Rule[] = [
  rule('barrier-blocks', 'Step1Block', 'gate\' = "closed"', 'gate\' = gate'),
  rule('drain', 'Step2Drain', '    /\\ inFlight = NoWrites\n', ''),
  rule('barrier-proposes', 'Step3Propose', 'log\' = Append(log, "cutover")', 'log\' = log'),
  rule('waits-for-apply', 'Step4Wait', '    /\\ CutoverUpTo(applied)\n', ''),
  rule('barrier-switches', 'Step5Switch', 'wrap\' = TRUE', 'wrap\' = wrap'),
  rule('barrier-opens', 'Step6Open', '    /\\ gate\' = "open"\n', '    /\\ gate\' = gate\n'),
];

const BARRIER_RULES: readonly Rule[] = [
  rule('gate-users', 'AcceptWrite', 'gate = "open" /\\ inFlight[c] = "none"', 'inFlight[c] = "none"'),
  ...STEPS,
];

/** The modules that `npm run prove` proves, with their rules. */
export const PROVED: ReadonlyMap<string, readonly Rule[]> = new Map([[MODULE, RULES], [BARRIER, BARRIER_RULES]]);

/** The text of the module without a rule. */
export function withoutRule(module: string, { name, text, without }: Rule): string {
  const parts = module.split(text);
  if (parts.length === 2) return parts.join(without);
  throw new Error(`rule ${name}: expected "${text}" once in the module, got it ${parts.length - 1} times; `
    + 'correct its row in test/tools/prove/rules.ts');
}
