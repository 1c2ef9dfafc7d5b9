/** The properties of the models: what each says, and which of them a configuration checks. */
import { INVARIANTS as OF_SUITE } from '../suite/scenarios/schema.js';
import type { Configuration } from './configuration.js';
import { models, TLA_NAMES, type ModelName, type PropertyId } from './models.js';

/** The numbered invariants have their sentences in the suite. */
const SENTENCES: Readonly<Record<Exclude<PropertyId, keyof typeof OF_SUITE>, string>> = {
  'nonce-once': 'a node never encrypts two entries with the same key and nonce',
  'fresh-epoch': 'every start of a node uses a higher epoch than the start before it',
  'epoch-not-reused': 'a process never has the key and epoch with which the previous process of its node ended',
  'key-follows-log': 'the active raft key in a sidecar is the one that the log has at the applied index of that sidecar',
  'type-ok': 'every variable has a value of its type',
  'election-safety': 'a term has at most one leader',
  'log-matching': 'two logs with the same term at an index are equal up to that index',
  'leader-completeness': 'the leader of a later term has every committed entry',
  'committed-stays': 'a quorum keeps every committed entry',
  'payloads-applied': 'a replica can apply its next committed entry, passes each decodable payload to the state '
    + 'machine, and halts at a damaged entry',
  'applied-in-order': 'the applied index moves by one entry, or to the end of a snapshot',
  'only-leases-replayed': 'a restart keeps the applied index, and applies the leases below it again, and nothing else',
  'writes-resume': 'after the cutover, every leader that has applied its no-op accepts writes, unless a bound stops it',
  'accepted-writes-appended': 'a leader appends each proposal that it has accepted, '
    + 'except an admin proposal that the cutover entry overtakes',
  'leader-serves': 'between calls, a leader accepts proposals and the next call, and counts no write that has returned',
  'answers-are-true': 'each answer of a cutover call is true of the log, and a call that has ended has one',
  'call-succeeds': 'a cutover call that has begun answers "applied", unless there is a timeout, a crash, '
    + 'a key rotation or a lost term',
  'catches-up': 'a replica eventually applies every committed entry, and a leader its whole log',
  'gate-opens': 'a closed gate eventually opens, so writes are never blocked forever',
  'caller-answered': 'every cutover call and every accepted proposal eventually gets an answer',
  'leader-writes': 'after the cutover, a leader can eventually write',
  'cuts-over': 'with a live quorum and a stable leader, every live node eventually records the cutover',
};

const isNumbered = (id: string): id is keyof typeof OF_SUITE => Object.hasOwn(OF_SUITE, id);

export const sentenceOf = (id: PropertyId): string => isNumbered(id) ? OF_SUITE[id].says : SENTENCES[id];

/** A property by its id, or by its name in the modules. */
export const propertyNamed = (name: string | null | undefined): PropertyId | undefined =>
  (Object.keys(TLA_NAMES) as PropertyId[]).find((id) => id === name || TLA_NAMES[id] === name);

/** All properties that a model states. */
export function propertiesOf(name: ModelName): PropertyId[] {
  const { outcomes, restated, progress, liveness } = models[name];
  return [...outcomes, ...restated, ...progress, ...liveness];
}

/** The properties that TLC checks in a configuration: ids, or names that a module defines. */
export function checkedBy({ asks, withLiveness, alsoChecks = [] }: Configuration): readonly string[] {
  return [...askedBy(asks), ...alsoChecks, ...withLiveness === undefined ? [] : [withLiveness]];
}

function askedBy(asks: Configuration['asks']): readonly string[] {
  if ('liveness' in asks) return [asks.liveness];
  if ('refines' in asks) return [asks.refines];
  if ('reaches' in asks) return [asks.reaches];
  return asks.invariants;
}
