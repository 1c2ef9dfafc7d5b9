/** `--crash all`: records scenarios, and checks their crash states within a budget. */
import { NotDriven } from '../../driver/process/sessions.js';
import type { Played, Script } from '../cases/play.js';
import type { Excused } from '../oracle/excuses.js';
import { Violation, withoutIds } from '../oracle/properties.js';
import { CrashCoverage } from './coverage.js';
import { lossWords } from './missing-fsyncs.js';
import { NO_DIAGNOSIS, type CrashPlayer } from './player.js';
import { FailedRecording } from './recorder.js';
import { releaseLocks, type Restarted } from './restart.js';
import { inTurns, Selection } from './selection.js';
import { caseOf, crashWords, type CrashState, type Recording } from './state.js';
import { NotModelled } from './trace.js';

/** A state costs about as much as a case, and a recording a few times as much. */
const [STATES_PER_CASE, STATES_PER_RECORDING] = [3, 7.5];
/** A run of a few cases gets at least these. */
const [LEAST_STATES, LEAST_RECORDINGS] = [100, 20];
/** With a time limit, memory bounds the states, and recording may take this part of the time. */
const [MOST_STATES, RECORDING_SHARE] = [20_000, 1 / 3];
/** When the recordings hold so much data, they get their share of the budget at once, and are then dropped. */
const MOST_BYTES = 128 << 20;
/** One property in one case gets at most so many failures with different messages, beside the known ones. */
const MOST_MESSAGES = 4;

export interface CrashOptions {
  /** Replaces the budget of states. */
  readonly ms?: number | undefined;
  /** The budget. Default: by the number of cases. */
  readonly states?: number | undefined;
  /** The crash cases whose states are left out. */
  readonly deselected?: ReadonlySet<string> | undefined;
  /** Those among them that `--skip` names. A power loss that fails with the message of one is excused. */
  readonly skipped?: ReadonlySet<string> | undefined;
  /** Check a share of the budget after each recording, so that a failure comes early. */
  readonly isEager?: boolean | undefined;
  readonly onProgress?: ((progress: CrashStateProgress) => void) | undefined;
}

export interface CrashStateProgress {
  readonly phase: 'scenarios recorded' | 'crash states checked';
  readonly done: number;
  readonly total: number;
  /** With a time limit, which usually ends the check long before the total is reached. */
  readonly time?: { readonly ms: number; readonly limitMs: number };
}

export interface CrashListener {
  /** A state of this case was checked. */
  onChecked(id: string, ms: number): void;
  /** The first violation with each message in each case. @returns true to end the check */
  onViolation(id: string, played: Played, violation: Violation, player: CrashPlayer): Promise<boolean>;
  /** The message under which the list of known failures has a violation, if it does. */
  knownAs?(id: string, violation: Violation): string | undefined;
  /** The first state after which the adapter gave a bad reply of this kind. `played.problem` has it. */
  onBadReply(played: Played): void;
  onExcused?(id: string, excused: Excused): void;
}

type Case = readonly [id: string, Script];

interface Reported { readonly afterWriteback: boolean; readonly violation: Violation }

export class CrashCheck {
  readonly coverage: CrashCoverage;
  readonly #options: CrashOptions;
  readonly #listener: CrashListener;
  readonly #cases: readonly Case[];
  readonly #selection: Selection;
  readonly #budget: number;
  readonly #limitMs: number;
  readonly #begun = performance.now();
  /** By case and property, the failures that were reported. */
  readonly #reported = new Map<string, Reported[]>();
  readonly #badReplies = new Set<string>();

  /** @param cases those that pass without a crash, apart from their known leaks */
  constructor(cases: readonly Case[], options: CrashOptions, listener: CrashListener) {
    const { ms = Infinity, states = Math.max(LEAST_STATES, STATES_PER_CASE * cases.length) } = options;
    this.#options = options;
    this.#listener = listener;
    // The second part of an id names a family of scenarios, such as those with snapshots.
    this.#cases = inTurns(cases, ([id]) => id.split('/')[1] ?? '');
    this.#limitMs = ms;
    this.#budget = ms < Infinity ? MOST_STATES : states;
    this.#selection = new Selection(this.#budget);
    this.coverage = new CrashCoverage(this.#selection, options.deselected);
  }

  /** @throws NotDriven, Interrupted */
  async run(players: readonly CrashPlayer[]): Promise<void> {
    const { coverage } = this;
    const planned = this.#limitMs < Infinity ? this.#cases.length
      : Math.min(this.#cases.length, Math.max(LEAST_RECORDINGS, Math.round(this.#budget / STATES_PER_RECORDING)));
    // Another scenario takes the place of one that cannot be modelled.
    const queue = this.#cases.slice(0, 2 * planned);
    let [recordingMs, bytes, share] = [0, 0, 0];
    while (queue.length > 0 && share < 1 && !coverage.wasEnded) {
      this.#tellProgress('scenarios recorded', coverage.recorded, planned);
      const begun = performance.now();
      bytes += await this.#record(queue.splice(0, Math.min(players.length, planned - coverage.recorded)), players);
      recordingMs += performance.now() - begun;
      const usedTime = recordingMs / (this.#limitMs * RECORDING_SHARE);
      share = Math.max(coverage.recorded / planned, coverage.recorded > 0 ? usedTime : usedTime * RECORDING_SHARE);
      if (share >= 1 || (bytes <= MOST_BYTES && this.#options.isEager !== true)) continue;

      await this.#checkUpTo(share, players);
      if (bytes <= MOST_BYTES) continue;
      this.#selection.dropUntaken();
      bytes = 0;
    }
    await Promise.all(players.map(({ recorder }) => recorder.close()));
    await this.#checkUpTo(1, players);
  }

  #tellProgress(phase: CrashStateProgress['phase'], done: number, total: number): void {
    const time = { ms: performance.now() - this.#begun, limitMs: this.#limitMs };
    this.#options.onProgress?.({ phase, done, total, ...this.#limitMs < Infinity && { time } });
  }

  /** @returns the bytes that the recordings hold */
  async #record(batch: readonly Case[], players: readonly CrashPlayer[]): Promise<number> {
    const { deselected } = this.#options;
    const ends = await Promise.allSettled(
      batch.map(([, script], at) => (players[at] as CrashPlayer).recorder.record(script, false, deselected)));
    let bytes = 0;
    for (const [at, end] of ends.entries()) {
      if (end.status === 'fulfilled') {
        this.coverage.noteRecorded(end.value);
        this.#selection.add(end.value.states);
        bytes += end.value.bytes;
        continue;
      }
      const error: unknown = end.reason;
      if (!(error instanceof NotModelled || error instanceof Violation)) throw error;
      const reason = `${error instanceof Violation ? 'it fails under strace without a crash: ' : ''}${error.message}`;
      const [id = ''] = batch[at] ?? [];
      this.coverage.noteUnmodelled(id, reason);
      if (error instanceof Violation) this.#listener.onExcused?.(id, { excuse: 'strace', got: error.message });
      if (!(error instanceof FailedRecording)) continue;
      const endsCheck = await this.#listener.onViolation(id, error.played, error.violation, players[at] as CrashPlayer);
      this.coverage.wasEnded ||= endsCheck;
    }
    return bytes;
  }

  /** Checks states until this share of the budget, or of the time, is used. */
  async #checkUpTo(share: number, players: readonly CrashPlayer[]): Promise<void> {
    const { coverage } = this;
    if (!coverage.hasFiles) return;
    const states = this.#selection.take();
    const total = Math.min(this.#budget, this.#selection.found);
    const mayGoOn = (): boolean => !coverage.wasEnded && coverage.taken < Math.ceil(share * this.#budget)
      && (coverage.taken === 0 || performance.now() < this.#begun + share * this.#limitMs);
    // The states of one recording share a directory, so they wait for each other.
    const running = new Map<Recording, Promise<void>>();
    const work = async (player: CrashPlayer): Promise<void> => {
      while (mayGoOn()) {
        const next = states.next();
        if (next.done === true) return;
        this.#tellProgress('crash states checked', coverage.taken, total);
        coverage.taken += 1;
        const { recording } = next.value.request;
        const turn = (running.get(recording) ?? Promise.resolve()).then(() => this.#check(next.value, player));
        running.set(recording, turn);
        await turn;
      }
    };
    const ends = await Promise.allSettled(players.map((player) => work(player).catch((error: unknown) => {
      coverage.wasEnded = true;
      throw error;
    })));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  async #check(state: CrashState, player: CrashPlayer): Promise<void> {
    const { coverage } = this;
    if (coverage.wasEnded) return;
    const begun = performance.now();
    const result = await player.restart(state);
    if (result instanceof NotDriven) return await this.#reportBadReply(state, result, player);
    const { violation, hidesLog } = result;
    coverage.noteChecked(state, hidesLog);
    this.#listener.onChecked(caseOf(state), performance.now() - begun);
    for (const excused of result.excused) this.#listener.onExcused?.(caseOf(state), excused);
    if (violation === null) return;
    await releaseLocks(result, player.connection);
    if (!result.isHarmless) await this.#report(state, result, player);
    else coverage.noteFirstStartFailure([crashWords(state), ...lossWords(state), violation.message].join('; '));
    coverage.wasEnded ||= violation.hung;
  }

  async #reportBadReply(state: CrashState, { message }: NotDriven, player: CrashPlayer): Promise<void> {
    this.coverage.badReplies += 1;
    if (this.#badReplies.has(withoutIds(message)) || this.#badReplies.size === MOST_MESSAGES) return;
    this.#badReplies.add(withoutIds(message));
    this.#listener.onBadReply({ ...await player.tell(state, null, NO_DIAGNOSIS), problem: message });
  }

  async #report(found: CrashState, seen: Restarted, player: CrashPlayer): Promise<void> {
    const first = seen.violation as Violation;
    if (!this.#isNew(found, first)) return;
    const [weakest, confirmed] = await this.#confirm(found, seen, player);
    const isSkipped = this.#options.skipped?.has(caseOf(weakest)) === true;
    if (isSkipped && confirmed.violation?.kind === first.kind) {
      return this.#listener.onExcused?.(caseOf(weakest), { excuse: 'skip', got: first.message });
    }
    const [state, result] = isSkipped ? [found, seen] : [weakest, confirmed];
    const violation = result.violation as Violation;
    const isNew = this.#isNew(state, violation);
    this.#noteReported(state, violation);
    // A power loss that fails like the process crash at its moment must not hide one that fails by itself.
    if (caseOf(state) === caseOf(found)) this.#noteReported(found, first);
    if (!isNew) return;

    this.#listener.onChecked(caseOf(state), 0);
    const played = await player.tell(state, result, await player.diagnose(state, result));
    if (await this.#listener.onViolation(caseOf(state), played, violation, player)) this.coverage.wasEnded = true;
  }

  /** Repeats a failure in a new process, and finds its weakest crash. One that does not repeat still counts. */
  async #confirm(found: CrashState, seen: Restarted, player: CrashPlayer): Promise<[CrashState, Restarted]> {
    const first = seen.violation as Violation;
    await player.connection.close();
    const again = await player.study(found);
    if (again === null || again.violation === null || again.isHarmless) return [found, seen];
    // A second failure, which may be known, must not take the place of a halt.
    const isOther = again.violation.symptom !== first.symptom || again.violation.exited !== first.exited;
    if (isOther && first.property === 'no-halt') return [found, seen];
    return again.violation.hung ? [found, again] : await player.weakest(found, again);
  }

  #isNew(state: CrashState, violation: Violation): boolean {
    const knownAs = (one: Violation): string | undefined => this.#listener.knownAs?.(caseOf(state), one);
    // A file that was never synced fails every later power loss. It must not hide the same bug in this request.
    const causeOf = (one: Reported): string => `${one.afterWriteback} ${knownAs(one.violation) ?? one.violation.kind}`;
    const reported = this.#reported.get(`${caseOf(state)}/${violation.property}`) ?? [];
    if (reported.map(causeOf).includes(causeOf({ afterWriteback: state.afterWriteback, violation }))) return false;
    const unknown = new Set(reported.filter((one) => knownAs(one.violation) === undefined).map(causeOf));
    return knownAs(violation) !== undefined || unknown.size < MOST_MESSAGES;
  }

  #noteReported(state: CrashState, violation: Violation): void {
    const check = `${caseOf(state)}/${violation.property}`;
    const { afterWriteback } = state;
    this.#reported.set(check, [...this.#reported.get(check) ?? [], { afterWriteback, violation }]);
  }
}
