/** What the scenarios of both models are put together from: keys, the first entry, and the check at the end. */
import { INVARIANTS, type Expected, type Invariant, type NodeName, type Payload, type ScenarioCheckSpec, type ScenarioFile } from '../suite/scenarios/schema.js';

export { bootstrapOf } from '../suite/scenarios/beginning.js';

export type ScenarioSteps = ScenarioFile['steps'];
export type ScenarioStep = ScenarioSteps[number];

/** The one check of a scenario that a model has made. */
export const CHECK = 'as-designed';

/** What a model makes of a scenario. */
export type Made = Pick<ScenarioFile, 'level' | 'keys' | 'entries' | 'steps' | 'suspends'>;

export const KEYS = { 'storage-1': 7, 'raft-1': 8 } as const;

export const cutoverOf = (key: string): Payload => ({ cutover: { key, proposer: { node: 'n1', epoch: 0 } } });

/** A check that says of the nodes what an invariant says of the model. */
export const checkOf = (breaks: Invariant, says: string, expect: Expected, ...or: readonly Expected[]): ScenarioCheckSpec =>
  ({ check: CHECK, clause: INVARIANTS[breaks].clause, says, ...or.length === 0 ? { expect } : { any_of: [expect, ...or] } });

/** The nodes of a model are called as those of a scenario are. */
export const nodeName = (name: string): NodeName => {
  if (name !== 'n1' && name !== 'n2' && name !== 'n3') throw new Error(`expected the node n1, n2 or n3, got ${name}`);
  return name;
};
