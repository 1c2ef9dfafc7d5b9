/**
 * The list of known failures under the profile `safety`. A check is one property in one case. Its messages follow it,
 * on lines that earlier versions read as comments:
 *
 *     safety/leader/unapplied/no-plaintext answer  # a remark
 *     #message safety/leader/unapplied/no-plaintext entry # of n# has the value of k# in plaintext
 *     #nondeterministic
 */
import { compareWith, type Compared, type Differing } from '../../report/baseline.js';
import { knownIn, stamped, versionOf, writeBaselineText, type BaselineFile } from '../../report/baseline-file.js';
import { isSchedule } from '../cases/cases.js';
import { CRASH_CASES } from '../crash/coverage.js';
import { patternOf, PROPERTY_IDS, type Property, type Violation } from '../oracle/properties.js';
import type { Failure } from './counterexamples.js';

const escaped = (character: string): string =>
  [...Buffer.from(character)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');

/** A list has one word for a check, and ignores its letter case. The id of a user's scenario is any file name. */
export class CheckNames {
  readonly #names: ReadonlyMap<string, string>;

  constructor(ids: readonly string[]) {
    const plain = (id: string): string => id.replace(/[\s\p{Cc}]/gu, escaped).toLowerCase();
    const uses = new Map<string, number>();
    for (const id of ids) uses.set(plain(id), (uses.get(plain(id)) ?? 0) + 1);
    this.#names =
      new Map(ids.map((id) => [id, uses.get(plain(id)) === 1 ? plain(id) : id.replace(/[^a-z\d/._-]/gu, escaped)]));
  }

  of(id: string, property: Property): string {
    return `${this.#names.get(id)}/${property}`;
  }

  ofCase(id: string): string[] {
    return PROPERTY_IDS.map((property) => this.of(id, property));
  }
}

const isOlder = (version: string | undefined, other: string): boolean =>
  version === undefined || version.localeCompare(other, 'en', { numeric: true }) < 0;

const MESSAGE = /^\s*#message\s+(\S+)\s+(\S.*)$/i;
const NONDETERMINISTIC = /^\s*#nondeterministic(\s|$)/i;
/** At the end of a message, it stands for any words. */
const ANY = '*';

type Found = Pick<Failure, 'id' | 'check' | 'violation'>;

const fits = (message: string, { pattern }: Violation): boolean =>
  message.endsWith(ANY) ? pattern.startsWith(message.slice(0, -1)) : pattern === message;
const caseOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));
const propertyOf = (check: string): string => check.slice(check.lastIndexOf('/') + 1);
const asPowerLoss = (check: string): string => check.replace(/^safety\/crash\//, 'safety/power-loss/');

export class KnownFailures {
  readonly #file: BaselineFile;
  /** By listed check. A check without messages accepts any, as in the lists of earlier versions. */
  readonly #messages: ReadonlyMap<string, string[]>;
  readonly isNondeterministic: boolean;

  constructor(file: BaselineFile) {
    this.#file = file;
    this.#messages = new Map(knownIn(file).map(({ check }) => [check, []]));
    for (const { text } of file.lines) {
      const [, check = '', message = ''] = MESSAGE.exec(text) ?? [];
      this.#messages.get(check.toLowerCase())?.push(patternOf(message));
    }
    this.isNondeterministic = file.lines.some(({ text }) => NONDETERMINISTIC.test(text));
  }

  /** A race decides which schedules and which crash states fail. A fixed scenario must always fail alike. */
  #isLoose(id: string): boolean {
    return this.isNondeterministic && (isSchedule(id) || CRASH_CASES.has(id));
  }

  #acceptsAny(check: string): boolean {
    return this.#messages.get(check)?.length === 0;
  }

  /** Is it listed with its message? A leak then need not end its case. */
  hasMessageOf({ id, check, violation }: Found): boolean {
    if (this.#messages.get(check)?.some((message) => fits(message, violation)) === true) return true;
    return this.#isLoose(id) && [...this.#messages].some(([other, messages]) =>
      propertyOf(other) === violation.property && messages.includes(violation.pattern));
  }

  /** Earlier versions reported a power loss even where a process crash fails too. So such a line covers both. */
  has(found: Found): boolean {
    return this.#acceptsAny(found.check) || this.#acceptsAny(asPowerLoss(found.check)) || this.hasMessageOf(found);
  }

  /** @param tested the checks of all cases that were played to a verdict */
  compare(failures: readonly Failure[], tested: ReadonlySet<string>): Compared {
    const failing = new Map(failures.map(({ check }): [string, Differing[]] => [check, []]));
    for (const { check, script: { since }, violation } of failures.filter(({ isKnown }) => !isKnown)) {
      const isNewCase = since !== undefined && isOlder(versionOf(this.#file), since);
      if (this.#messages.has(check)) {
        failing.get(check)?.push({ check, is: 'changed', now: 'answer', message: violation.pattern });
      } else failing.set(check, [{ check, is: 'new', now: 'answer', ...isNewCase && { since } }]);
    }
    const covered = new Set([...failing.keys()].map(asPowerLoss).filter((check) => this.#acceptsAny(check)));
    const isStrict = (check: string): boolean => tested.has(check) && !this.#isLoose(caseOf(check));
    const compared = compareWith({ file: this.#file.path, known: knownIn(this.#file) }, failing,
      ({ check }) => (isStrict(check) && !failing.has(check) && !covered.has(check)) || []);

    // The budget decides which messages of a crash case are seen.
    const partlyRepaired = [...failing.keys()].filter((check) => isStrict(check) && !CRASH_CASES.has(caseOf(check)))
      .flatMap((check) => (this.#messages.get(check) ?? [])
        .filter((message) => !failures.some((one) => one.check === check && fits(message, one.violation)))
        .map((message): Differing => ({ check, is: 'passes', message })));
    return { ...compared, differing: [...compared.differing, ...partlyRepaired] };
  }

  /**
   * Writes the list as the run has it. Remarks, the order of lines, and what the run has not tested all stay.
   *
   * @param hasVaryingWords whether the store's part of a message differs from play to play
   * @throws InputError
   */
  record(
    failures: readonly Failure[], tested: ReadonlySet<string>, version: string,
    hasVaryingWords: (failure: Failure) => boolean,
  ): void {
    const isNondeterministic = this.isNondeterministic || failures.some(({ repeats }) => repeats === 'nothing');
    const messages = new Map<string, Set<string>>();
    for (const { check, gone = false } of knownIn(this.#file)) {
      const listed = this.#messages.get(check) ?? [];
      // A rare race may not show in this run. Without its message, a later run would fail.
      const unseen = listed.filter((message) => !failures.some(({ violation }) => fits(message, violation)));
      if (!gone && !tested.has(check)) messages.set(check, new Set(listed));
      else if (this.#isLoose(caseOf(check)) && unseen.length > 0) messages.set(check, new Set(unseen));
    }
    for (const failure of failures) {
      const { check, violation } = failure;
      const own = hasVaryingWords(failure) ? `${patternOf(violation.symptom.replace(/^\S+ /, ''))}: ${ANY}`
        : violation.pattern;
      const widened = this.#messages.get(check)?.find((listed) => listed.endsWith(ANY) && fits(listed, violation));
      messages.set(check, (messages.get(check) ?? new Set<string>()).add(widened ?? own));
    }

    const messageLines = (check: string): string[] =>
      [...messages.get(check) ?? []].map((message) => `#message ${check} ${message}`);
    const { lines, end } = stamped(this.#file, version);
    const kept = lines.filter(({ text }) => !MESSAGE.test(text)).flatMap(({ text, known }) =>
      known === null ? [text] : messages.has(known.check) ? [text, ...messageLines(known.check)] : []);
    const added = [...messages.keys()].filter((check) => !this.#messages.has(check))
      .flatMap((check) => [`${check} answer`, ...messageLines(check)]);
    const flag = isNondeterministic && !this.isNondeterministic ? ['#nondeterministic'] : [];
    writeBaselineText(this.#file, [...kept, ...added, ...flag].map((line) => `${line}${end}`).join(''));
  }
}
