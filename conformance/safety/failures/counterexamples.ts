/** Groups the failures of a run by their message. One of each group is saved when it is found, and shrunk later. */
import type { Step } from '../suite/scenario.js';
import { isSchedule } from '../cases/cases.js';
import type { Frame } from '../cases/frames.js';
import type { Played } from '../cases/play.js';
import { hasWildcard, isReuse } from '../oracle/patterns.js';
import { clauseOf, PROPERTIES, type Violation } from '../oracle/properties.js';
import type { SafetyFailure } from '../report/report.js';
import { isSameAs, needsLuck, replay, replayOptions, type AnyPlayer, type Failure } from './failure.js';
import { crashedBeside, type ScenarioFiles } from './scenario-files.js';
import { shrinkFailure } from './shrink.js';

/** So many groups get a counterexample in one run. */
export const MOST_GROUPS = 20;
/** The budget of the search for a race. In all it costs about as much as the schedules of a default run. */
const RACE_REPLAYS = { inAll: 100, perFailure: 20 };

interface Counterexample {
  readonly played: Played;
  readonly frames: readonly Frame[];
  readonly file?: string | undefined;
}

export interface CounterexampleOptions {
  readonly slow?: number | undefined;
  /** The failures go into the baseline, so even a known one is played again to see whether it repeats. */
  readonly records?: boolean | undefined;
  /** Gets the first failure of each group, once it is saved. */
  readonly onFailure?: ((failure: SafetyFailure) => void) | undefined;
  /** Gets what the run is doing, such as "12 of 200 cases". */
  readonly onStatus?: ((status: string) => void) | undefined;
}

/** The scenarios of a family have the second part of their id in common. A writeback changes what a crash can show. */
const familyOf = ({ id, played }: Failure): string =>
  `${id.split('/')[1]} ${played.scenario.crash?.afterWriteback === true}`;

/** Equal for counterexamples that differ only in the names of their nodes. */
function outlineOf({ scenario: { steps, ends, crash } }: Played): string {
  const nodes = [...new Set(steps.map(({ on }) => on))];
  const outline = ({ on, op }: Step): string => `${nodes.indexOf(on)} ${op}`;
  return JSON.stringify([steps.map(outline), ends, crash?.during, crash?.afterWriteback]);
}

const groupOf = ({ violation, pattern }: Failure): string => `${violation.property}: ${pattern}`;

const withoutFrames = (played: Played): Counterexample =>
  ({ played, frames: played.sentences.map((sentence) => ({ sentence, nodes: [] })) });

export class Counterexamples {
  readonly #options: CounterexampleOptions;
  readonly #files: ScenarioFiles;
  readonly #failures: Failure[] = [];
  readonly #saved = new Map<Failure, Counterexample>();
  /** The failures from another family that have shrunk to other steps than the first of their group. */
  readonly #seconds = new Set<Failure>();
  readonly #symptoms = new Set<string>();
  readonly #groups = new Set<string>();
  /** By crash failure, another bug that its steps have shown without any crash while they were shrunk. */
  readonly #withoutCrash = new Map<Failure, Counterexample>();

  constructor(files: ScenarioFiles, options: CounterexampleOptions) {
    this.#files = files;
    this.#options = options;
  }

  /** In the order of their cases, whichever process was first. */
  get failures(): readonly Failure[] {
    return this.#failures.sort((one, other) => one.order - other.order);
  }

  /**
   * Records a failure, and plays it again. Its group is known only then, but a new symptom is announced at once.
   *
   * @param player null: its steps would end at another failure, so it is neither played again nor shrunk
   * @throws NotDriven, Interrupted, InputError
   */
  async add(failure: Failure, player: AnyPlayer | null): Promise<void> {
    const { violation, isKnown } = failure;
    this.#failures.push(failure);
    this.#announceIfNew(failure, this.#symptoms, violation.symptom);
    if (player && !violation.hung && (!isKnown || this.#options.records === true)) await replay(failure, player);
    this.#announceIfNew(failure, this.#groups, groupOf(failure));
  }

  #announceIfNew(failure: Failure, seen: Set<string>, key: string): void {
    if (failure.isKnown || seen.has(key) || seen.size === MOST_GROUPS) return;
    seen.add(key);
    if (this.#saved.has(failure)) return;
    this.#save(failure, withoutFrames(failure.played));
    this.#options.onFailure?.(this.#describe(failure, failure));
  }

  /**
   * Replays the failed schedules until one does not repeat. A frequent race survives a single replay, and would get a
   * strict list of known failures. The groups share the budget equally, so a common bug cannot use it up.
   *
   * @throws NotDriven, Interrupted
   */
  async searchForRace(player: AnyPlayer): Promise<void> {
    if (this.#failures.some(({ repeats }) => repeats === 'nothing')) return;
    const groups = this.#byGroup(this.failures.filter((failure) =>
      isSchedule(failure.id) && isShrinkable(failure) && !needsLuck(failure)));
    const share = Math.ceil(RACE_REPLAYS.inAll / groups.length);
    const replays = groups.flatMap((group) =>
      Array.from({ length: RACE_REPLAYS.perFailure }, () => group).flat().slice(0, share));
    for (const [done, failure] of replays.entries()) {
      this.#options.onStatus?.(`${done} of ${replays.length} replays of failed schedules`);
      const { violation } = await player.play(failure.played.scenario, replayOptions(failure));
      if (isRepetition(failure, violation)) continue;
      failure.repeats = 'nothing';
      return;
    }
  }

  /** By default the new failures. The one that stands for a group comes first: the first that repeats, if any does. */
  #byGroup(failures = this.failures.filter(({ isKnown }) => !isKnown)): Failure[][] {
    const groups = new Map<string, Failure[]>();
    for (const failure of failures) {
      groups.set(groupOf(failure), [...groups.get(groupOf(failure)) ?? [], failure]);
    }
    const isFlaky = ({ repeats }: Failure): number => Number(repeats === 'nothing');
    return [...groups.values()].map((group) => group.sort((one, other) => isFlaky(one) - isFlaky(other)));
  }

  /**
   * Shrinks the groups side by side. Two causes can have one message, so a group gets a second counterexample from
   * another family of scenarios.
   *
   * @throws NotDriven, Interrupted, InputError
   */
  async shrink(players: readonly AnyPlayer[]): Promise<void> {
    const groups = this.#byGroup().slice(0, MOST_GROUPS) as [Failure, ...Failure[]][];
    const pairs = groups.map((group) => [group[0], secondOf(group)] as const);
    for (const [first] of pairs) this.#save(first, withoutFrames(first.played));
    const firsts = pairs.map(([first]) => first);
    const queue = [...firsts, ...pairs.flatMap(([, second]) => second ?? [])].filter(isShrinkable);
    const total = queue.length;
    const shrunk = new Map<Failure, Counterexample | null>();
    const work = async (player: AnyPlayer): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        this.#options.onStatus?.(`${shrunk.size} of ${total} failures shrunk`);
        shrunk.set(next, await this.#shrinkOne(next, player, firsts.includes(next)));
      }
    };
    const ends = await Promise.allSettled(players.map((player) => work(player).finally(() => { queue.length = 0; })));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;

    for (const [first, second] of pairs) {
      const [one, other] = [this.#saved.get(first), second && shrunk.get(second)];
      if (!one || !second || !other || outlineOf(one.played) === outlineOf(other.played)) continue;
      this.#seconds.add(second);
      this.#save(second, other);
    }
  }

  /** @param isSaved each smaller scenario is written at once, so that a signal loses nothing. Null: it is flaky */
  async #shrinkOne(failure: Failure, player: AnyPlayer, isSaved: boolean): Promise<Counterexample | null> {
    const isSame = (other: Violation): boolean => isSameAs(failure, other);
    let smallest = failure.played;
    const onSmaller = (played: Played): void => {
      smallest = played;
      if (isSaved) this.#save(failure, withoutFrames(played));
    };
    const onWithoutCrash = (played: Played): void => this.#keepWithoutCrash(failure, played);
    await shrinkFailure(player, failure.played, { slow: this.#options.slow ?? 1, isSame, onSmaller, onWithoutCrash });

    const frames: Frame[] = [];
    const played = await player.play(smallest.scenario, { onFrame: (frame) => { frames.push(frame); } });
    // Random bytes in a message can change even the words that all earlier plays have shared.
    const hasRepeated = hasWildcard(failure.pattern) ? isRepetition(failure, played.violation)
      : played.violation !== null && isSame(played.violation);
    if (!hasRepeated) {
      if (!isReuse(failure.pattern)) failure.repeats = 'nothing';
      return null;
    }
    if (isSaved) this.#save(failure, { played, frames });
    return { played, frames };
  }

  /** Keeps the shortest, unless the run has found that bug too. Removing a step can itself prevent progress. */
  #keepWithoutCrash(failure: Failure, played: Played): void {
    const { violation } = played;
    if (violation === null || violation.property === 'progress') return;
    if (this.#failures.some((one) => one.played.scenario.crash === undefined && isSameAs(one, violation))) return;
    const kept = this.#withoutCrash.get(failure);
    if (kept !== undefined && kept.played.sentences.length <= played.sentences.length) return;
    const file = kept?.file ?? this.#files.reserve(`${failure.id}-without-a-crash`);
    this.#withoutCrash.set(failure, { ...withoutFrames(played), file });
    this.#files.write(file, played);
  }

  #save(failure: Failure, counterexample: Counterexample): void {
    const file = this.#saved.get(failure)?.file ?? this.#files.reserve(failure.id);
    this.#saved.set(failure, { ...counterexample, file });
    this.#files.write(file, counterexample.played);
  }

  /** The failures for the report. Those with a counterexample have its frames. */
  describe(): { readonly failure: SafetyFailure; readonly frames: readonly Frame[] | undefined }[] {
    const representatives = new Map<Failure, Failure>();
    for (const group of this.#byGroup()) {
      const second = group.find((failure) => this.#seconds.has(failure));
      for (const failure of group) {
        const isOfSecond = second !== undefined && familyOf(failure) === familyOf(second);
        representatives.set(failure, isOfSecond ? second : group[0] as Failure);
      }
    }
    return this.failures.map((one) => {
      const representative = representatives.get(one);
      const others = [...representatives].filter(([other, own]) => own === one && other !== one).length;
      return {
        failure: { ...this.#describe(one, representative), ...others > 0 && { others } },
        frames: one === representative ? this.#saved.get(one)?.frames : undefined,
      };
    });
  }

  #describe(failure: Failure, representative: Failure | undefined): SafetyFailure {
    const { id, check, repeats, isKnown, violation: { property } } = failure;
    const counterexample = failure === representative ? this.#saved.get(failure) : undefined;
    const { got, violation, saveCrashed } = counterexample?.played ?? failure.played;
    const file = counterexample?.file;
    const other = this.#withoutCrash.get(failure);
    return {
      check, case: id, property, clause: clauseOf(property), expected: PROPERTIES[property], got,
      steps: counterexample?.frames.map(({ sentence }) => sentence) ?? [],
      ...violation?.storeStack !== undefined && { stack: violation.storeStack },
      ...violation?.entry && { entry: violation.entry },
      ...representative && representative !== failure && { same_as: representative.id },
      ...repeats === 'nothing' && { repeats: false },
      ...isKnown && { known: true },
      ...file !== undefined && saveCrashed && { crashed: crashedBeside(file) },
      ...other && {
        without_crash: {
          got: other.played.got, steps: [...other.played.sentences], ...this.#files.fieldsFor(other.file),
        },
      },
      // The case of a crash state is an operation, which cannot be replayed.
      ...this.#files.fieldsFor(file, saveCrashed === undefined ? id : undefined),
    };
  }
}

/** Has another play failed in the same way, whatever the store's own words? */
const isRepetition = (failure: Failure, other: Violation | null): boolean =>
  other !== null && (other.symptom === failure.violation.symptom || isSameAs(failure, other));

const isShrinkable = ({ repeats }: Failure): boolean => repeats === 'kind' || repeats === 'symptom';

/** A failure from another family. One whose words differ in a number, such as a length, is more likely another bug. */
function secondOf([first, ...others]: readonly [Failure, ...Failure[]]): Failure | undefined {
  const candidates = others.filter((other) => isShrinkable(other) && familyOf(other) !== familyOf(first));
  const writeback = ({ played }: Failure): boolean => played.scenario.crash?.afterWriteback === true;
  return candidates.find((other) => writeback(other) !== writeback(first))
    ?? candidates.find(({ violation }) => violation.detail !== first.violation.detail) ?? candidates[0];
}
