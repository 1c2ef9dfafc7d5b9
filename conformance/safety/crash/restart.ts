/** Restarts a cluster from a crash state, and runs the usual recovery on it. */
import { rmSync } from 'node:fs';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { NodeId, Step } from '../suite/scenario.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { sync } from '../cluster/client.js';
import type { Cluster } from '../cluster/cluster.js';
import { ProtocolError, type Channel, type Connection } from '../adapter/connection.js';
import { closeAllNodes, Play, type PlayOptions } from '../cases/play.js';
import type { Excused } from '../oracle/excuses.js';
import { newlyCounted, Violation } from '../oracle/properties.js';
import { checkRecovered, crashAll, refuserOf, start } from '../cluster/cold-start.js';
import { isUpToDate, type Node } from '../cluster/raft.js';
import { recover } from '../cluster/recovery.js';
import { take } from '../cluster/steps.js';
import { writeImage } from './image.js';
import { appends, type Request } from './operations.js';
import type { CrashState, Recording } from './state.js';

export interface Rewound {
  readonly play: Play;
  /** The request whose reply never came. Undefined: the scenario had ended. */
  readonly unanswered: Request | undefined;
}

/**
 * The suite as it was after so many replies. It plays against the recording, which needs no adapter.
 *
 * @param next gets the requests of the returned cluster
 */
export async function rewind(
  { script, root, replies }: Recording, answered: number, declared: SafetyDeclaration, next: Channel,
  options: PlayOptions = {},
): Promise<Rewound> {
  const left = replies.slice(0, answered).reverse();
  let unanswered: Request | undefined;
  let isOver = false;
  const channel: Channel = {
    isOpen: true,
    async request(op, args, id) {
      if (isOver) return await next.request(op, args, id);
      if (left.length === 0) unanswered = { op, args, id } as Request;
      return left.pop() ?? { stopped: 'it crashes', hung: false };
    },
  };
  const play = new Play(channel, declared, root, script, options);
  try {
    await play.run();
  } catch (error) {
    if (unanswered === undefined || !(error instanceof Violation)) throw error;
  } finally {
    isOver = true;
    rmSync(root, { recursive: true, force: true });
  }
  return { play, unanswered };
}

const repliesBefore = ({ request, after }: CrashState): number => request.number + (after === undefined ? 1 : 0);

export interface Restarted {
  readonly violation: Violation | null;
  /** A node keeps its own log, and does not show it. */
  readonly hidesLog: boolean;
  /** The violation does not count, as the victim had no data to lose. */
  readonly isHarmless: boolean;
  /** It is a hang, or came after the recovery. No order of an install explains that. */
  readonly isNeverExcused?: boolean;
  readonly excused: readonly Excused[];
  /** The start that is the violation, if one is: the first after the crash, or a step of the recovery. */
  readonly refusal?: { readonly node: NodeId; readonly at: 'first' | Step['op'] } | undefined;
}

/** @param refuser it first starts once in vain, and gets what that start has left @throws NotDriven, Interrupted */
export async function restartFrom(state: CrashState, connection: Connection, refuser?: NodeId): Promise<Restarted> {
  const { leak, victim } = state;
  if (leak?.isNameless === true) {
    const violation = new Violation('no-plaintext', `a file of ${victim} without a name has ${leak.what} in plaintext`);
    return { violation, hidesLog: false, isHarmless: false, excused: [] };
  }
  const isInstalling = state.request.operation === 'install' && state.after !== undefined;
  if (!isInstalling) return await attempt(state, connection, false, refuser);
  return await attemptBothOrders(state, connection, refuser);
}

/** A library may save a snapshot before the store restores it, or afterwards. One of the two orders must recover. */
async function attemptBothOrders(state: CrashState, connection: Connection, refuser?: NodeId): Promise<Restarted> {
  const saved = await attempt(state, connection, true, refuser);
  if (saved.violation === null || saved.isNeverExcused === true) return saved;
  await releaseLocks(saved, connection);
  const unsaved = await attempt(state, connection, false, refuser).catch(async (error: unknown) => {
    if (!(error instanceof NotDriven) || error instanceof ProtocolError) throw error;
    // The store has recovered the applied index of a snapshot that its library lacks, and does not take it again.
    await connection.close();
    return saved;
  });
  if (unsaved.violation !== null) return unsaved.isNeverExcused === true ? unsaved : saved;
  return { ...unsaved, excused: [...unsaved.excused, { excuse: 'install-order', got: saved.violation.message }] };
}

/** A real process would exit after a refused start. Locks that the adapter keeps must not fail the next one. */
export async function releaseLocks({ refusal }: Restarted, connection: Connection): Promise<void> {
  if (refusal !== undefined) await connection.close();
}

async function attempt(
  state: CrashState, connection: Connection, hasSavedSnapshot: boolean, refuser: NodeId | undefined,
): Promise<Restarted> {
  const { root, space } = state.request.recording;
  try {
    const result = await startAndRecover(state, connection, hasSavedSnapshot, refuser);
    const atReset = await closeAllNodes(connection, result.violation);
    const violation = result.violation ?? atReset;
    if (violation !== null) space.throwIfFull(violation.message);
    if (atReset === null) return result;
    return { ...result, violation: newlyCounted(atReset), isHarmless: false, isNeverExcused: true, refusal: undefined };
  } finally {
    space.measure();
    rmSync(root, { recursive: true, force: true });
  }
}

async function startAndRecover(
  state: CrashState, connection: Connection, hasSavedSnapshot: boolean, refuser: NodeId | undefined,
): Promise<Restarted> {
  const { recording } = state.request;
  const { safety } = await connection.hello();
  const { play: { cluster }, unanswered } = await rewind(recording, repliesBefore(state), safety, connection);
  const asked = unanswered && cluster.node(unanswered.id);
  const sender = unanswered?.op === 'snapshot.install' && !hasSavedSnapshot ? asked?.leader : null;
  if (asked) undo(unanswered, asked, hasSavedSnapshot);
  crashAll(cluster);
  let hidesLog = false;
  let hasStarted = false;
  let starting: NodeId | undefined;
  let lastStep: Step | undefined;
  try {
    for (const node of cluster.nodes) {
      writeImage(node.directory, node.id === state.victim ? state.image : state.live[node.id]);
      cluster.searchFiles(node, true);
    }
    if (refuser !== undefined) await startInVain(cluster, cluster.node(refuser), connection);
    for (const node of cluster.nodes) {
      starting = node.id;
      // Without a snapshot of its own, a store can only drop its log in the call that gives Raft the snapshot.
      const isCompacting = node === asked && ['compact', 'deliver'].includes(unanswered?.op ?? '')
        && safety.ownSnapshot !== true;
      const compacted = isCompacting ? node.applied : 0;
      const snapshot = await start(cluster, node, node === asked ? sender ?? null : null);
      if (!await checkRecovered(cluster, node, snapshot, compacted)) hidesLog = true;
      hasStarted ||= node.id === state.victim;
    }
    if (asked && appends(unanswered)) await overwriteTail(cluster, asked);
    await recover(cluster, (step) => {
      lastStep = step;
      return take(cluster, step);
    });
    return { violation: null, hidesLog, isHarmless: false, excused: cluster.findings.excused };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    // Before a node has its first entry, it has no data to lose. Once it has started again, it takes writes.
    const hasNoData = state.isFirstStart && !hasStarted && error.property !== 'no-plaintext';
    const isHarmless = hasNoData && starting === state.victim && !error.hung;
    const node = refuserOf(error);
    return {
      violation: hasNoData ? newlyCounted(error) : error, hidesLog, isHarmless, isNeverExcused: error.hung,
      excused: isHarmless ? [{ excuse: 'first-start', got: error.message }] : [],
      refusal: node && { node, at: lastStep?.op ?? 'first' },
    };
  }
}

/** A real process would exit after a refused start, and release its locks. So the adapter is restarted. */
async function startInVain(cluster: Cluster, node: Node, connection: Connection): Promise<void> {
  const { snapshot, commit, applied } = node;
  await start(cluster, node, null).catch((error: unknown) => {
    if (!(error instanceof Violation) || error.hung) throw error;
  });
  Object.assign(node, { snapshot, commit, applied });
  await connection.close(true);
  await connection.hello();
}

/** Raft knows nothing of a request that was not answered. */
function undo(request: Request, node: Node, hasSavedSnapshot: boolean): void {
  if (request.op === 'append') node.log.length = Number(request.args.entries[0]?.index) - 1;
  if (request.op === 'role' && request.args.is === 'leader') node.log.pop();
  node.commit = Math.min(node.commit, node.log.length);
  if (request.op === 'snapshot.install' && hasSavedSnapshot) {
    const { log, snapshot } = node.leader as Node;
    const index = Number(request.args.index);
    Object.assign(node, { log: log.slice(0, index), snapshot, commit: index });
  }
}

/** The store's own log may have the entries of an unanswered request, or not. A new leader overwrites them. */
async function overwriteTail(cluster: Cluster, node: Node): Promise<void> {
  const [one, other] = cluster.othersOf(node) as [Node, Node];
  const [leader, voter] = isUpToDate(one, other) ? [one, other] : [other, one];
  await cluster.elect(leader, voter);
  await sync(cluster, leader);
}
