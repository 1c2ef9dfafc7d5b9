/**
 * The directives of a configuration of TLC, so far as it has to be known what a run would be asked.
 *
 * Input: the text of a `.cfg`. Output: the words behind each directive, comments left out.
 */
import { lexConfig } from './config-lexer.js';

const DIRECTIVES = {
  SPECIFICATION: 'SPECIFICATION', INIT: 'INIT', NEXT: 'NEXT', SYMMETRY: 'SYMMETRY', VIEW: 'VIEW', ALIAS: 'ALIAS', POSTCONDITION: 'POSTCONDITION',
  CONSTANT: 'CONSTANT', CONSTANTS: 'CONSTANT', INVARIANT: 'INVARIANT', INVARIANTS: 'INVARIANT', PROPERTY: 'PROPERTY', PROPERTIES: 'PROPERTY',
  CONSTRAINT: 'CONSTRAINT', CONSTRAINTS: 'CONSTRAINT', ACTION_CONSTRAINT: 'ACTION_CONSTRAINT', ACTION_CONSTRAINTS: 'ACTION_CONSTRAINT',
  CHECK_DEADLOCK: 'CHECK_DEADLOCK',
} as const;
export type Directive = (typeof DIRECTIVES)[keyof typeof DIRECTIVES];

export type Config = ReadonlyMap<Directive, readonly string[]>;

export function readConfig(text: string): Config {
  const config = new Map<Directive, string[]>();
  let words: string[] = [];
  for (const word of lexConfig(text).words) {
    if (!Object.hasOwn(DIRECTIVES, word)) {
      words.push(word);
      continue;
    }
    const directive = DIRECTIVES[word as keyof typeof DIRECTIVES];
    words = config.get(directive) ?? [];
    config.set(directive, words);
  }
  return config;
}

/** The text of a configuration that says the same. */
export const configText = (config: Config): string => [...config].filter(([, words]) => words.length > 0).map(([directive, words]) => `${directive} ${words.join(' ')}\n`).join('');

/** The invariants and properties that it names. */
export const checkedIn = (config: Config): string[] =>
  [...config.get('INVARIANT') ?? [], ...config.get('PROPERTY') ?? []];

const NARROWING = ['CONSTRAINT', 'ACTION_CONSTRAINT', 'VIEW', 'SYMMETRY'] as const;

/** What makes TLC leave out states, or take several for one: `CONSTRAINT Bound`. */
export const narrowingIn = (config: Config): string[] =>
  NARROWING.flatMap((directive) => (config.get(directive) ?? []).map((name) => `${directive} ${name}`));

/** For each `Name <- Other`, the definition that replaces the name. */
export function overridesIn(config: Config): ReadonlyMap<string, string> {
  const constants = (config.get('CONSTANT') ?? []).join(' ');
  return new Map([...constants.matchAll(/(\w+) ?<- ?(\w+)/g)].map(([, name = '', other = '']) => [name, other]));
}

/** TLC looks for deadlocks unless it is told not to. */
export const looksForDeadlocks = (config: Config): boolean => config.get('CHECK_DEADLOCK')?.at(-1) !== 'FALSE';
