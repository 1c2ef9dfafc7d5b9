/** Raft that runs by itself, and a client that repeats its call. */
import type { Cluster, Sentence } from './cluster.js';
import type { Call, WriteOptions } from '../oracle/history.js';
import { newlyCounted, Violation } from '../oracle/properties.js';
import { leads, type Node } from './raft.js';

/** A store may propose for ever, each time that it has applied an entry. Raft runs for this many rounds then. */
const MOST_ROUNDS = 30;
/** A correct store may refuse a few calls, for example until it has registered as a writer. */
const ATTEMPTS = 5;
/** The time that passes while a client waits. */
const WAIT_MS = 1_000;
/** Without faults a client waits so long, for example for the lease of the last leader to expire. */
export const PATIENCE_MS = 60_000;

/** Runs Raft at a leader until nothing moves. Partitions and paused nodes stay. @returns whether anything moved */
export async function sync(cluster: Cluster, leader: Node): Promise<boolean> {
  for (let round = 0; round < MOST_ROUNDS; round += 1) {
    const done: (string | null)[] = [];
    for (let left = cluster.pendingAt(leader).length; left > 0; left -= 1) done.push(await cluster.admit(leader, 1));
    for (const follower of cluster.othersOf(leader)) done.push(await cluster.replicate(leader, follower));
    done.push(await cluster.commit(leader));
    for (const node of cluster.nodes) done.push(await cluster.apply(node));
    if (done.every((sentence) => sentence === null)) return round > 0;
  }
  return true;
}

/** The simulated time that one wait takes. */
export class Wait {
  #ms = 0;
  readonly #cluster: Cluster;
  readonly #leader: Node;
  /** Without timers, time changes nothing. */
  readonly #isPatient: boolean;

  constructor(cluster: Cluster, leader: Node, isPatient: boolean) {
    this.#cluster = cluster;
    this.#leader = leader;
    this.#isPatient = isPatient && cluster.declared.timers;
  }

  /** May there be another try, after so many? */
  allows(tries: number): boolean {
    return tries < ATTEMPTS || (this.#isPatient && this.#ms < PATIENCE_MS);
  }

  /** Lets time pass on every node, and runs Raft. */
  async pass(): Promise<void> {
    const cluster = this.#cluster;
    this.#ms += WAIT_MS;
    if (cluster.declared.timers) for (const node of cluster.nodes) await cluster.tick(node, WAIT_MS);
    await sync(cluster, this.#leader);
  }

  /** What was waited for has come. */
  end(): void {
    if (this.#isPatient) this.#cluster.coverage.noteWait(this.#ms);
  }
}

/** Lets the batching window of a call pass. @throws Violation */
export async function tickAfterCall(cluster: Cluster, node: Node, ms: number): Sentence {
  try {
    return await cluster.tick(node, ms);
  } catch (error) {
    throw error instanceof Violation && error.hung ? newlyCounted(error) : error;
  }
}

/** A call may pass so many batching windows, one after each wait for Raft. */
const MOST_WINDOWS = 3;

/**
 * Runs Raft, and lets a batching window pass for the calls that are still unanswered. A call that first waits for a
 * read barrier enters its window only when Raft has run.
 *
 * @returns whether anything moved @throws Violation
 */
export async function syncWithTicks(cluster: Cluster, leader: Node, ms: number): Promise<boolean> {
  let hasMoved = await sync(cluster, leader);
  for (let windows = 0; windows < MOST_WINDOWS && cluster.declared.timers; windows += 1) {
    const running = cluster.history.calls.filter(({ state }) => state === 'running');
    if (running.length === 0) break;
    // A forwarded write may wait at the follower, at its leader, or at both.
    const servers = new Set([...running.map(({ node }) => cluster.node(node.id)), leader]);
    for (const node of servers) await tickAfterCall(cluster, node, ms);
    hasMoved = true;
    if (!await sync(cluster, leader)) break;
  }
  return hasMoved;
}

/** No fault is in force, and this node is the leader that all others follow, or will follow. */
export const isHealthy = ({ nodes, isolated, term, generations }: Cluster, leader: Node): boolean =>
  leads(leader) && leader.term === term && isolated === null && generations.allRunTheNewest
  && nodes.every(({ paused, delayed }) => !paused && delayed === null);

interface CallOptions extends WriteOptions {
  /** So many milliseconds pass at the node after each attempt has begun. */
  readonly tickMs?: number | undefined;
}

/**
 * Repeats a call until it is acknowledged: five times, or for a minute if the client is patient. Each of the first
 * attempts times out after five seconds.
 *
 * @returns the last attempt; null if the node does not lead
 */
export async function complete(
  cluster: Cluster, node: Node, kind: Call['kind'], options: CallOptions, isPatient: boolean,
): Promise<Call | null> {
  const wait = new Wait(cluster, node, isPatient);
  const { events } = cluster;
  let call: Call | null = null;
  await sync(cluster, node);
  for (let attempts = 0; wait.allows(attempts) && leads(node) && call?.state !== 'acknowledged'; attempts += 1) {
    // A minute of refusals would bury the step.
    if (attempts >= ATTEMPTS && call?.state === 'failed' && events.at(-1)?.includes(' fails: ') === true) events.pop();
    if (attempts > 0) await wait.pass();
    call = await cluster.call(node, kind, options);
    if (options.tickMs !== undefined && cluster.declared.timers) await tickAfterCall(cluster, node, options.tickMs);
    await sync(cluster, node);
    const isLast = attempts >= ATTEMPTS - 1;
    for (let waits = 0; call.state === 'running' && (isLast ? wait.allows(waits) : waits < ATTEMPTS); waits += 1) {
      await wait.pass();
    }
    if (call.state === 'running') await cluster.cancel(node);
  }
  if (call?.state === 'acknowledged') wait.end();
  return call;
}

/** A store may refuse a rotation while it does not encrypt. */
export const mayRefuse = ({ history }: Cluster, kind: Call['kind']): boolean =>
  kind === 'rotate' && history.cutoverTerm === null;

/** safety/progress, for a patient client. @throws Violation */
export function checkAcknowledged(cluster: Cluster, leader: Node, kind: Call['kind'], call: Call | null): void {
  if (call?.state === 'acknowledged') return;
  const limit = cluster.declared.timers ? `${PATIENCE_MS / 1000} s` : `${ATTEMPTS} attempts`;
  const what = `${leader.id} leads without faults, and acknowledges no ${kind === 'rotate' ? 'rotation' : kind}`;
  const detail = call?.error ?? 'no answer (a store with background work must report idle)';
  throw new Violation('progress', `${what} in ${limit}`, { detail, stack: call?.trace });
}
