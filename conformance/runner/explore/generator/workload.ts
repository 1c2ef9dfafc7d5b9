/** The interface that a real leader and the suite as a leader share. */
import type { NodeName } from '../../../suite/scenarios/schema.js';
import type { Steps } from './simulation.js';

/** What a term's leader is asked to append. `on` is the node that has its log. */
export interface Workload {
  write(on: NodeName): Steps;
  lease(on: NodeName): Steps;
  bootstrap(on: NodeName): Steps;
  rotation(on: NodeName): Steps;
  storageCutover(on: NodeName): Steps;
  cutover(on: NodeName): Steps;
  /** Dozens or hundreds of writes at once. */
  burst(on: NodeName): Steps;
  /** Any request, from a subset that is fixed for the history. */
  anything(on: NodeName): Steps;
}

export type Task = keyof Workload;

export type Action = (on: NodeName) => Steps<unknown>;
