/** The kinds of steps in a rehearsal: how each is described to the user, and what it needs from the cluster file. */
import { Draws } from '../../shared/faults/draws.js';
import type { TimedStep } from '../../shared/faults/timetable.js';
import { roundsOf, type ClusterFile } from '../config/schema.js';
import { needsRounds, stagesOf, type How } from './plans.js';

export type Does = 'cutover' | 'kill' | 'freeze' | 'isolate' | 'slow' | 'rotate' | 'encrypt-storage' | 'compact' | 'join' | 'copy' | 'restore';
export interface Step extends TimedStep<Does> {
  /** The round-trip latency of a slow link, in milliseconds. */
  readonly by?: number;
  /** A rollback or a faulty order of restarts, in place of the correct one. */
  readonly how?: How;
  /** The step waits until the operator's earlier steps are done. */
  readonly inTurn?: true;
  /** The restored node must then receive a snapshot. */
  readonly snapshot?: true;
  /** The step follows this round of restarts, rather than the last one. */
  readonly round?: number;
}

/** A fault on the leader lasts until another node leads. */
const replaced = (to: string): string => to === 'leader' ? ', and until another node leads' : '';

/** The description of a kind of step, and the entry of the cluster file that it needs. */
interface Kind {
  readonly text: (step: Step) => string;
  readonly needs?: keyof ClusterFile;
  /** Such a step waits until the pending requests and the earlier steps with this flag are done. */
  readonly inTurn?: true;
}

export const KINDS: Readonly<Record<Does, Kind>> = {
  'cutover': { text: ({ to, lasts }) => `request the cutover${to === '' ? '' : ` at the ${to}`}${lasts === 0 ? '' : `, and kill the client ${lasts} ms later`}` },
  'kill': { text: ({ to, lasts }) => `kill ${who(to)}, and start it again ${lasts} ms later${to === 'leader' ? ', once another node leads' : ''}` },
  'freeze': { text: ({ to, lasts }) => `stop the process of ${who(to)} with SIGSTOP for ${lasts} ms${replaced(to)}` },
  'isolate': { text: ({ to, lasts }) => `cut the links between ${who(to)} and the other nodes for ${lasts} ms${replaced(to)}` },
  'slow': { text: ({ by = 0, lasts }) => `delay all messages between nodes by ${by / 2} ms, for ${lasts} ms at most` },
  'rotate': { text: () => 'rotate a key', needs: 'rotate' },
  'encrypt-storage': { text: () => 'enable the encryption of the storage', needs: 'encrypt_storage' },
  'compact': { text: () => 'compact the logs of all nodes', needs: 'compact', inTurn: true },
  'join': { text: () => 'start a new node, and add it to the cluster', needs: 'join', inTurn: true },
  'copy': { text: ({ to }) => `copy the directory of ${who(to)} while its process is stopped` },
  'restore': { text: () => 'let the node that was copied lead and write, kill it, wait for a write, restore the copy, and start it', inTurn: true },
};

const who = (to: string): string => to === 'all' ? 'all nodes' : /^n\d$/.test(to) ? to : `the ${to}`;

export type Restarted = Pick<ClusterFile, 'restart' | 'downtime' | 'nodes'>;

/** The descriptions of the operator's rollbacks and mistakes. */
const HOW_TEXTS: Readonly<Record<How, string>> = {
  'back-after-first': 'restart the first node with the new configuration, and then with the old one again',
  'back-after-last': 'restart all nodes with the new configuration, and then, round by round, with the old one again',
  'round-too-early': 'restart the nodes round by round, and begin a round before the last node has finished the previous round',
  'round-skipped': 'restart the nodes round by round, and leave one round out',
  'node-left-out': 'restart all nodes but one with the new configuration',
};

/**
 * Describes the steps, so that a user can repeat them by hand.
 * @param seed the run's seed, which decides the node or round that is left out
 */
export const stepsText = (steps: readonly Step[], file: Restarted = {}, seed?: number): readonly string[] => steps.map((step) =>
  `${(step.at / 1000).toFixed(3).padStart(8)} s  ${step.after === undefined ? '' : step.round === undefined ? 'after the cutover: ' : `after round ${step.round}: `}${step.does === 'cutover' && file.restart !== undefined ? restartText(step, file, seed) : KINDS[step.does].text(step)}`);

function restartText({ how }: Step, file: Restarted, seed?: number): string {
  const rounds = roundsOf(file).length;
  if (how !== undefined) {
    const nodes = Array.from({ length: file.nodes ?? 3 }, (_, at) => `n${at + 1}`);
    const stages = seed === undefined ? [] : stagesOf(how, rounds, nodes, new Draws(seed, how));
    const order = stages.map(({ round, nodes: ids }) => `${round === 0 ? 'original' : `round ${round}`}: ${ids.join(', ')}`);
    const left = how === 'node-left-out' && stages.length > 0 ? nodes.filter((id) => !stages[0]?.nodes.includes(id)) : [];
    return `${HOW_TEXTS[how]}${order.length === 0 ? '' : ` (${[...order, ...left.map((id) => `${id} is left out`)].join('; ')})`}`;
  }
  const once = file.downtime === true ? 'stop all nodes, and start them with the new configuration' : 'restart one node after the other with the new configuration';
  return rounds === 1 ? once : `${once}, in ${rounds} rounds`;
}

/** Returns the entry that these steps need and the cluster file lacks, or null. */
export const lacks = (file: ClusterFile, steps: readonly Step[]): keyof ClusterFile | null =>
  // A repeated or cancelled request needs a "cutover" command; restarts alone cannot provide it.
  (file.cutover === undefined && (steps.filter(({ does }) => does === 'cutover').length > 1 || steps.some((step) => needsOwnClient(step))) ? 'cutover' : null)
  ?? (steps.some(({ how }) => how !== undefined && roundsOf(file).length < (needsRounds(how) ? 2 : 1)) ? 'restart' : null)
  ?? (steps.some(({ snapshot }) => snapshot === true) && file.snapshot_text === undefined ? 'snapshot_text' : null)
  ?? steps.map(({ does }) => KINDS[does].needs).find((name) => name !== undefined && file[name] === undefined) ?? (steps.some(({ to }) => to === 'leader' || to === 'follower') && file.leader === undefined ? 'leader' : null);

/** Explains why the cluster file cannot run these steps, or returns null. */
export function impossible(file: ClusterFile, steps: readonly Step[]): string | null {
  const entry = lacks(file, steps);
  return entry === null ? null : entry === 'restart' && file.restart !== undefined ? 'the cluster file has only one round in "restart"' : `the cluster file has no "${entry}"`;
}

export const needsOwnClient = ({ does, to, lasts }: Step): boolean => does === 'cutover' && (to !== '' || lasts > 0);

export const needsLinks = ({ does }: Step): boolean => does === 'isolate' || does === 'slow';
