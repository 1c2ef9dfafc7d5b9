/**
 * The generator's shared state: the nodes as the tested store has left them, the random choices, and the names.
 *
 * Each step is chosen once the one before it has been played, so a history is legal for the store that it is played on.
 */
import type { StateMessage } from '../../../protocol/operations.js';
import type { OutcomeKind } from '../../../suite/scenarios/follow.js';
import type { Outcome } from '../../../suite/scenarios/match.js';
import type { NodeName, ScenarioEntry, Step } from '../../../suite/scenarios/schema.js';
import type { Standing } from '../../../suite/scenarios/standing.js';
import type { Cluster } from '../../cluster/cluster.js';
import { LogStates, type LogState } from '../../invariants/log-state.js';
import type { Play } from '../../scenarios/play.js';
import type { Capabilities } from '../capabilities.js';
import type { Swarm } from './swarm.js';

/** Yields steps, and gets the outcome of each. Null: the step was skipped. */
export type Steps<Result = void> = Generator<Step, Result, Outcome | null>;

/** No outcome ends a history. The invariants judge it. */
export const may: OutcomeKind[] = ['ok', 'refused', 'halted', 'unknown'];

export const isOk = (outcome: Outcome | null): boolean => outcome !== null && 'ok' in outcome;

export class Simulation {
  readonly swarm: Swarm;
  readonly capabilities: Capabilities;
  readonly isRepaired: boolean;
  /** Under `proposal`, a known flaw excuses what follows it. So most histories keep clear of those flaws. */
  readonly avoidsFlaws: boolean;
  /** The entries that the suite writes, by their names. */
  readonly entries: Record<string, ScenarioEntry>;
  /** The newest term. */
  term = 0;
  /** After this number of operations, no further round or repetition begins. A burst raises it by its own length. */
  maxLength = 210;
  readonly #play: Play;
  readonly #logStates: LogStates;
  #names = 0;

  constructor(swarm: Swarm, play: Play, capabilities: Capabilities, entries: Record<string, ScenarioEntry>) {
    this.swarm = swarm;
    this.capabilities = capabilities;
    this.entries = entries;
    this.isRepaired = play.nodes.profile === 'repaired';
    this.avoidsFlaws = !this.isRepaired && swarm.percent(70);
    this.#play = play;
    this.#logStates = new LogStates(play.cluster.expanded.keys.values(), true);
  }

  get cluster(): Cluster {
    return this.#play.cluster;
  }

  /** The number of operations so far. */
  get length(): number {
    return this.#play.moments.length;
  }

  get hasRoom(): boolean {
    return this.length < this.maxLength;
  }

  name(kind: string): string {
    this.#names += 1;
    return `${kind}-${this.#names}`;
  }

  /** The last state that a node has reported. */
  state(node: NodeName): StateMessage | undefined {
    return this.#play.moments.findLast((one) => one.node === node && one.states.length > 0)?.states.at(-1);
  }

  /** The last of these operations on a node. */
  lastOf(node: NodeName, ops: readonly string[]): string | undefined {
    return this.#play.moments.findLast((one) => one.node === node && ops.includes(one.op))?.op;
  }

  runs(node: NodeName): boolean {
    return this.cluster.running.has(node);
  }

  /** Does the node run, and has it not halted? */
  works(node: NodeName): boolean {
    return this.cluster.running.get(node)?.halted === false && !this.state(node)?.halted;
  }

  /** Numbers the runs of a node. A role, a ticket or a call lasts for one run. */
  run(node: NodeName): number {
    return this.runs(node) ? this.cluster.starts.get(node) ?? 0 : 0;
  }

  log(node: NodeName): readonly Standing[] {
    return this.cluster.book.log(node).entries ?? [];
  }

  applied(node: NodeName): number {
    return Number(this.state(node)?.applied ?? 0);
  }

  /** The keys, rows and cutovers of a node's log, by default at its end. Null if the suite cannot compute them. */
  logState(node: NodeName, index = this.log(node).length): LogState | null {
    return this.#logStates.at(this.log(node), BigInt(index));
  }

  /** The state helps where the suite cannot read the entries of a store. */
  hasCutover(node: NodeName): boolean {
    return (this.logState(node)?.cutover ?? 0n) > 0n || (this.state(node)?.cutover ?? '0') !== '0';
  }
}
