/** Groups the failures of a run by their message. One of each group is saved when it is found, and shrunk later. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWords } from '../../../../spec/common/text.js';
import { safetyScenarioText } from '../../../suite/safety/files.js';
import { writable } from '../../report/log.js';
import type { Frame } from '../cases/frames.js';
import type { Played, Player, Script } from '../cases/play.js';
import { clauseOf, PROPERTIES, type Violation } from '../oracle/properties.js';
import type { BadReply, SafetyFailure } from '../report/report.js';
import { shrinkFailure } from './shrink.js';

/** So many groups get a counterexample in one run. */
export const MOST_GROUPS = 20;
/** The folder of a report that has the counterexamples. Those of earlier runs stay: users replay them. */
const SAVED = 'safety';

export interface Failure {
  readonly id: string;
  readonly check: string;
  /** The position of its case in the run. */
  readonly order: number;
  readonly script: Script;
  readonly played: Played;
  readonly violation: Violation;
  /** Listed in the baseline, and so no news. */
  readonly isKnown: boolean;
  /** How much of it a second play has repeated. Null: it was not played again, since it hung. */
  repeats: 'kind' | 'symptom' | 'nothing' | null;
}

/** A message may quote random bytes, which look like no id. Then only the suite's part of it repeats. */
const groupOf = ({ violation, repeats }: Failure): string => violation[repeats === 'symptom' ? 'symptom' : 'kind'];

interface Counterexample { played: Played; frames: readonly Frame[]; readonly file: string | undefined }

export interface CounterexampleOptions {
  readonly out?: string | undefined;
  readonly slow?: number | undefined;
  /** What follows the file in the command that replays a failure. Absent: there is no such command. */
  readonly replayWith?: readonly string[] | undefined;
  /** Gets the first failure of each group, once it is saved. */
  readonly onFailure?: ((failure: SafetyFailure) => void) | undefined;
}

/** Where the directories of the nodes are saved, as a crash has left them. */
const crashedBeside = (file: string): string => file.replace(/\.json$/, '.crashed');

export class Counterexamples {
  readonly badReplies: BadReply[] = [];
  readonly #options: CounterexampleOptions;
  readonly #failures: Failure[] = [];
  readonly #saved = new Map<Failure, Counterexample>();
  readonly #symptoms = new Set<string>();
  readonly #groups = new Set<string>();

  constructor(options: CounterexampleOptions) {
    this.#options = options;
  }

  /** In the order of their cases, whichever process was first. */
  get failures(): readonly Failure[] {
    return this.#failures.sort((one, other) => one.order - other.order);
  }

  /**
   * Records a failure, and plays it again. Its group is known only then, but a new symptom is announced at once.
   *
   * @throws NotDriven, Interrupted, InputError
   */
  async add(failure: Failure, player: Pick<Player, 'play'>): Promise<void> {
    const { violation, played } = failure;
    this.#failures.push(failure);
    this.#announceIfNew(failure, this.#symptoms, violation.symptom);
    if (!violation.hung) {
      const again = (await player.play(played.scenario)).violation;
      failure.repeats = (['kind', 'symptom'] as const).find((part) => again?.[part] === violation[part]) ?? 'nothing';
    }
    this.#announceIfNew(failure, this.#groups, groupOf(failure));
  }

  /** Saves the steps to a crash state after which the adapter could not be driven. @throws InputError */
  addBadReply(played: Played): void {
    const { out, replayWith } = this.#options;
    const file = out === undefined ? undefined : join(out, SAVED, `bad-reply-${this.badReplies.length + 1}.json`);
    this.#write(file, played);
    this.badReplies.push({
      problem: played.problem ?? '', steps: [...played.sentences], ...file !== undefined && { scenario: file },
      ...file !== undefined && replayWith && { again: shellWords(['cutcheck', 'replay', file, ...replayWith]) },
    });
  }

  #announceIfNew(failure: Failure, seen: Set<string>, key: string): void {
    if (failure.isKnown || seen.has(key) || seen.size === MOST_GROUPS) return;
    seen.add(key);
    if (this.#saved.has(failure)) return;
    this.#save(failure, failure.played);
    this.#options.onFailure?.(this.#describe(failure, failure));
  }

  /** By group, the failure that stands for its group: the first that repeats, or else the first. */
  #representatives(): Map<string, Failure> {
    const first = new Map<string, Failure>();
    for (const failure of this.failures.filter(({ isKnown }) => !isKnown)) {
      const before = first.get(groupOf(failure));
      const isBetter = before === undefined || (before.repeats === 'nothing' && failure.repeats !== 'nothing');
      if (isBetter) first.set(groupOf(failure), failure);
    }
    return first;
  }

  /** @throws NotDriven, Interrupted, InputError */
  async shrink(player: Pick<Player, 'play'>): Promise<void> {
    const chosen = [...this.#representatives().values()].slice(0, MOST_GROUPS);
    for (const failure of chosen) this.#save(failure, failure.played);
    for (const failure of chosen) {
      const { repeats, played, violation } = failure;
      if (repeats === null || repeats === 'nothing') continue;
      const isSame = (other: Violation): boolean => other[repeats] === violation[repeats];
      const { slow = 1 } = this.#options;
      await shrinkFailure(player, played, { slow, isSame, onSmaller: (smaller) => this.#save(failure, smaller) });

      const counterexample = this.#saved.get(failure) as Counterexample;
      const frames: Frame[] = [];
      const again = await player.play(counterexample.played.scenario, { onFrame: (frame) => { frames.push(frame); } });
      if (again.violation !== null && isSame(again.violation)) Object.assign(counterexample, { played: again, frames });
      else failure.repeats = 'nothing';
    }
  }

  #save(failure: Failure, played: Played): void {
    const { out } = this.#options;
    const file = this.#saved.get(failure)?.file ?? (out === undefined ? undefined : this.#fileFor(out, failure));
    this.#saved.set(failure, { played, file, frames: played.sentences.map((sentence) => ({ sentence, nodes: [] })) });
    this.#write(file, played);
  }

  #write(file: string | undefined, played: Played): void {
    const { out } = this.#options;
    if (out === undefined || file === undefined) return;
    writable(out, () => {
      mkdirSync(join(out, SAVED), { recursive: true });
      writeFileSync(`${file}.part`, safetyScenarioText(played.scenario));
      renameSync(`${file}.part`, file);
      if (played.saveCrashed === undefined) return;
      rmSync(crashedBeside(file), { recursive: true, force: true });
      played.saveCrashed(crashedBeside(file));
    });
  }

  #fileFor(out: string, { id }: Failure): string {
    const name = id.replace(/^safety\//, '').replace(/[^\w-]+/g, '-');
    const taken = new Set([...this.#saved.values()].map(({ file }) => file?.toLowerCase()));
    for (let nth = 1; ; nth += 1) {
      const file = join(out, SAVED, `${name}${nth === 1 ? '' : `-${nth}`}.json`);
      if (!taken.has(file.toLowerCase())) return file;
    }
  }

  /** @returns the failures for the report, and the frames of the counterexamples by check */
  describe(): [SafetyFailure[], ReadonlyMap<string, readonly Frame[]>] {
    const representatives = this.#representatives();
    const frames = [...representatives.values()].flatMap((failure) => {
      const counterexample = this.#saved.get(failure);
      return counterexample === undefined ? [] : [[failure.check, counterexample.frames] as const];
    });
    const failures = this.failures.map((failure) =>
      this.#describe(failure, failure.isKnown ? undefined : representatives.get(groupOf(failure))));
    return [failures, new Map(frames)];
  }

  #describe(failure: Failure, representative: Failure | undefined): SafetyFailure {
    const { id, check, repeats, violation: { property } } = failure;
    const counterexample = failure === representative ? this.#saved.get(failure) : undefined;
    const { got, violation } = counterexample?.played ?? failure.played;
    const { replayWith } = this.#options;
    const file = counterexample?.file;
    // The case of a crash state is an operation, which cannot be replayed.
    const replayed = file ?? (failure.played.saveCrashed === undefined ? id : undefined);
    return {
      check, case: id, property, clause: clauseOf(property), expected: PROPERTIES[property], got,
      steps: counterexample?.frames.map(({ sentence }) => sentence) ?? [],
      ...violation?.storeStack !== undefined && { stack: violation.storeStack },
      ...violation?.entry && { entry: violation.entry },
      ...representative && representative !== failure && { same_as: representative.id },
      ...repeats === 'nothing' && { repeats: false },
      ...file !== undefined && { scenario: file },
      ...file !== undefined && counterexample?.played.saveCrashed && { crashed: crashedBeside(file) },
      ...replayWith && replayed !== undefined && { again: shellWords(['cutcheck', 'replay', replayed, ...replayWith]) },
    };
  }
}
