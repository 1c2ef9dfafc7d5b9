/** The orders in which an operator restarts the nodes: round by round, with a rollback, or with a common mistake. */
import type { Draws } from '../../shared/faults/draws.js';

export const HOWS = ['back-after-first', 'back-after-last', 'round-too-early', 'round-skipped', 'node-left-out'] as const;
export type How = typeof HOWS[number];

/** These nodes are restarted in turn with the configuration of one round. Round 0 is that of "start". */
export interface Stage {
  readonly round: number;
  readonly nodes: readonly string[];
  /** The next stage begins at once, without waiting for "healthy". */
  readonly hurried?: true;
}

const turn = (nodes: readonly string[], rounds: readonly number[]): readonly Stage[] => rounds.map((round) => ({ round, nodes }));

/** The correct order: each round over all nodes. */
export const inRounds = (rounds: number, nodes: readonly string[]): readonly Stage[] => turn(nodes, Array.from({ length: rounds }, (_, at) => at + 1));

const PLANS: Readonly<Record<How, (rounds: number, nodes: readonly string[], draws: Draws) => readonly Stage[]>> = {
  'back-after-first': (_rounds, nodes) => turn(nodes.slice(0, 1), [1, 0]),
  'back-after-last': (rounds, nodes) => [...inRounds(rounds, nodes), ...turn(nodes, Array.from({ length: rounds }, (_, at) => rounds - at - 1))],
  'round-too-early': (rounds, nodes, draws) => {
    const early = draws.between(1, rounds - 1);
    // The last node has not had this round yet when the next one begins.
    return inRounds(rounds, nodes).map((stage) => stage.round === early ? { ...stage, nodes: nodes.slice(0, -1), hurried: true } : stage);
  },
  'round-skipped': (rounds, nodes, draws) => {
    const skipped = draws.between(1, rounds - 1);
    return inRounds(rounds, nodes).filter(({ round }) => round !== skipped);
  },
  'node-left-out': (rounds, nodes, draws) => {
    const left = draws.pick(nodes);
    return inRounds(rounds, nodes).map((stage) => ({ ...stage, nodes: nodes.filter((id) => id !== left) }));
  },
};

export const stagesOf = (how: How, rounds: number, nodes: readonly string[], draws: Draws): readonly Stage[] => PLANS[how](rounds, nodes, draws);

/** Does this mistake need at least two rounds? */
export const needsRounds = (how: How): boolean => how === 'round-too-early' || how === 'round-skipped';

/** Does this order end with a rollback to the original configuration? */
export const goesBack = (how?: How): boolean => how === 'back-after-first' || how === 'back-after-last';
