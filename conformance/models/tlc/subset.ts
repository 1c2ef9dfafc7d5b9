/**
 * What the second checker passes over in silence, or takes for something else than the language has it. Each of these would make its answer
 * worth nothing, so each is refused. What it refuses itself is not listed here.
 */
import { readConfig, type Directive } from './config.js';

/** Directives that it ignores, or carries out otherwise than TLC. */
const DIRECTIVES: Readonly<Partial<Record<Directive, string>>> = {
  PROPERTY: 'its answers about liveness are not reliable',
  SYMMETRY: 'it counts other states than TLC',
  CONSTRAINT: 'it does not check the invariants of excluded states',
  ACTION_CONSTRAINT: 'it ignores that', VIEW: 'it does not know that', ALIAS: 'it does not know that', POSTCONDITION: 'it does not know that',
};

/** One sentence for each thing outside of what it can be relied on for. */
export function outsideSubset(module: string, config: string): string[] {
  const directives = readConfig(config);
  const problems = Object.entries(DIRECTIVES).flatMap(([directive, why]) => directives.has(directive as Directive) ? [`${directive}: ${why}`] : []);
  if (directives.get('CONSTANT')?.some((word) => word.includes('<-')) === true) problems.push('<- in a configuration: it ignores that');

  const definitions = [...module.matchAll(/^(\w+)(?:\([^)]*\))?\s*==([^]*?)(?=^\w+(?:\([^)]*\))?\s*==|^={4})/gm)].map(([, name = '', body = '']) => ({ name, body }));
  const given = new Map([...(directives.get('CONSTANT') ?? []).join(' ').matchAll(/(\w+) = (\w+)/g)].map(([, name = '', value = '']) => [name, value]));
  const seen = new Set<string>();
  for (const { name, body } of definitions) {
    if (seen.has(name)) problems.push(`${name} is defined twice: only the last definition counts`);
    seen.add(name);
    // A name that stands for another constant may have the same value.
    if (given.has(name) && given.get(name) !== given.get(body.trim())) problems.push(`${name} is defined, and has another value in the configuration: it ignores that`);
    if (/\b(Nat|Int)\b/.test(body)) problems.push(`${name} names Nat or Int: they end at 100`);
    if (name === 'Spec' && /\b[WS]F_/.test(body)) problems.push('Spec has fairness: it applies that to every run');
    if (!directives.has('INVARIANT') && /^(Inv|TypeOK|NotSolved)/.test(name)) problems.push(`${name} is not in the configuration: without an INVARIANT there, it checks that one too`);
  }
  return problems;
}
