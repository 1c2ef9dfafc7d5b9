/** A change that restarts the nodes: in each round all of them get the configuration of that round. Faults come between two restarts. */
import { setTimeout as after } from 'node:timers/promises';
import type { Cluster, Member } from '../cluster/cluster.js';
import { configurationsOf } from '../cluster/configurations.js';
import { roundsOf } from '../config/schema.js';
import { inRounds, type Stage } from './plans.js';
import type { Span } from '../report/timeline.js';
import type { Unanswered } from '../cluster/waits.js';

/** Faults that have waited begin in this time. */
const PAUSE_MS = 50;

/** A node did not come back, and the change ended there. */
export interface Halt {
  readonly nodes: readonly string[];
  readonly round: number;
  readonly why: string;
  /** More time would not have helped: it has ended, repeated an error, or had its time. */
  readonly certain: boolean;
  /** What the nodes have said since that restart, and do not say when all is well. */
  readonly quotes: readonly string[];
  /** Which round each of the other nodes runs, in words. Empty if no other node runs. */
  readonly others: string;
}

interface Ways {
  readonly cluster: Cluster;
  readonly happened: (what: string) => void;
  /** Since then no fault lasts; Infinity: one does. */
  readonly quietSince?: () => number;
  /** The clock of the run. */
  readonly now?: () => number;
}

export class Restarts {
  /** The rounds that are done, with their times. */
  readonly rounds: Span[] = [];
  halt: Halt | null = null;
  readonly #ways: Required<Ways>;
  /** Faults under way, and the restart of a node: only one of both at a time. */
  readonly #faults = new Set<Promise<unknown>>();
  #restart: Promise<unknown> | null = null;
  #change: Promise<string | null> | null = null;

  constructor(ways: Ways) {
    this.#ways = { quietSince: () => 0, now: () => performance.now(), ...ways };
  }

  /** How many faults are under way. */
  get faults(): number {
    return this.#faults.size;
  }

  /** Does something while no node is restarted. */
  async between(fault: () => Promise<void>): Promise<void> {
    while (this.#restart !== null) await this.#restart;
    const work = fault();
    this.#faults.add(work);
    await work.finally(() => this.#faults.delete(work));
  }

  /** Restarts all nodes, once: who asks again hears how it went. @param stages the order; left out: as it should be @returns why it stopped, or null */
  all(stages?: readonly Stage[]): Promise<string | null> {
    const { file, members } = this.#ways.cluster;
    return this.#change ??= this.#all(stages ?? inRounds(roundsOf(file).length, members.map(({ id }) => id)));
  }

  async #all(stages: readonly Stage[]): Promise<string | null> {
    const { cluster, happened, now } = this.#ways;
    for (const [at, { round, nodes, hurried }] of stages.entries()) {
      const what = round === 0 ? 'back to the old configuration' : `round ${round} of ${roundsOf(cluster.file).length}`;
      if (stages.length > 1) happened(`${what} begins`);
      const from = now();
      const members = nodes.flatMap((id) => cluster.member(id) ?? []);
      for (const some of cluster.file.downtime === true ? [members] : members.map((member) => [member])) {
        while (this.#faults.size > 0) await Promise.all(this.#faults);
        // Who is in a hurry waits neither after the last node of a round, nor before the first one of the next.
        const [begins, ends] = [some[0] === members[0] && stages[at - 1]?.hurried === true, some.at(-1) === members.at(-1) && hurried === true];
        const restart = this.#some(some, round, begins, ends);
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

  /** @param begins true: does not wait before the restart until the cluster is healthy @param ends true: does not wait for that after the restart */
  async #some(members: readonly Member[], round: number, begins: boolean, ends: boolean): Promise<string | null> {
    const { cluster, happened, quietSince } = this.#ways;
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
    const { cluster } = this.#ways;
    const others = configurationsOf(cluster.members.filter(({ id, running }) => !nodes.includes(id) && running?.exit === null));
    const quotes = cluster.printed.unusual(nodes).map((line) => cluster.named(line));
    this.halt = { nodes, round, why, certain: broken, quotes, others };
    return why;
  }
}
