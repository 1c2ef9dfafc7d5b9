/**
 * Performs a rolling restart: each round gives all nodes that round's configuration. Faults run only between restarts.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Cluster, Member } from '../cluster/cluster.js';
import { configurationsOf } from '../cluster/configurations.js';
import { roundsOf } from '../config/schema.js';
import { inRounds, type Stage } from './plans.js';
import type { Span } from '../report/timeline.js';
import type { Unanswered } from '../cluster/waits.js';

/** A pause after each restart, in which waiting faults can begin. */
const PAUSE_MS = 50;

/** A restart from which a node did not come back, which ends the change. */
export interface Halt {
  readonly nodes: readonly string[];
  readonly round: number;
  readonly why: string;
  /** More time would not have helped: the node exited, repeated an error, or timed out even allowing for load. */
  readonly certain: boolean;
  /** The nodes' output that does not occur in normal operation. */
  readonly quotes: readonly string[];
  /** Which round each of the other nodes runs, in words. Empty if no other node runs. */
  readonly others: string;
}

interface Context {
  readonly cluster: Cluster;
  readonly happened: (what: string) => void;
  /** Returns the time at which the last slow link ended; Infinity while one is slow. */
  readonly quietSince?: () => number;
  /** The clock of the run. */
  readonly now?: () => number;
}

export class Restarts {
  /** The finished rounds, with their times. */
  readonly rounds: Span[] = [];
  halt: Halt | null = null;
  readonly #context: Required<Context>;
  /** The faults in progress, and the restart in progress. The two exclude each other. */
  readonly #faults = new Set<Promise<unknown>>();
  #restart: Promise<unknown> | null = null;
  #change: Promise<string | null> | null = null;

  constructor(context: Context) {
    this.#context = { quietSince: () => 0, now: () => performance.now(), ...context };
  }

  /** The number of faults in progress. */
  get faults(): number {
    return this.#faults.size;
  }

  /** Runs a fault once no restart is in progress. */
  async between(fault: () => Promise<void>): Promise<void> {
    while (this.#restart !== null) await this.#restart;
    const work = fault();
    this.#faults.add(work);
    await work.finally(() => this.#faults.delete(work));
  }

  /**
   * Performs the change once; later calls get the same result.
   * @param stages the order of restarts, by default the correct one
   * @returns why it stopped, or null
   */
  all(stages?: readonly Stage[]): Promise<string | null> {
    const { file, members } = this.#context.cluster;
    return this.#change ??= this.#all(stages ?? inRounds(roundsOf(file).length, members.map(({ id }) => id)));
  }

  async #all(stages: readonly Stage[]): Promise<string | null> {
    const { cluster, happened, now } = this.#context;
    for (const [at, { round, nodes, hurried }] of stages.entries()) {
      const what = round === 0 ? 'back to the old configuration' : `round ${round} of ${roundsOf(cluster.file).length}`;
      if (stages.length > 1) happened(`${what} begins`);
      const from = now();
      const members = nodes.flatMap((id) => cluster.member(id) ?? []);
      for (const some of cluster.file.downtime === true ? [members] : members.map((member) => [member])) {
        while (this.#faults.size > 0) await Promise.all(this.#faults);
        // A hurried stage skips the health check after its last node, and before the first node of the next stage.
        const [begins, ends] = [some[0] === members[0] && stages[at - 1]?.hurried === true, some.at(-1) === members.at(-1) && hurried === true];
        const restart = this.#restartNodes(some, round, begins, ends);
        this.#restart = restart;
        const late = await restart;
        this.#restart = null;
        if (late !== null) return late;
        await after(PAUSE_MS);
      }
      this.rounds.push({ what: stages.length === 1 ? 'restarts' : `${at + 1}: ${what}`, from, until: now() });
    }
    return null;
  }

  /**
   * Restarts some nodes together.
   * @param begins skip the health check before the restart
   * @param ends skip the health check after it
   */
  async #restartNodes(members: readonly Member[], round: number, begins: boolean, ends: boolean): Promise<string | null> {
    const { cluster, happened, quietSince } = this.#context;
    const ids = members.map(({ id }) => id);
    const unhealthy = begins ? null : await cluster.healthy(() => cluster.exited());
    if (unhealthy !== null) return this.#halted([], round, unhealthy);
    if (!begins) cluster.printed.allIsWell();
    const configuration = round === 0 ? 'old configuration'
      : roundsOf(cluster.file).length === 1 ? 'new configuration' : `configuration of round ${round}`;
    happened(`${ids.join(', ')} ${ids.length === 1 ? 'is' : 'are'} restarted with the ${configuration}`);
    const from = performance.now();
    await Promise.all(members.map((member) => cluster.stop(member)));
    const broken = (): string | null => {
      // On an overloaded machine a correct node repeats timeouts too, so it gets its full time limit.
      const waitedMs = performance.now() - from;
      const overloaded = (cluster.lostOfLast?.(waitedMs) ?? 0) * 2 > waitedMs;
      if (overloaded) return cluster.exited();
      for (const id of ids) {
        const error = cluster.printed.repeated(id, Math.max(from, quietSince()));
        if (error !== null) return `${id} repeats the same error for half a minute: ${cluster.named(error)}`;
      }
      return cluster.exited();
    };
    const late = await Promise.all(members.map((member) => {
      member.round = round;
      return cluster.ready(member, { broken });
    }));
    const failed = late.find((one) => one !== null) ?? (ends ? null : await cluster.healthy(broken));
    if (failed !== null) return this.#halted(ids, round, failed);
    if (!ends) cluster.printed.allIsWell();
    return null;
  }

  #halted(nodes: readonly string[], round: number, { why, broken }: Unanswered): string {
    const { cluster } = this.#context;
    const others = configurationsOf(cluster.members.filter(({ id, running }) => !nodes.includes(id) && running?.exit === null));
    const quotes = cluster.printed.unusual(nodes).map((line) => cluster.named(line));
    this.halt = { nodes, round, why, certain: broken, quotes, others };
    return why;
  }
}
