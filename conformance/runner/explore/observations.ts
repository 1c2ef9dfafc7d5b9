/** The operations of a play by step, each with its normalised answer and state. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Moment } from '../cluster/played.js';
import { normalizeAnswer, normalizeState, type Fields } from './normalize.js';
import type { Trace } from './player.js';

export interface Observation {
  readonly moment: Moment;
  readonly answer: Fields;
  /** Null if the runner has not asked for a state after this operation. */
  readonly state: Fields | null;
  /** The last state that the node has reported. */
  readonly lastState: StateMessage | undefined;
  /** The names of the node's tickets that are accepted, and not yet appended. */
  readonly accepted: readonly string[];
}

/** What a node has shown since its start. `tickets` has the name of each ticket by its id. */
interface NodeRun { readonly tickets: Map<string, string>; lastState?: StateMessage; accepted: string[] }

/** By the number of a step. A step that appends, commits and applies has an observation for each. */
export function observationsOf({ played, followed, hello }: Trace): ReadonlyMap<number, readonly Observation[]> {
  const byStep = new Map<number, Observation[]>();
  const nodes = new Map<string, NodeRun>();
  for (const moment of played.moments) {
    const { op, outcome } = moment;
    const known = op === 'open' ? undefined : nodes.get(moment.node);
    const node: NodeRun = known ?? { tickets: new Map(), accepted: [] };
    nodes.set(moment.node, node);
    const step = followed[moment.step - 1]?.step;
    const { ticket } = (outcome['ok'] ?? {}) as { readonly ticket?: string };
    if (op === 'propose' && ticket !== undefined && step !== undefined && 'ticket' in step) {
      node.tickets.set(ticket, step.ticket);
      node.accepted = [...node.accepted, step.ticket];
    }
    const reported = moment.states.at(-1);
    const state = reported === undefined ? null : normalizeState(reported, node.tickets);
    if (reported !== undefined) node.lastState = reported;
    const tickets = state?.['tickets'] as Fields | undefined;
    node.accepted = node.accepted.filter((name) =>
      (tickets?.[name] ?? 'accepted') === 'accepted' && moment.made?.by !== name);

    const answer = normalizeAnswer(outcome, op, hello.reasons);
    const observation = { moment, answer, state, lastState: node.lastState, accepted: node.accepted };
    byStep.set(moment.step, [...byStep.get(moment.step) ?? [], observation]);
  }
  return byStep;
}

/** The fields of an answer `ok`; none for any other. */
export const okIn = ({ answer }: Observation): Fields => (answer['ok'] ?? {}) as Fields;

/** The reasons with which a request is refused, or with which an RPC or a cutover call ends. */
export function refusalIn(observation: Observation): readonly string[] {
  const refusal = (observation.answer['refused'] ?? okIn(observation)['answer'] ?? okIn(observation)) as Fields;
  return (refusal['reasons'] ?? []) as readonly string[];
}
