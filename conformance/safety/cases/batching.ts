/**
 * For a store that batches its calls for a moment. It proposes nothing before a tick, so a step such as `admit` would
 * find no proposal, and a scenario would pass without its race.
 */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { stepsOf } from '../suite/notation.js';
import type { Step } from '../suite/scenario.js';
import type { Cluster } from '../cluster/cluster.js';
import { stepsIn, type Player, type Script } from './play.js';

/** The longest batching window that the control waits for. */
export const LONGEST_WINDOW_MS = 50;

/** The milliseconds that a write waits before it is proposed. Null: longer than the control waits. */
export type BatchingWindow = number | null;

/**
 * Measures the window at a leader that has just acknowledged a write, before and after the cutover.
 *
 * @throws NotDriven, Interrupted
 */
export async function batchingControl(player: Pick<Player, 'play'>, declared: SafetyDeclaration):
Promise<BatchingWindow> {
  if (!declared.timers) return 0;
  const windows: BatchingWindow[] = [];
  function* draw(cluster: Cluster): Generator<Step> {
    for (const start of ['n1 elect, n1 write!', 'n1 cutover!, n1 write!']) {
      yield* stepsOf(start);
      // The first write may meet the end of a periodic window. The second then waits for a whole one.
      windows.push(yield* measureWindow(cluster));
      windows.push(yield* measureWindow(cluster));
    }
  }
  await player.play({ title: '', steps: [], draw }, { stepsOnly: true });
  const measured = windows.filter((ms) => ms !== null);
  // One write may meet the end of a long window, or wait for another reason. So the majority decides.
  return measured.length < windows.length / 2 ? null : Math.max(0, ...measured);
}

function* measureWindow(cluster: Cluster): Generator<Step, BatchingWindow> {
  const [leader] = cluster.nodes;
  yield { on: leader.id, op: 'write' };
  const isWaiting = (): boolean =>
    cluster.history.calls.at(-1)?.state === 'running' && cluster.pendingAt(leader).length === 0;
  for (let ms = 0; ms <= LONGEST_WINDOW_MS; ms += 1) {
    if (!isWaiting()) {
      yield { on: leader.id, op: 'sync' };
      return ms;
    }
    yield { on: leader.id, op: 'tick', ms: 1, afterCall: true };
  }
  yield* stepsOf('n1 cancel, n1 write!');
  return null;
}

/**
 * The script, with a tick that outlasts the window after each call, and in each `sync` that leaves a call unanswered.
 * Without a window it stays as it is.
 */
export function withBatchingTicks(script: Script, window: BatchingWindow): Script {
  if (window === null || window === 0) return script;
  const ms = window + 1;
  function* draw(cluster: Cluster): Generator<Step> {
    for (const step of stepsIn(script, cluster)) {
      if (step.op === 'sync' || ('retry' in step && step.retry === true)) {
        yield { ...step, tickMs: ms };
        continue;
      }
      const callsBefore = cluster.history.calls.length;
      yield step;
      if (cluster.history.calls.length === callsBefore) continue;
      // A forwarded write may wait at the follower, at its leader, or at both.
      const servers = new Set([step.on, cluster.node(step.on).leader?.id ?? step.on]);
      for (const on of servers) yield { on, op: 'tick', ms, afterCall: true };
    }
  }
  return { ...script, draw };
}
