/** Which rules a model reads. Every model declares all switches, but its definitions use only some of them. */
import { readFileSync } from 'node:fs';
import { MODELLED, type ModelledRule } from '../../spec/rule-switches.js';
import { modelSwitch } from '../../spec/rules.js';
import { INVARIANTS, LIVENESS, models, type ModelName } from './models.js';
import { flatten, withoutComments } from './tlc/flatten.js';

/** A definition begins in the first column, and goes on in indented lines. */
const DEFINITION = /^(\w+)(?:\([^)]*\))? *==(.*(?:\n+ .*)*)/gm;

/** Apply names these for a leader and its calls, which the model `dispatch` does not have. */
const LEADER_ONLY = ['Deposed', 'EndCalls'];

const namesIn = (text: string): string[] => text.match(/\w+/g) ?? [];

/**
 * The rules whose switches occur in the specification or the properties of a model, directly or through definitions.
 *
 * @param extension a module of the user. Whatever it names counts as read.
 */
export function rulesRead(name: ModelName, extension?: string): ModelledRule[] {
  const { module, outcomes, restated, liveness } = models[name];
  const bodies = new Map([...flatten(module).matchAll(DEFINITION)].map(([, defined, body = '']) => [defined, body]));
  if (name === 'dispatch') for (const one of LEADER_ONLY) bodies.delete(one);
  const reached = new Set([
    'Spec', ...[...outcomes, ...restated].map((id) => INVARIANTS[id]), ...liveness.map((id) => LIVENESS[id]),
    ...extension === undefined ? [] : namesIn(withoutComments(readFileSync(extension, 'utf8'))),
  ]);
  // The loop also visits the names that it adds.
  for (const one of reached) for (const used of namesIn(bodies.get(one) ?? '')) reached.add(used);
  return MODELLED.filter((rule) => reached.has(modelSwitch(rule)));
}
