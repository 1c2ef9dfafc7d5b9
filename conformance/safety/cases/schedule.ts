/** Random schedules. The same seed gives the same schedule on the same store. */
import { Draws } from '../../shared/faults/draws.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { canTake, newestGeneration } from '../suite/features.js';
import { type SafetyScenario, type Step } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import type { Cluster } from '../cluster/cluster.js';
import { leads } from '../cluster/raft.js';

const STEPS = 70;

/** The steps that a store opts in to. They have draws of their own, so a seed keeps its other steps. */
const OPTIONAL_WEIGHTS = { upgrade: 3, forward: 2, drop: 1, delay: 1, deliver: 1 } as const;
type Optional = keyof typeof OPTIONAL_WEIGHTS;
type Basic = Exclude<Step['op'], Optional>;

const WEIGHTS: Readonly<Record<Basic, number>> = {
  write: 6, admit: 8, replicate: 8, commit: 5, apply: 8, sync: 3, elect: 3, cutover: 3,
  cancel: 1, rotate: 1, tick: 1, compact: 2, restart: 1, partition: 1, heal: 1, pause: 1, resume: 1,
};
/** No schedule leaves out an operation of this weight. */
const ESSENTIAL = 3;
/** These go to the newest leader most of the time, and otherwise to any node, such as a stale leader. */
const OF_A_LEADER: readonly Step['op'][] =
  ['write', 'cutover', 'rotate', 'cancel', 'admit', 'replicate', 'commit', 'sync'];

export const endingOf =
  (seed: number): SafetyScenario['ends'] => ([undefined, 'bit-flip', 'wrong-key'] as const)[seed % 3];

/** Even seeds start in the newest generation, and odd ones take turns among the earlier ones. */
export function generationOf(seed: number, declared: SafetyDeclaration): number {
  const newest = newestGeneration(declared);
  return seed % 2 === 0 || newest === 0 ? newest : (seed - 1) / 2 % newest;
}

/** Draws each step by the state after the one before. As in swarm testing, each schedule has its own mix of steps. */
export function* drawSchedule(seed: number, cluster: Cluster): Generator<Step> {
  const draws = new Draws(seed, 'optional');
  const ops = (Object.entries(OPTIONAL_WEIGHTS) as [Optional, number][]).flatMap(([op, weight]) =>
    Array.from({ length: canTake(cluster.declared, op) ? weight * draws.pick([1, 1, 3]) : 0 }, () => op));
  for (const step of drawBasicSteps(seed, cluster)) {
    yield step;
    if (!draws.percent(2 * ops.length)) continue;
    const op = draws.pick(ops);
    const likely = cluster.nodes.find((node) =>
      op === 'drop' ? cluster.pendingAt(node).length > 0 : op === 'deliver' && node.delayed !== null);
    const on = (likely ?? draws.pick(cluster.nodes)).id;
    yield op === 'forward' ? { on, op, ...draws.percent(20) && { overwrite: true } } : { on, op };
    // A delay matters only if there is work to delay.
    if (op === 'delay' && draws.percent(60)) yield { on, op: draws.pick(['compact', 'elect'] as const) };
  }
}

function* drawBasicSteps(seed: number, cluster: Cluster): Generator<Step> {
  const draws = new Draws(seed, 'safety');
  const ops = (Object.entries(WEIGHTS) as [Basic, number][]).flatMap(([op, weight]) => {
    const times = weight * draws.pick([0, 1, 1, 3]) + Number(weight >= ESSENTIAL);
    return Array.from({ length: canTake(cluster.declared, op) ? times : 0 }, () => op);
  });
  yield { on: 'n1', op: 'elect' };
  yield { on: 'n1', op: 'sync' };
  for (let count = 0; count < STEPS; count += 1) {
    const op = draws.pick(ops);
    const leader = cluster.nodes.find((node) => leads(node) && node.term === cluster.term);
    const node = leader !== undefined && OF_A_LEADER.includes(op) && draws.percent(75) ? leader
      : (op === 'heal' ? cluster.isolated : null) ?? draws.pick(cluster.nodes);
    const [on, other] = [node.id, draws.pick(NODE_IDS.filter((id) => id !== node.id))];
    if (leader === undefined && draws.percent(50)) yield { on, op: 'elect', voter: other };
    switch (op) {
      case 'elect': yield { on, op, voter: other }; break;
      case 'admit': yield { on, op, nth: 1 + draws.below(cluster.pendingAt(node).length) }; break;
      case 'replicate': yield { on, op, to: other, ...draws.percent(25) && { entries: 1 } }; break;
      case 'tick': yield { on, op, ms: draws.pick([100, 1_000, 60_000]) }; break;
      case 'write':
        yield { on, op, ...draws.percent(10) && { retry: true }, ...draws.percent(20) && { overwrite: true } };
        break;
      case 'cutover': case 'rotate': yield { on, op, ...draws.percent(10) && { retry: true } }; break;
      default: yield { on, op };
    }
  }
}
