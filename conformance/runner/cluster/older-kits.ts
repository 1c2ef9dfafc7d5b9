/**
 * A store is not blamed for what its older kit omits. The runner makes up for these faults of released Go kits:
 *
 * 1. Up to 0.6.0, a node still leads after it has installed a snapshot. The runner ends the term, as a Raft core does.
 * 2. Up to 0.10.0, without `Decides.Outcomes`, a write whose entry an install has replaced is `done` although the store
 *    returned an error. The runner reads that as `unknown`.
 * 3. Up to 0.6.0, the replay after a start asks the store for entries that a compaction has removed since. If the store
 *    fails at that, the rest of the scenario is not run.
 */
import type { HelloReply } from '../../protocol/messages.js';
import type { AppliedMessage, OperationName, StateMessage } from '../../protocol/operations.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { Told } from './answers.js';

type Args = Readonly<Record<string, unknown>>;
type Send = (op: OperationName, args: Args, node: string) => Promise<Told>;

const UPDATE = 'Run cutcheck init --update';

const REPLAY_OF_REMOVED_ENTRIES: Told = {
  stop: {
    kind: 'not-run', isKitLimit: true,
    got: `the Go kit of 0.6.0 or earlier replays entries that a compaction has removed. ${UPDATE}`,
  },
};

/** These kits do not name themselves, so an adapter in Go without any kit is taken for one. */
const hasNamelessGoKit = ({ implementation, kit }: HelloReply): boolean =>
  implementation.language === 'Go' && kit === undefined;

/** From 0.11.0 on, the kit of a leader declares `preempt.pairs`. */
function inventsAcknowledgements(hello: HelloReply): boolean {
  const infersOutcomes = hello.kit?.name === 'Go kit' && hello.kit.clauses?.includes('repair/honest-outcomes') === true;
  return hello.level === 'L2' && !hello.caps.includes('preempt.pairs') && (infersOutcomes || hasNamelessGoKit(hello));
}

/** Tells the user to update a kit that has one of the faults. */
export function olderKitNotes(hello: HelloReply): string[] {
  const installs = hello.level === 'L2' && hello.caps.includes('snapshot');
  if (hasNamelessGoKit(hello) && (installs || hello.caps.includes('compact'))) {
    return [`the adapter seems to have the Go kit of 0.6.0 or earlier, which does not end the term at a snapshot \
install, and replays entries that a compaction has removed. The store is not blamed for that. ${UPDATE}`];
  }
  if (installs && inventsAcknowledgements(hello)) {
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
  readonly #hello: HelloReply;
  readonly #send: Send;
  readonly #starts = new Map<string, Start>();

  /** Null if the adapter has none of the faults. */
  static of(hello: HelloReply, send: Send): OlderKit | null {
    return hasNamelessGoKit(hello) || inventsAcknowledgements(hello) ? new OlderKit(hello, send) : null;
  }

  private constructor(hello: HelloReply, send: Send) {
    this.#hello = hello;
    this.#send = send;
  }

  async ask(op: OperationName, args: Args, node: string): Promise<Told> {
    if (op === 'open') this.#starts.set(node, newStart());
    const start = this.#starts.get(node);
    if (start === undefined) return this.#send(op, args, node);
    const told = op === 'snapshot.install' ? await this.#install(args, node, start) : await this.#send(op, args, node);
    if (op === 'state') return withoutInventedAcknowledgements(told, start);
    if (start.isReplayOver || !hasNamelessGoKit(this.#hello)) return told;
    if (op === 'apply' && start.unreplayed > 0n && failsUpTo(told, start.unreplayed)) return REPLAY_OF_REMOVED_ENTRIES;
    if (okOf(told) !== undefined) await this.#followReplay(op, args, told, node, start);
    return told;
  }

  async #install(args: Args, node: string, { covered }: Start): Promise<Told> {
    const before = await this.#send('state', {}, node);
    const state = okOf<StateMessage>(before);
    if (state === undefined) return before;
    const told = await this.#send('snapshot.install', args, node);
    if (okOf(told) === undefined) return told;

    for (const { ticket, state: phase, index } of state.tickets ?? []) {
      if (phase === 'admitted' && BigInt(index ?? 0) <= BigInt(String(args['index']))) covered.add(ticket);
    }
    if (!hasNamelessGoKit(this.#hello) || state.role?.is !== 'leader') return told;
    const stepDown = await this.#send('role', { is: 'follower' }, node);
    return 'outcome' in stepDown ? told : stepDown;
  }

  async #followReplay(op: OperationName, args: Args, told: Told, node: string, start: Start): Promise<void> {
    const indexOf = (value: unknown): bigint => BigInt(String(value));
    if (op === 'commit' && indexOf(args['to']) > start.commit) start.commit = indexOf(args['to']);
    if (op === 'compact') {
      const state = okOf<StateMessage>(await this.#send('state', {}, node));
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
