/**
 * A store is not blamed for what its older kit omits. The runner makes up for these faults of released Go kits:
 *
 * 1. Up to 0.6.0, a node still leads after it has installed a snapshot. The runner ends the term, as a Raft core does.
 * 2. Up to 0.10.0, without `Decides.Outcomes`, a write whose entry an install has replaced is `done` although the store
 *    returned an error. The runner reads that as `unknown`.
 * 3. Up to 0.6.0, the replay after a start asks the store for entries that a compaction has removed since. If the store
 *    fails at that, the rest of the scenario is not run.
 */
import type { Sessions } from '../../driver/process/sessions.js';
import type { HelloReply } from '../../protocol/messages.js';
import type { AppliedMessage, OperationName, StateMessage } from '../../protocol/operations.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { Stop, Told } from './answers.js';

type Args = Readonly<Record<string, unknown>>;

/** The nodes of one scenario. */
export interface KitPort {
  send(op: OperationName, args: Args, node: string): Promise<Told>;
  /** Records the excuse `old-kit` for the last reply. */
  excuse(stop: Stop): void;
}

const UPDATE = 'Run cutcheck init --update';

const REPLAY_OF_REMOVED_ENTRIES =
  `the Go kit of 0.6.0 or earlier replays entries that a compaction has removed. ${UPDATE}`;

/** Their answer to `state` on a node that was never opened. */
const FAULT_OF_NAMELESS_KIT =
  'state: the node n1 is not open (if this is a refusal of the store, add the error to Reasons)';

const probes = new WeakMap<Sessions, boolean>();

/**
 * The Go kits up to 0.6.0 do not name themselves. They differ from an adapter without a kit in the words of one fault.
 *
 * @throws NotDriven, Interrupted
 */
async function hasNamelessGoKit(sessions: Sessions): Promise<boolean> {
  const { implementation, kit, caps, level } = (await sessions.current()).hello;
  if (implementation.language !== 'Go' || kit !== undefined || caps.includes('race') || level === 'L0') return false;
  if (!probes.has(sessions)) {
    const answer = await sessions.probe('state', 'n1');
    const fault = answer.kind === 'reply' && 'fault' in answer.reply ? answer.reply.fault : undefined;
    probes.set(sessions, fault?.message === FAULT_OF_NAMELESS_KIT);
  }
  return probes.get(sessions) === true;
}

/** From 0.11.0 on, the kit of a leader declares `preempt.pairs`. */
function inventsAcknowledgements(hello: HelloReply, isNameless: boolean): boolean {
  const infersOutcomes = hello.kit?.name === 'Go kit' && hello.kit.clauses?.includes('repair/honest-outcomes') === true;
  return hello.level === 'L2' && !hello.caps.includes('preempt.pairs') && (infersOutcomes || isNameless);
}

/** Tells the user to update a kit that has one of the faults. @throws NotDriven, Interrupted */
export async function olderKitNotes(sessions: Sessions): Promise<string[]> {
  const { hello } = await sessions.current();
  const isNameless = await hasNamelessGoKit(sessions);
  const installs = hello.level === 'L2' && hello.caps.includes('snapshot');
  if (isNameless && (installs || hello.caps.includes('compact'))) {
    return [`the adapter has the Go kit of 0.6.0 or earlier, which does not end the term at a snapshot \
install, and replays entries that a compaction has removed. The store is not blamed for that. ${UPDATE}`];
  }
  if (installs && inventsAcknowledgements(hello, isNameless)) {
    return [`this Go kit reports a write as acknowledged if a snapshot install has replaced it. The store is not \
blamed for that. ${UPDATE}`];
  }
  return [];
}

/** What is known of a node since its start. */
interface Start {
  /** The tickets whose entries an installed snapshot covers. */
  readonly covered: Set<string>;
  commit: bigint;
  isReplayOver: boolean;
  /** A compaction has removed the entries up to here before the replay had reached them. */
  unreplayed: bigint;
}

const newStart = (): Start => ({ covered: new Set(), commit: 0n, isReplayOver: false, unreplayed: 0n });

/** Stands between the runner and the nodes of one scenario. */
export class OlderKit {
  readonly #isNameless: boolean;
  readonly #port: KitPort;
  readonly #starts = new Map<string, Start>();

  /** Null if the adapter has none of the faults. It may replace the running process. @throws NotDriven, Interrupted */
  static async of(sessions: Sessions, port: KitPort): Promise<OlderKit | null> {
    const { hello } = await sessions.current();
    const isNameless = await hasNamelessGoKit(sessions);
    return isNameless || inventsAcknowledgements(hello, isNameless) ? new OlderKit(isNameless, port) : null;
  }

  private constructor(isNameless: boolean, port: KitPort) {
    this.#isNameless = isNameless;
    this.#port = port;
  }

  async ask(op: OperationName, args: Args, node: string): Promise<Told> {
    if (op === 'open') this.#starts.set(node, newStart());
    const start = this.#starts.get(node);
    if (start === undefined) return this.#port.send(op, args, node);
    const told = await (op === 'snapshot.install' ? this.#install(args, node, start) : this.#port.send(op, args, node));
    if (op === 'state') return withoutInventedAcknowledgements(told, start);
    if (start.isReplayOver || !this.#isNameless) return told;
    if (op === 'apply' && start.unreplayed > 0n && failsUpTo(told, start.unreplayed)) {
      this.#port.excuse('stop' in told ? told.stop : { kind: 'halted', got: REPLAY_OF_REMOVED_ENTRIES });
      return { stop: { kind: 'not-run', permittedBy: 'old-kit', got: REPLAY_OF_REMOVED_ENTRIES } };
    }
    if (okOf(told) !== undefined) await this.#followReplay(op, args, told, node, start);
    return told;
  }

  async #install(args: Args, node: string, { covered }: Start): Promise<Told> {
    const before = await this.#port.send('state', {}, node);
    const state = okOf<StateMessage>(before);
    if (state === undefined) return before;
    const told = await this.#port.send('snapshot.install', args, node);
    if (okOf(told) === undefined) return told;

    for (const { ticket, state: phase, index } of state.tickets ?? []) {
      if (phase === 'admitted' && BigInt(index ?? 0) <= BigInt(String(args['index']))) covered.add(ticket);
    }
    if (!this.#isNameless || state.role?.is !== 'leader') return told;
    const stepDown = await this.#port.send('role', { is: 'follower' }, node);
    return 'outcome' in stepDown ? told : stepDown;
  }

  async #followReplay(op: OperationName, args: Args, told: Told, node: string, start: Start): Promise<void> {
    const indexOf = (value: unknown): bigint => BigInt(String(value));
    if (op === 'commit' && indexOf(args['to']) > start.commit) start.commit = indexOf(args['to']);
    if (op === 'compact') {
      const state = okOf<StateMessage>(await this.#port.send('state', {}, node));
      start.unreplayed = BigInt(state?.applied ?? 0);
    }
    if (op === 'snapshot.install') start.isReplayOver = true;
    if (op !== 'apply') return;
    const { applied = '0', results = [] } = okOf<{ applied?: string; results: AppliedMessage[] }>(told) ?? {};
    const reach = [start.commit, indexOf(args['to'] ?? start.commit)];
    const hasReachedApplied = args['step'] !== true && reach.every((index) => index >= BigInt(applied));
    start.isReplayOver = hasReachedApplied || results.some(({ outcome }) => outcome === 'apply' || outcome === 'skip');
  }
}

/** The fields of a reply that `Nodes` has validated. */
const okOf = <Ok>(told: Told): Ok | undefined =>
  'outcome' in told && 'ok' in told.outcome ? told.outcome['ok'] as Ok : undefined;

/** The kit lists the reasons of the store's error in `refused`. A ticket without any is the store's success. */
function withoutInventedAcknowledgements(told: Told, { covered }: Start): Told {
  const state = okOf<StateMessage>(told);
  if (state?.tickets === undefined || covered.size === 0) return told;
  const tickets = state.tickets.map((ticket) => {
    const { refused = [], ...rest } = ticket;
    const isInvented = covered.has(ticket.ticket) && ticket.state === 'done' && refused.length > 0;
    return isInvented ? { ...rest, state: 'unknown' } : ticket;
  });
  return { outcome: { ok: { ...state, tickets } } as Outcome };
}

/** A fault has no index, so any counts. */
function failsUpTo(told: Told, index: bigint): boolean {
  if ('stop' in told) return told.stop.kind === 'fault';
  if (!('outcome' in told && 'halted' in told.outcome)) return false;
  return BigInt((told.outcome['halted'] as { readonly index?: string }).index ?? 0) <= index;
}
