/** The properties of the models: what each says, and which of them a configuration checks. */
import { INVARIANTS as OF_SUITE } from '../suite/scenarios/schema.js';
import type { Configuration } from './configuration.js';
import { INVARIANTS, LIVENESS, models, type InvariantId, type LivenessId, type ModelName } from './models.js';

export type PropertyId = InvariantId | LivenessId;

/** The name of each property in the modules. */
export const TLA_NAMES: Readonly<Record<PropertyId, string>> = { ...INVARIANTS, ...LIVENESS };

/** The numbered invariants have their sentences in the suite. */
const SENTENCES: Readonly<Record<Exclude<PropertyId, keyof typeof OF_SUITE>, string>> = {
  'nonce-once': 'a node never encrypts two entries with the same key and nonce',
  'fresh-epoch': 'every start of a node uses a higher epoch than the start before it',
  'type-ok': 'every variable has a value of its type',
  'election-safety': 'a term has at most one leader',
  'log-matching': 'two logs with the same term at an index are equal up to that index',
  'leader-completeness': 'the leader of a later term has every committed entry',
  'committed-stays': 'a quorum keeps every committed entry',
  'gate-opens': 'a closed gate eventually opens, so writes are never blocked forever',
  'caller-answered': 'every call of the cutover eventually gets an answer',
  'leader-writes': 'after the cutover, a leader can eventually write',
  'cuts-over': 'with a live quorum and a stable leader, every live node eventually records the cutover',
};

export const isLiveness = (id: string): id is LivenessId => Object.hasOwn(LIVENESS, id);
const isNumbered = (id: string): id is keyof typeof OF_SUITE => Object.hasOwn(OF_SUITE, id);

export const sentenceOf = (id: PropertyId): string => isNumbered(id) ? OF_SUITE[id].says : SENTENCES[id];

/** A property by its id, or by its name in the modules. */
export const propertyNamed = (name: string | null | undefined): PropertyId | undefined =>
  (Object.keys(TLA_NAMES) as PropertyId[]).find((id) => id === name || TLA_NAMES[id] === name);

/** All properties that a model states. */
export function propertiesOf(name: ModelName): PropertyId[] {
  const { outcomes, restated, liveness } = models[name];
  return [...outcomes, ...restated, ...liveness];
}

/** The properties that TLC checks in a configuration: ids, or names that a module defines. */
export function checkedBy({ asks, withLiveness }: Configuration): readonly string[] {
  if ('liveness' in asks) return [asks.liveness];
  if ('refines' in asks) return [asks.refines];
  if ('reaches' in asks) return [asks.reaches];
  return withLiveness === undefined ? asks.invariants : [...asks.invariants, withLiveness];
}
