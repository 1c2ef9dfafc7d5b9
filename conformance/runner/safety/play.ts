/** Plays one scenario or schedule on an adapter, and shrinks one that fails. */
import { shrink } from '../../shared/faults/shrink.js';
import type { SafetyScenario, Step } from '../../suite/safety/scenario.js';
import type { Directories } from '../scenarios/directories.js';
import { Cluster, leads } from './cluster.js';
import type { Connection } from './connection.js';
import { changeMasterKey, flipBit, recover } from './endings.js';
import { isAcknowledged } from './history.js';
import { Violation } from './properties.js';
import type { Search } from './search.js';
import { intentOf, take } from './steps.js';

/** A node after a step, for the player of the report. `reads`: the keys whose values are readable in an entry. */
export interface NodeView {
  readonly id: string;
  readonly role: string;
  readonly commit: number;
  readonly applied: number;
  readonly compacted: number;
  readonly log: readonly { readonly term: number; readonly bytes: number; readonly reads: readonly string[] }[];
}

/** One step as it went. */
export interface Frame { readonly sentence: string; readonly nodes: readonly NodeView[] }

export interface Script extends Omit<SafetyScenario, 'steps'> {
  readonly steps: Iterable<Step> | ((cluster: Cluster) => Iterable<Step>);
}

export interface PlayOptions {
  /** Stop after the steps, without the recovery. */
  readonly stepsOnly?: boolean;
  /** Note where the values of all writes are readable. */
  readonly control?: boolean;
  /** Gets each step that was taken. */
  readonly onFrame?: (frame: Frame) => void | Promise<void>;
}

export interface Played {
  readonly violation: Violation | null;
  /** The steps of the script that were taken. */
  readonly steps: readonly Step[];
  /** Those of the recovery. */
  readonly recovery: readonly Step[];
  readonly search: Search;
  /** The keys of the acknowledged writes. */
  readonly acknowledged: readonly string[];
}

const ENDINGS = {
  'bit-flip': 'a client writes a long value, and a follower gets its entry with one bit flipped',
  'wrong-key': 'a follower stores the entry of a write, restarts with another master key, and applies it',
} as const;
const RECOVERY = 'the faults end: the cutover is completed, each node leads and takes a write, and all restart';
/** The most schedules that shrinking tries. */
const MOST_TRIES = 300;

export class Player {
  readonly #connection: Connection;
  readonly #directories: Directories;

  constructor(connection: Connection, directories: Directories) {
    this.#connection = connection;
    this.#directories = directories;
  }

  /** @throws NotDriven, Interrupted */
  async play(script: Script, { stepsOnly = false, control = false, onFrame }: PlayOptions = {}): Promise<Played> {
    const { safety } = await this.#connection.hello();
    const directory = this.#directories.next();
    const cluster = new Cluster(this.#connection, safety, directory, control);
    const [steps, recovery]: [Step[], Step[]] = [[], []];
    const tell = async (sentence: string): Promise<void> => await onFrame?.(frameOf(cluster, sentence));
    /** Tells what is done, also if a violation cuts it short. */
    const told = async <T>(sentence: string, work: () => Promise<T>): Promise<T> => {
      try {
        return await work();
      } finally {
        cluster.events.length = 0;
        await tell(sentence);
      }
    };
    let violation: Violation | null = null;
    try {
      for (const node of cluster.nodes) await cluster.open(node);
      for (const step of typeof script.steps === 'function' ? script.steps(cluster) : script.steps) {
        steps.push(step);
        const sentence = await take(cluster, step).catch(async (error: unknown) => {
          if (error instanceof Violation) await tell(intentOf(step));
          throw error;
        });
        if (sentence === null) steps.pop();
        else await tell(sentence);
      }
      if (stepsOnly) for (const node of cluster.nodes) cluster.searchFiles(node, true);
      else {
        const leader = await told(RECOVERY, () => recover(cluster, async (step) => {
          recovery.push(step);
          await take(cluster, step);
        }));
        if (script.ends === 'bit-flip') await told(ENDINGS[script.ends], () => flipBit(cluster, leader, script.offset));
        if (script.ends === 'wrong-key') await told(ENDINGS[script.ends], () => changeMasterKey(cluster, leader));
      }
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      violation = error;
    }
    const reset = await this.#connection.reset();
    if (reset !== null) violation ??= new Violation('no-halt', 'a node halts when all are closed', reset);
    this.#directories.done(directory, violation !== null);
    const acknowledged = cluster.history.writes.filter(isAcknowledged).map(({ key }) => key);
    return { violation, steps, recovery, search: cluster.search, acknowledged };
  }

  /** The fewest steps that fail in the same way. If the recovery only led there, its steps are shrunk too. */
  async shrink(script: Script, { violation, steps, recovery }: Played): Promise<SafetyScenario> {
    const { ends, ...rest } = script;
    const fails = async (fewer: Script, stepsOnly: boolean): Promise<boolean> =>
      (await this.play(fewer, { stepsOnly })).violation?.kind === violation?.kind;
    if (violation?.hung !== false) return { ...script, steps };
    const all = [...steps, ...recovery];
    const stepsOnly = await fails({ ...rest, steps: all }, true);
    const base = stepsOnly || ends === undefined || await fails({ ...rest, steps }, false) ? rest : script;
    const fewest =
      await shrink(stepsOnly ? all : steps, (fewer) => fails({ ...base, steps: fewer }, stepsOnly), MOST_TRIES);
    return { ...base, steps: fewest };
  }
}

function frameOf(cluster: Cluster, sentence: string): Frame {
  const capital =
    (words: string): string => `${/^n\d/.test(words) ? words : words.charAt(0).toUpperCase() + words.slice(1)}.`;
  return {
    sentence: [sentence, ...cluster.events.splice(0)].map(capital).join(' '),
    nodes: cluster.nodes.map((node): NodeView => ({
      id: node.id,
      role: [
        `${leads(node) ? 'leader' : 'follower'} in term ${node.term}`,
        ...cluster.isolated === node ? ['partitioned'] : [], ...node.paused ? ['stalled'] : [],
      ].join(', '),
      commit: node.commit,
      applied: node.applied,
      compacted: node.snapshot?.index ?? 0,
      log: node.log.map(({ term, data }) => ({
        term, bytes: data.length,
        reads: cluster.history.writes.filter((write) => cluster.search.has(data, write)).map(({ key }) => key),
      })),
    })),
  };
}
