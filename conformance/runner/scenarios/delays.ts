/**
 * Plays a step whose request a leader may put off: until it has applied its no-op (`base/leader-role`), or until an
 * earlier write has returned, if it proposes in order. An RPC that waits for another cannot overtake it.
 *
 * The suite then commits and applies what the request waits for, and sends it again. It does so only where the scenario
 * is about to commit that entry anyway. Elsewhere it could commit an entry that a later leader overwrites, or apply one
 * that a check expects to be pending.
 */
import type { Followed } from '../../suite/scenarios/follow.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import { subjectOf } from '../../suite/scenarios/made-names.js';
import { waitOf, type Outcome } from '../../suite/scenarios/match.js';
import { isAdminOp } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Acting } from './acting.js';
import { nextOf, refusalOfCall } from './administering.js';
import { isUser } from '../cluster/callers.js';
import type { Cluster } from '../cluster/cluster.js';
import { reasonsOf, type Told } from '../cluster/nodes.js';
import { opOf, type Delay, type Done, type Performed } from '../cluster/played.js';
import { noVerdict } from '../excuses/no-verdict.js';
import { keepsCommitIndex } from '../plan/kit-checks.js';
import { isQueued } from './waits.js';

type Answered = Extract<Performed, { readonly outcome: Outcome }>;

export class Delays {
  readonly #cluster: Cluster;
  readonly #acting: Acting;
  readonly #steps: readonly Followed[];
  /** By node, the outcome of its last step. */
  readonly #lastOutcomes = new Map<string, Outcome>();

  constructor(cluster: Cluster, acting: Acting, steps: readonly Followed[]) {
    this.#cluster = cluster;
    this.#acting = acting;
    this.#steps = steps;
  }

  /** @throws NotDriven, Interrupted */
  async perform(followed: Followed): Promise<Performed> {
    const performed = await this.#acting.perform(followed);
    if (!('outcome' in performed)) return performed;
    if (this.#cannotOvertake(followed, performed)) return { noVerdict: noVerdict('one-rpc-at-a-time') };
    if (await this.#mayNotKnowCommit(followed, performed)) return { noVerdict: noVerdict('withheld-commit') };
    this.#lastOutcomes.set(followed.step.on, performed.outcome);
    // A kit takes a caller that hangs for a queued one.
    if (performed.parts.some(({ violation }) => violation !== undefined)) return performed;
    if (isQueued(performed.outcome)) return this.#afterEarlierWrite(followed, performed);
    return isNotReady(performed) ? this.#afterNoOp(followed, performed) : performed;
  }

  /** Does an RPC wait for one that is asking the members (`6E-1/admin-checks`), where its entry has to come first? */
  #cannotOvertake(followed: Followed, { outcome }: Answered): boolean {
    const { step } = followed;
    if (!('rpc' in step) || nextOf(outcome)?.is !== 'waits') return false;
    const isAsking = nextOf(this.#lastOutcomes.get(step.on) ?? {})?.is === 'probes';
    const next = this.#after(followed).find((later) => later.step.on === step.on)?.step;
    return isAsking && next !== undefined && 'ticket' in next && next.ticket === step.call && next.if === undefined;
  }

  /** Has a resync succeeded ahead of committed entries, of which the kit tells the store only when it applies them? */
  async #mayNotKnowCommit(followed: Followed, { outcome, parts }: Answered): Promise<boolean> {
    const { step } = followed;
    if (!('rpc' in step) || step.rpc !== 'ResyncSidecar') return false;
    const next = nextOf(outcome);
    if (next?.is !== 'answer' || next.code !== 'OK' || !keepsCommitIndex(this.#cluster.nodes.hello.kit)) return false;
    const isCheckedLater = this.#after(followed)
      .some((later) => subjectOf(later.step) === step.call && checksOf(later.step).length > 0);
    const commit = parts.at(-1)?.commit ?? 0n;
    return isCheckedLater && (await this.#unappliedOf(step.on)).some(({ index }) => index <= commit);
  }

  // ── A leader that waits for its no-op ─────────────────────────────────────────────────────────────────────

  async #afterNoOp(followed: Followed, refused: Answered): Promise<Performed> {
    const { on } = followed.step;
    const unapplied = await this.#unappliedOf(on);
    const noOp = unapplied.find(({ data, term }) => data === '' && term === unapplied.at(-1)?.term);
    if (noOp === undefined) return refused;
    if (!this.#isSetUp(followed)) return delayed('no-op', refused);
    if (!mayCommitEarly(on, this.#after(followed))) return { noVerdict: noVerdict('uncommitted-no-op') };

    // ReadIndex needs only the commit, and the later checks see more if the earlier entries stay unapplied.
    const commit = (): Promise<Performed> => this.#commit(on, noOp.index);
    const first = await inSequence([commit, ...this.#retryOf(followed)]);
    if (!('outcome' in first) || !isNotReady(first)) return delayed('no-op', first);
    const apply = (): Promise<Performed> => this.#apply(on, noOp.index);
    return delayed('no-op', await inSequence([commit, apply, ...this.#retryOf(followed)]));
  }

  /** Does the scenario need the request to succeed? A step that allows a refusal tests the unapplied no-op instead. */
  #isSetUp(followed: Followed): boolean {
    const { step, kinds } = followed;
    if (!('op' in step) || !isAdminOp(step.op)) return !kinds.has('refused');
    // An RPC refuses within an answer `ok`. Only the steps that append its entry say whether it may.
    return step.op === 'admin' && this.#after(followed).some((later) =>
      subjectOf(later.step) === step.call && later.sure && ['admit', 'cutover.step'].includes(opOf(later.step)));
  }

  /** The requests that repeat a step. A proposal that was refused at the append has to be made again. */
  #retryOf(followed: Followed): (() => Promise<Performed>)[] {
    const proposal = opOf(followed.step) === 'admit' ? this.proposalOf(followed) : undefined;
    return [proposal ?? [], followed].flat().map((step) => () => this.#acting.perform(step));
  }

  /** The step `propose` of a step's ticket. */
  proposalOf({ step }: Followed): Followed | undefined {
    if (!('ticket' in step)) return undefined;
    return this.#steps.find((one) => 'source' in one.step && one.step.ticket === step.ticket);
  }

  // ── A leader that proposes in order ───────────────────────────────────────────────────────────────────────

  async #afterEarlierWrite(followed: Followed, queued: Answered): Promise<Performed> {
    // An admin's proposal keeps its ticket. Whether the store has accepted it shows only later.
    if (opOf(followed.step) === 'propose' && 'ok' in queued.outcome) {
      return { ...queued, noVerdict: noVerdict('queued-admin') };
    }
    const { on } = followed.step;
    const unapplied = await this.#unappliedOf(on);
    const last = unapplied.at(-1);
    const areWrites = unapplied.every(({ by, encryptionEntry }) => by !== null && !encryptionEntry);
    if (last === undefined || !areWrites || !mayApplyEarly(on, this.#after(followed))) {
      return this.#giveUp(followed, queued);
    }
    const retried = await inSequence([
      () => this.#commit(on, last.index),
      () => this.#apply(on, last.index),
      () => this.#acting.perform(followed),
    ]);
    const isStillQueued = 'outcome' in retried && isQueued(retried.outcome);
    return isStillQueued ? this.#giveUp(followed, retried) : delayed('queue', retried);
  }

  /** If the step allows a refusal, the write's caller cancels, and the scenario goes on as after one. */
  async #giveUp(followed: Followed, queued: Answered): Promise<Performed> {
    const { step, kinds } = followed;
    const proposal = this.proposalOf(followed)?.step;
    const isWrite = proposal !== undefined && 'source' in proposal && isUser(proposal.source);
    if (!isWrite || !kinds.has('refused')) return { noVerdict: noVerdict('proposes-in-order') };
    const ticket = opOf(step) === 'admit' ? this.#cluster.book.tickets.get(proposal.ticket) : undefined;
    if (ticket !== undefined) {
      const told = await this.#cluster.answered(step.on, 'cancel', { ticket: ticket.id });
      if (!('outcome' in told)) return told;
    } else if (waitOf(queued.outcome) === undefined) {
      // The adapter has given no ticket, so nothing can take the write out of the store's queue.
      return { noVerdict: noVerdict('proposes-in-order') };
    }
    return delayed('queue', { ...queued, noVerdict: noVerdict('queued-write') });
  }

  // ── What the suite does in between ────────────────────────────────────────────────────────────────────────

  #after({ number }: Followed): readonly Followed[] {
    return this.#steps.filter((later) => later.number > number);
  }

  /** The entries that a leader has not applied. A follower or a halted replica waits for none. */
  async #unappliedOf(node: string): Promise<readonly Standing[]> {
    const state = await this.#cluster.nodes.state(node);
    if ('kind' in state || state.role?.is === 'follower' || (state.halted ?? null) !== null) return [];
    return (this.#cluster.book.log(node).entries ?? []).filter(({ index }) => index > BigInt(state.applied));
  }

  async #commit(node: string, to: bigint): Promise<Performed> {
    return this.#asPart(node, 'commit', await this.#cluster.commit(node, to));
  }

  async #apply(node: string, to: bigint): Promise<Performed> {
    return this.#asPart(node, 'apply', await this.#cluster.applyAll(node, to));
  }

  #asPart(node: string, op: string, told: Told & Pick<Done, 'states'>): Performed {
    if (!('outcome' in told)) return told;
    const { entries } = this.#cluster.book.log(node);
    return { outcome: told.outcome, parts: [this.#cluster.part(node, op, told.outcome, entries, told.states)] };
  }
}

/** The kits cannot see why a call waits, so any wait may be one for the no-op. */
const isNotReady = ({ outcome }: Answered): boolean =>
  waitOf(outcome) !== undefined || reasonsOf(refusalOfCall(outcome) ?? outcome).includes('leader-not-ready');

function delayed(delay: Delay, performed: Performed): Performed {
  if (!('outcome' in performed)) return performed;
  return { ...performed, parts: performed.parts.map((part) => ({ ...part, delay })) };
}

/** Makes the requests the parts of one step. It ends at the first that is not `ok`. */
async function inSequence(requests: readonly (() => Promise<Performed>)[]): Promise<Performed> {
  let sequence: Answered = { outcome: { ok: {} }, parts: [] };
  for (const request of requests) {
    const performed = await request();
    if (!('outcome' in performed)) return performed;
    sequence = { ...performed, parts: [...sequence.parts, ...performed.parts] };
    if (!('ok' in performed.outcome)) break;
  }
  return sequence;
}

const isCommit = (node: string, { step }: Followed): boolean => step.on === node && opOf(step) === 'commit';

/** Does the leader keep its term until the scenario commits there, or ends? */
function mayCommitEarly(leader: string, later: readonly Followed[]): boolean {
  const endsTerm = ({ step }: Followed): boolean =>
    opOf(step) === 'role' || (step.on === leader && ['close', 'crash.now'].includes(opOf(step)));
  const first = later.find((one) => isCommit(leader, one) || endsTerm(one));
  return first === undefined || isCommit(leader, first);
}

/** The steps whose answers are the same whether or not an earlier write is applied. */
const BLIND_TO_APPLY: readonly string[] = ['propose', 'admit', 'replicate', 'commit', 'compare', 'relay'];

/** Is the leader's whole log applied before any step could tell that a write was applied sooner? */
function mayApplyEarly(leader: string, later: readonly Followed[]): boolean {
  const at = later.findIndex(({ step }) => step.on === leader && !BLIND_TO_APPLY.includes(opOf(step)));
  const apply = later[at]?.step;
  if (apply === undefined || !('op' in apply) || apply.op !== 'apply') return false;
  const isPlain = apply.to === undefined && apply.step === undefined && checksOf(apply).length === 0;
  const isUnconditional = apply.if === undefined && apply.unless === undefined;
  const before = later.slice(0, at);
  const commitsAll = before.some((one) => isCommit(leader, one) && 'to' in one.step && one.step.to === 'last');
  return isPlain && isUnconditional && commitsAll && mayCommitEarly(leader, before);
}
