/** Plays one scenario or schedule on an adapter. */
import { printable } from '../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { canTake, hasCutoverCall, newestGeneration } from '../suite/features.js';
import type { FixedScenario, NodeEvent } from '../suite/notation.js';
import type { SafetyScenario, Step } from '../suite/scenario.js';
import type { Directories } from '../../driver/directories.js';
import { Cluster } from '../cluster/cluster.js';
import { refuserOf } from '../cluster/cold-start.js';
import { haltOf } from '../cluster/driver.js';
import type { Channel, Connection } from '../adapter/connection.js';
import type { Counts } from '../oracle/coverage.js';
import { ENDINGS } from './endings.js';
import { Camera, type Frame } from './frames.js';
import type { Excused } from '../oracle/excuses.js';
import { Findings, type Note } from '../oracle/findings.js';
import { KeySearch } from '../oracle/key-search.js';
import { fits, patternsOf } from '../oracle/patterns.js';
import { newlyCounted, Violation } from '../oracle/properties.js';
import { RaftInvariants } from '../cluster/raft.js';
import { recover } from '../cluster/recovery.js';
import { canStartAgain, startAgain } from './second-start.js';
import type { Sample } from '../oracle/search.js';
import { deferralOf, intentOf, take } from '../cluster/steps.js';

export interface Script extends Omit<Partial<FixedScenario>, 'steps' | 'generation'> {
  readonly title: string;
  readonly generation?: number | undefined | ((declared: SafetyDeclaration) => number);
  readonly steps: readonly Step[];
  /** Chooses each step by the state after the one before, in place of `steps`. */
  readonly draw?: (cluster: Cluster) => Iterable<Step>;
}

export const stepsIn = ({ draw, steps }: Script, cluster: Cluster): Iterable<Step> => draw?.(cluster) ?? steps;

export interface PlayOptions {
  /** Stop after the steps, without the recovery. */
  readonly stepsOnly?: boolean;
  /** Gets all that the store writes. */
  readonly observe?: (sample: Sample, cluster: Cluster) => void;
  /** Leaves out the search for leaks, in a run that only measures. */
  readonly onlyObserves?: boolean;
  /** Says which leaks do not end the case, beyond those that the script names. */
  readonly goesOnAfter?: ((leak: Violation) => boolean) | undefined;
  /** Gets each step that was taken. */
  readonly onFrame?: (frame: Frame) => void | Promise<void>;
}

export interface Played {
  /** The one that has ended the case. */
  readonly violation: Violation | null;
  /** A second one, when all nodes were closed after the first. */
  readonly atReset?: Violation;
  /** The message of the violation, with the remarks. */
  readonly got: string;
  /** What else may explain a violation, each in parentheses. */
  readonly remarks: readonly string[];
  /** The leaks before it, after which the case went on. */
  readonly leaks: readonly Violation[];
  readonly notes: readonly Note[];
  readonly excused: readonly Excused[];
  /** The script with the steps that were taken. It plays the same. */
  readonly scenario: SafetyScenario;
  /** The steps of the recovery. */
  readonly recovery: readonly Step[];
  readonly sentences: readonly string[];
  /** The first event of the script's state that has not happened; null if it has reached that state. */
  readonly missing: NodeEvent | null;
  /** What it could not test, and why. */
  readonly untested: string | null;
  /** A node keeps its own log, and has not shown it after a restart. */
  readonly hidesLog: boolean;
  readonly counts: Counts;
  readonly largeFiles: ReadonlySet<string>;
  readonly foreignLinks: ReadonlySet<string>;
  /** Of a scenario with a crash that has passed: the number of states that were checked. */
  readonly crashStates?: number;
  /** Why the adapter could not be driven after that crash. */
  readonly problem?: string;
  /** After a crash inside an operation: writes the directories of the nodes, as it has left them, below a path. */
  readonly saveCrashed?: (path: string) => void;
}

const RECOVERY = 'the faults end: the cutover is completed, each node leads and takes a write, and all restart';

export class Player {
  readonly #connection: Connection;
  readonly #directories: Directories;

  constructor(connection: Connection, directories: Directories) {
    this.#connection = connection;
    this.#directories = directories;
  }

  /** @throws NotDriven, Interrupted */
  async play(script: Script, options: PlayOptions = {}): Promise<Played> {
    const { safety } = await this.#connection.hello();
    const root = this.#directories.next();
    const play = new Play(this.#connection, safety, root, script, options);
    let violation: Violation | null = null;
    try {
      await play.run();
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      violation = error;
    }
    const atReset = await closeAllNodes(this.#connection, violation);
    violation ??= atReset;
    play.searchStderr(this.#connection.takeStderr());
    // What a second start finds is no part of the result. Only a play that is shown to the user pays for one.
    const played = play.result(violation);
    const isShown = options.onFrame !== undefined;
    if (isShown && violation !== null) await play.tellSecondStart(violation, this.#connection);
    const hasFailed = violation !== null || played.leaks.length > 0;
    this.#directories.done(root, hasFailed ? violation?.message ?? '' : undefined);
    this.#directories.release(root, hasFailed ? 'required' : 'none');
    return atReset === null || atReset === violation ? played : { ...played, atReset: newlyCounted(atReset) };
  }
}

/**
 * Sends `reset`. A node that has halted may halt again, and its process may exit with it: that is the same violation.
 *
 * @param earlier the violation that has ended the play
 * @throws NotDriven, Interrupted
 */
export async function closeAllNodes(connection: Connection, earlier: Violation | null): Promise<Violation | null> {
  const stopped = await connection.reset();
  if (stopped === null || (earlier?.property === 'no-halt' && !stopped.hung)) return null;
  return haltOf(stopped, 'a node halts when all are closed');
}

/** One script on one cluster. */
export class Play {
  readonly cluster: Cluster;
  readonly #script: Script;
  readonly #options: PlayOptions;
  readonly #generation: number;
  readonly #invariants = new RaftInvariants();
  readonly #keys = new KeySearch();
  readonly #steps: Step[] = [];
  readonly #recovery: Step[] = [];
  readonly #sentences: string[] = [];
  #camera: Camera | undefined;
  #missing: NodeEvent | null = null;
  #untested: string | null = null;

  constructor(connection: Channel, declared: SafetyDeclaration, root: string, script: Script, options: PlayOptions) {
    const { generation = newestGeneration(declared), ends, knownLeaks = [] } = script;
    const { observe, onlyObserves, goesOnAfter } = options;
    const findings = new Findings((leak) => knownLeaks.some((one) => fits(one, leak)) || goesOnAfter?.(leak) === true);
    this.#script = script;
    this.#options = options;
    const wanted = typeof generation === 'function' ? generation(declared) : generation;
    this.#generation = Math.min(wanted, newestGeneration(declared));
    this.cluster = new Cluster(connection, {
      declared, root, findings, onlyObserves, generation: this.#generation,
      observe: ends === 'key-search' ? this.#keys.observe : observe && ((sample) => observe(sample, this.cluster)),
    });
  }

  /** Those of the script and of the recovery, with the one that is being taken. */
  get stepsBegun(): Step[] {
    return [...this.#steps, ...this.#recovery];
  }

  get #startsEarlier(): boolean {
    return this.#generation < newestGeneration(this.cluster.declared);
  }

  /** @throws Violation */
  async run(): Promise<void> {
    await this.#runToTheEnd();
    this.cluster.search.finish();
    const { lostEntry } = this.cluster.findings;
    if (lostEntry !== null) throw lostEntry;
  }

  /** A note: logs are often collected and kept in plaintext. */
  searchStderr(stderr: Buffer): void {
    const write = stderr.length === 0 ? undefined : this.cluster.search.secretIn(stderr);
    if (write === undefined) return;
    this.cluster.findings.note('stderr', `the adapter's stderr has the value of ${write.key} in plaintext`);
  }

  async #runToTheEnd(): Promise<void> {
    const cluster = this.cluster;
    const { reaches = [], ends, offset, sweep } = this.#script;
    if (this.#startsEarlier) await this.tell(`all nodes start in ${cluster.generations.nameOf(cluster.nodes[0])}`);
    for (const node of cluster.nodes) await cluster.open(node);
    for (const step of stepsIn(this.#script, cluster)) await this.#takeAndTell(step);
    const isPossible = (event: NodeEvent): boolean => hasCutoverCall(cluster.declared) || !event.endsWith('a cutover');
    this.#missing = cluster.coverage.missing(reaches.filter(isPossible));
    if (this.#options.stepsOnly === true) {
      for (const node of cluster.nodes) cluster.searchFiles(node, true);
      return;
    }

    const leader = await this.#asOneStep(RECOVERY, () => recover(cluster, (step) => this.#take(step, this.#recovery)));
    if (ends === undefined || !canTake(cluster.declared, ends)) return;
    const { sentence, run } = ENDINGS[ends];
    const scene = { cluster, leader, offset, sweep, keys: this.#keys };
    this.#untested = await this.#asOneStep(sentence, () => run(scene)) ?? null;
  }

  /** @param taken gets the step, unless it is skipped */
  async #take(step: Step, taken: Step[]): Promise<string | null> {
    taken.push(step);
    const requestsBefore = this.cluster.requests;
    const result = await take(this.cluster, step);
    const sentence = result ?? (this.cluster.requests > requestsBefore ? deferralOf(step) : null);
    if (sentence === null) taken.pop();
    this.#invariants.check(this.cluster.nodes);
    return sentence;
  }

  async #takeAndTell(step: Step): Promise<void> {
    const sentence = await this.#take(step, this.#steps).catch(async (error: unknown) => {
      if (error instanceof Violation) await this.tell(intentOf(this.cluster, step));
      throw error;
    });
    if (sentence !== null) await this.tell(sentence);
  }

  /** Tells what is done, also if a violation cuts it short. */
  async #asOneStep<T>(sentence: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } finally {
      this.cluster.events.length = 0;
      await this.tell(sentence);
    }
  }

  async tell(step: string): Promise<void> {
    const sentence = [step, ...this.cluster.events.splice(0)].map(asSentence).join(' ');
    this.#sentences.push(sentence);
    if (this.#options.onFrame === undefined) return;
    this.#camera ??= new Camera(this.cluster);
    await this.#options.onFrame(this.#camera.frame(sentence));
  }

  /** If the violation is a refused start, a last step names that start, and says what comes of a second one. */
  async tellSecondStart(violation: Violation, connection: Connection): Promise<void> {
    const { cluster } = this;
    const id = refuserOf(violation);
    if (id === undefined || !canStartAgain(cluster, cluster.node(id))) return;
    const start = this.stepsBegun.at(-1)?.op === 'upgrade' ? 'start in its next generation' : 'start';
    // The frame shows the cluster at the refusal.
    const { nodes } = new Camera(cluster).frame('');
    const outcome = await startAgain(cluster, cluster.node(id), connection);
    const sentence = [`${id} refuses to ${start}`, outcome].map(asSentence).join(' ');
    this.#sentences.push(sentence);
    await this.#options.onFrame?.({ sentence, nodes });
  }

  result(violation: Violation | null): Played {
    const { title, ends, offset, sweep } = this.#script;
    const { coverage, search, hints, nodes, generations, findings } = this.cluster;
    const { leaks, notes, excused, hidesLog } = findings;
    const running = nodes.map((node) => `${node.id} runs ${generations.nameOf(node)}`).join(', ');
    const remarks = [...this.#startsEarlier ? [running] : [], ...[...hints].map((hint) => printable(hint, 200))]
      .map((remark) => `(${remark})`);
    return {
      violation, remarks, leaks: [...leaks], notes: [...notes], got: [violation?.message ?? '', ...remarks].join(' '),
      scenario: {
        title, ...this.#startsEarlier && { generation: this.#generation }, steps: this.#steps,
        ...ends && canTake(this.cluster.declared, ends) && { ends }, ...offset !== undefined && { offset },
        ...sweep && { sweep }, ...leaks.length > 0 && { knownLeaks: patternsOf(leaks, this.#script.knownLeaks) },
      },
      recovery: this.#recovery, sentences: this.#sentences, missing: this.#missing, untested: this.#untested,
      counts: coverage.counts, largeFiles: search.largeFiles, foreignLinks: search.foreignLinks, hidesLog,
      excused: [...excused],
    };
  }
}

const asSentence = (words: string): string =>
  `${/^n\d/.test(words) ? words : words.charAt(0).toUpperCase() + words.slice(1)}.`;
