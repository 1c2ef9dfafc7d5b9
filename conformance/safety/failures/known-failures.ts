/**
 * The list of known failures under the profile `safety`. A check is one property in one case. Its messages follow it,
 * on lines that earlier versions read as comments:
 *
 *     safety/leader/unapplied/no-plaintext answer  # a remark
 *     #message safety/leader/unapplied/no-plaintext entry # of n# has the value of k# in plaintext
 *     #nondeterministic
 */
import { compareWith, type Compared, type Differing } from '../../driver/known-failures.js';
import { knownIn, stamped, versionOf, writeBaselineText, type BaselineFile } from '../../driver/baseline-file.js';
import { groupedByCause, type ListedCause } from '../../driver/cause-groups.js';
import { isSchedule } from '../cases/cases.js';
import { CONTROL_RUNS } from '../cases/halt-watch.js';
import { CRASH_CASES } from '../crash/coverage.js';
import { SAMPLE_SINCE } from '../crash/selection.js';
import { fits, hasWildcard, isReuse } from '../oracle/patterns.js';
import { patternOf, PROPERTY_IDS, type Property } from '../oracle/properties.js';
import type { Failure } from './failure.js';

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

type Found = Pick<Failure, 'id' | 'check' | 'violation' | 'hasLongValues'>;

/** The checks of which a run can say that they pass. */
export interface Tested {
  /** Those whose case has reached its state, and was played to its end. */
  readonly checks: ReadonlySet<string>;
  /** The checks of cases with so short values that they show a reused key stream only by luck. */
  readonly withShortValues: ReadonlySet<string>;
  /** The crash search has left out shapes, so its sample decides which failures are seen. */
  readonly hasUncheckedShapes?: boolean;
}

const caseOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));
const propertyOf = (check: string): string => check.slice(check.lastIndexOf('/') + 1);
const asPowerLoss = (check: string): string => check.replace(/^safety\/crash\//, 'safety/power-loss/');
const isSampled = (check: string, { hasUncheckedShapes = false }: Tested): boolean =>
  hasUncheckedShapes && CRASH_CASES.has(caseOf(check));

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

  lists(check: string): boolean {
    return this.#messages.has(check);
  }

  #acceptsAny(check: string): boolean {
    return this.#messages.get(check)?.length === 0;
  }

  /** The listed message that it fits. A leak that has one need not end its case. */
  messageOf({ id, check, violation, hasLongValues = false }: Found): string | undefined {
    const own = this.#messages.get(check)?.find((message) => fits(message, violation));
    if (own !== undefined) return own;
    // Every run plays the control runs, also one that leaves out the case under which their bug is listed.
    const isOfAnyCase = this.#isLoose(id) || id === CONTROL_RUNS || (!hasLongValues && isReuse(violation.pattern));
    if (!isOfAnyCase) return undefined;
    // Any words are accepted only in their own case.
    return [...this.#messages].filter(([other]) => propertyOf(other) === violation.property)
      .flatMap(([, messages]) => messages)
      .find((message) => message === violation.pattern || (!message.endsWith('*') && fits(message, violation)));
  }

  /** A run that does not show this message says nothing about it. */
  #needsLuck(check: string, message: string, tested: Tested): boolean {
    return this.#isLoose(caseOf(check)) || isSampled(check, tested)
      || (isReuse(message) && tested.withShortValues.has(check));
  }

  /** Earlier versions reported a power loss even where a process crash fails too. So such a line covers both. */
  has(found: Found): boolean {
    const { check } = found;
    return this.#acceptsAny(check) || this.#acceptsAny(asPowerLoss(check)) || this.messageOf(found) !== undefined;
  }

  compare(failures: readonly Failure[], tested: Tested): Compared {
    const failing = new Map(failures.map(({ check }): [string, Differing[]] => [check, []]));
    for (const { check, script, violation } of failures.filter(({ isKnown }) => !isKnown)) {
      const since = isSampled(check, tested) ? SAMPLE_SINCE : violation.since ?? script.since;
      const isNewCase = since !== undefined && isOlder(versionOf(this.#file), since);
      if (this.#messages.has(check)) {
        const mark = isNewCase && isSampled(check, tested) && { since };
        failing.get(check)?.push({ check, is: 'changed', now: 'answer', message: violation.pattern, ...mark });
      } else failing.set(check, [{ check, is: 'new', now: 'answer', ...isNewCase && { since } }]);
    }
    const covered = new Set([...failing.keys()].map(asPowerLoss).filter((check) => this.#acceptsAny(check)));
    const isStrict = (check: string): boolean => tested.checks.has(check) && !this.#isLoose(caseOf(check));
    const needsLuck = (check: string): boolean =>
      this.#messages.get(check)?.some((message) => this.#needsLuck(check, message, tested)) === true;
    const compared = compareWith({ file: this.#file.path, known: knownIn(this.#file) }, failing,
      ({ check }) => (isStrict(check) && !failing.has(check) && !covered.has(check) && !needsLuck(check)) || []);

    // The budget decides which messages of a crash case are seen.
    const partlyRepaired = [...failing.keys()].filter((check) => isStrict(check) && !CRASH_CASES.has(caseOf(check)))
      .flatMap((check) => (this.#messages.get(check) ?? [])
        .filter((message) => !failures.some((one) => one.check === check && fits(message, one.violation)))
        .filter((message) => !this.#needsLuck(check, message, tested))
        .map((message): Differing => ({ check, is: 'passes', message })));
    return { ...compared, differing: [...compared.differing, ...partlyRepaired] };
  }

  /**
   * Writes the list as the run has it. Remarks, the order of lines, and what the run has not tested all stay.
   *
   * @throws InputError
   */
  record(failures: readonly Failure[], tested: Tested, version: string): void {
    const isNondeterministic = this.isNondeterministic || failures.some(({ repeats }) => repeats === 'nothing');
    const messages = new Map<string, Set<string>>();
    for (const { check, gone = false } of knownIn(this.#file)) {
      const listed = this.#messages.get(check) ?? [];
      const coversOthers = (message: string): boolean => this.#isLoose(caseOf(check)) && !isReuse(message);
      // A rare race may not show in this run. Without its message, a later run would fail.
      const unseen = listed.filter((message) => this.#needsLuck(check, message, tested)
        && !failures.some((one) => fits(message, one.violation) && (one.check === check || coversOthers(message))));
      const isJudged = tested.checks.has(check) || failures.some((one) => one.check === check);
      if (!gone && !isJudged) messages.set(check, new Set(listed));
      else if (unseen.length > 0) messages.set(check, new Set(unseen));
    }
    for (const { check, violation, pattern } of failures) {
      const widened = this.#messages.get(check)?.find((listed) => hasWildcard(listed) && fits(listed, violation));
      messages.set(check, (messages.get(check) ?? new Set<string>()).add(widened ?? pattern));
    }

    const messageLines = (check: string): string[] =>
      [...messages.get(check) ?? []].map((message) => `#message ${check} ${message}`);
    const { lines, end } = stamped(this.#file, version);
    const kept = lines.filter(({ text }) => !MESSAGE.test(text)).flatMap(({ text, known }) =>
      known === null ? [text] : messages.has(known.check) ? [text, ...messageLines(known.check)] : []);
    const added = [...messages.keys()].filter((check) => !this.#messages.has(check))
      .flatMap((check) => [`${check} answer`, ...messageLines(check)]);
    const flag = isNondeterministic && !this.isNondeterministic ? ['#nondeterministic'] : [];
    const grouped = groupedByCause(lines.map(({ text }) => text), [...kept, ...flag, ...added], causesOf(failures));
    writeBaselineText(this.#file, grouped.map((line) => `${line}${end}`).join(''));
  }
}

/** Failures with the same message have one cause. */
function causesOf(failures: readonly Failure[]): ListedCause[] {
  const summaryOf = ({ violation, pattern }: Failure): string => `${violation.property} is violated: ${pattern}`;
  return [...new Set(failures.map(summaryOf))].map((summary) =>
    ({ summary, checks: failures.filter((one) => summaryOf(one) === summary).map(({ check }) => check), cases: [] }));
}
