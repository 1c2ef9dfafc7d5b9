/** Restarts a cluster from a crash state, and runs the usual recovery on it. */
import { rmSync } from 'node:fs';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { NodeId, Step } from '../suite/scenario.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { sync } from '../cluster/client.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Channel, Connection } from '../adapter/connection.js';
import { Play, type PlayOptions } from '../cases/play.js';
import { Violation } from '../oracle/properties.js';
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
  /** The victim has started from this state, and has shown what it recovered. */
  readonly hasStarted: boolean;
  /** The start that is the violation, if one is: the first after the crash, or a step of the recovery. */
  readonly refusal?: { readonly node: NodeId; readonly at: 'first' | Step['op'] } | undefined;
}

/** @param refuser it first starts once in vain, and gets what that start has left @throws NotDriven, Interrupted */
export async function restartFrom(state: CrashState, connection: Connection, refuser?: NodeId): Promise<Restarted> {
  const { leak, victim } = state;
  if (leak?.isNameless === true) {
    const violation = new Violation('no-plaintext', `a file of ${victim} without a name has ${leak.what} in plaintext`);
    return { violation, hidesLog: false, hasStarted: false };
  }
  const isInstalling = state.request.operation === 'install' && state.after !== undefined;
  if (!isInstalling) return await attempt(state, connection, false, refuser);
  // A library may save a snapshot before the store restores it, or afterwards. One of the two orders must recover.
  const saved = await attempt(state, connection, true, refuser);
  if (saved.violation === null) return saved;
  const unsaved = await attempt(state, connection, false, refuser).catch((error: unknown) => {
    // The store has recovered the applied index of a snapshot that its library lacks, and does not take it again.
    if (error instanceof NotDriven) return saved;
    throw error;
  });
  return unsaved.violation === null ? unsaved : saved;
}

async function attempt(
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
  let lastStep: Step | undefined;
  try {
    for (const node of cluster.nodes) {
      writeImage(node.directory, node.id === state.victim ? state.image : state.live[node.id]);
      cluster.searchFiles(node, true);
    }
    if (refuser !== undefined) await startInVain(cluster, cluster.node(refuser), connection);
    for (const node of cluster.nodes) {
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
    return { violation: null, hidesLog, hasStarted };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const node = refuserOf(error);
    return { violation: error, hidesLog, hasStarted, refusal: node && { node, at: lastStep?.op ?? 'first' } };
  } finally {
    await connection.reset();
    rmSync(recording.root, { recursive: true, force: true });
  }
}

/** A real process would exit after a refused start, and release its locks. So the adapter is restarted. */
async function startInVain(cluster: Cluster, node: Node, connection: Connection): Promise<void> {
  const { snapshot, commit, applied } = node;
  await start(cluster, node, null).catch((error: unknown) => {
    if (!(error instanceof Violation)) throw error;
  });
  Object.assign(node, { snapshot, commit, applied });
  await connection.close();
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
