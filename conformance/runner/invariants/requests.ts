/** Follows each proposal, cutover call and admin RPC from its arrival to its answer. Pure. */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { CutoverAnswerMessage } from '../../protocol/leader-operations.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';
import type { NodeContext } from './node-context.js';

export type RequestStep = Extract<Step, { op: 'propose' | 'cutover.begin' | 'admin' | 'members.add' }>;
export type AdminAnswer = Extract<AdminNextMessage, { is: 'answer' }>;

export interface Request {
  readonly step: RequestStep;
  /** The payload of a proposal, as hex. */
  readonly payload: string | null;
  /** The node's situation when the request arrived. */
  readonly arrival: {
    readonly applied: bigint; readonly commit: bigint; readonly noOp: Standing | null;
    readonly members: readonly string[];
  };
  /** The id of a proposal's ticket. */
  readonly ticket: string | undefined;
  /** The entries that the node has appended for it. An RPC may register its leader first. */
  readonly entries: Standing[];
  /** What an RPC has last said that it needs. */
  next: AdminNextMessage | undefined;
  /** The members whose reports the last step has delivered. */
  reporters: readonly string[];
  /** It may still be running. A cutover goes on after its caller has left. */
  isOpen: boolean;
  /** It runs the barrier, and has not been seen to finish it. */
  holdsGate: boolean;
  /** Its caller has cancelled, Raft has dropped its entry, or the node's role has changed. */
  isInterrupted: boolean;
}

/** The requests of each node since its start, by their names. */
export class Requests {
  readonly #byNode = new Map<string, Map<string, Request>>();

  of(node: string): Request[] {
    return [...this.#byNode.get(node)?.values() ?? []];
  }

  /** @returns the request that the moment begins or continues */
  take(moment: Moment, step: Step, context: NodeContext): Request | undefined {
    const { node, op, outcome, made } = moment;
    const own = (op === 'open' ? undefined : this.#byNode.get(node)) ?? new Map<string, Request>();
    this.#byNode.set(node, own);
    if (['role', 'snapshot.install', 'transfer'].includes(op) && 'ok' in outcome) {
      for (const request of own.values()) request.isInterrupted = true;
    }
    closeAnswered(own.values(), moment);

    const name = 'ticket' in step ? step.ticket : 'call' in step ? step.call : undefined;
    // The suite commits and applies within a step, if the leader puts its request off.
    if (name === undefined || op === 'commit' || op === 'apply') return undefined;
    if (begins(step)) own.set(name, arrivalOf(moment, step, context));
    const request = own.get(name);
    if (request === undefined) return undefined;
    if (made !== null) request.entries.push(made);
    if (['cancel', 'drop', 'cutover.drop', 'cutover.expire', 'admin.expire'].includes(op)) request.isInterrupted = true;
    follow(request, moment, step);
    return request;
  }
}

/** The answer with which an RPC or a join ends in this moment, or has ended before. */
export function adminAnswerIn({ outcome }: Moment): AdminAnswer | undefined {
  const { next } = (outcome['ok'] ?? {}) as { readonly next?: AdminNextMessage };
  return next?.is === 'answer' ? next : undefined;
}

export const rpcOf = ({ step }: Request): string | undefined => 'rpc' in step ? step.rpc : undefined;

const begins = (step: Step): step is RequestStep =>
  'op' in step && ['propose', 'cutover.begin', 'admin', 'members.add'].includes(step.op);

function arrivalOf({ outcome, proposed, commit }: Moment, step: RequestStep, context: NodeContext): Request {
  const { applied, noOp, members } = context;
  const { ticket } = (outcome['ok'] ?? {}) as { readonly ticket?: string };
  return {
    step, payload: proposed, arrival: { applied, commit, noOp, members }, ticket, entries: [],
    next: undefined, reporters: [], isOpen: 'ok' in outcome, holdsGate: false, isInterrupted: noOp === null,
  };
}

/** Only a state shows that a proposal has its answer. */
function closeAnswered(requests: Iterable<Request>, { states }: Moment): void {
  const tickets = states.at(-1)?.tickets;
  if (tickets === undefined) return;
  const open =
    new Set(tickets.flatMap(({ ticket, state }) => state === 'accepted' || state === 'admitted' ? ticket : []));
  for (const request of requests) if (request.ticket !== undefined) request.isOpen = open.has(request.ticket);
}

function follow(request: Request, { op, outcome }: Moment, step: Step): void {
  const { next, phase, answer } = (outcome['ok'] ?? {}) as {
    readonly next?: AdminNextMessage; readonly phase?: string; readonly answer?: CutoverAnswerMessage;
  };
  const asked = request.next?.is === 'probes' ? request.next.members : [];
  request.reporters = op !== 'capability' ? [] : 'of' in step && step.of !== undefined ? [step.of] : asked;
  request.next = next ?? request.next;

  if (next?.is === 'waits' && next.cutover !== undefined) request.holdsGate = true;
  if (phase !== undefined) request.holdsGate = phase !== 'idle';
  if (next?.is === 'answer' || next?.is === 'forward') request.isOpen = false;
  if (request.step.op === 'cutover.begin' && answer !== undefined) request.isOpen = false;
  // An RPC that has been refused has ended its barrier too.
  if (next?.is === 'answer' && next.outcome !== 'unknown' && !request.isInterrupted) request.holdsGate = false;
}
