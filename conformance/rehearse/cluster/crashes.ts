/** Crashes of the user's own programs: the client program, and the commands of the cluster file. The store is not to blame. */
import type { Exit } from '../../shared/processes.js';
import { kindOf, lastWordsOf, type LastLines } from './log-lines.js';
import type { Result } from './processes.js';

/** The cluster could not be run, so there is no verdict on the store. */
export class NotDriven extends Error {
  /** The last output of the processes that have exited. */
  readonly lastLines: readonly LastLines[];

  constructor(message: string, lastLines: readonly LastLines[] = []) {
    super(message);
    this.lastLines = lastLines;
  }
}

/**
 * How long a program that has never worked may keep crashing: it may need a file or port that a node has yet to create.
 */
const GRACE_MS = 3_000;
/** The crashes of one program that are announced. One that crashes on every call would flood the terminal. */
const ANNOUNCED = 3;

/** The shell's codes for "cannot execute" and "not found", and for SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV. */
const CRASH_CODES = [126, 127, 132, 134, 135, 136, 139];
/** The errors with which interpreters report a broken program. */
const BROKEN = new RegExp('^(ModuleNotFound|Import|Name|Indentation|Reference)Error\\b|Cannot find (module|package) '
  + '|^\\S*sh: .*(Syntax error|cannot open \\S+\\.sh)|can\'t open file|Could not find or load main class', 'm');

/** Tells a crash from an ordinary non-zero exit, with which a command reports an error of the store. */
export const hasCrashed = ({ code, stderr, late }: Result): boolean =>
  code !== 0 && !late && (code === null || CRASH_CODES.includes(code) || BROKEN.test(stderr));

interface Crash { readonly why: string; readonly lastLines: LastLines; readonly since: number; readonly at: number }

export class Crashes {
  readonly #tell: (sentence: string) => void;
  /** By program: its latest crash, and the kinds of crashes that were announced. */
  readonly #latest = new Map<string, Crash>();
  readonly #announced = new Map<string, Set<string>>();
  /** Programs that have worked at some time, and those whose last sign of life was a crash. */
  readonly #worked = new Set<string>();
  readonly #down = new Set<string>();

  constructor(tell: (sentence: string) => void) {
    this.#tell = tell;
  }

  /** The program has answered a call, or has exited as a command does. */
  worked(program: string): void {
    this.#worked.add(program);
    this.#down.delete(program);
  }

  /** Announces a crash at once. @param program as a sentence names it @returns the sentence */
  add(program: string, { code, signal }: Exit, stderr: string): string {
    const { cause, lines } = lastWordsOf(stderr);
    const why = `${program} ${signal === null ? `exited with code ${code}` : `died of ${signal}`}: ${cause}`;
    const at = performance.now();
    this.#latest.set(program, { why, lastLines: { of: program, lines }, at, since: this.#latest.get(program)?.since ?? at });
    this.#down.add(program);
    const announced = this.#announced.get(program) ?? new Set();
    if (announced.size < ANNOUNCED && !announced.has(kindOf(why))) {
      this.#announced.set(program, announced.add(kindOf(why)));
      for (const line of [why, ...lines.map((one) => `  | ${one}`)]) this.#tell(line);
    }
    return why;
  }

  get lastLines(): readonly LastLines[] {
    return [...this.#latest.values()].map(({ lastLines }) => lastLines);
  }

  /** A program that has never worked, and keeps crashing. There is no point in going on. */
  get fatal(): NotDriven | null {
    return this.#find((program, { since, at }) => !this.#worked.has(program) && at - since >= GRACE_MS);
  }

  /** A program that has not worked since its last crash. */
  get unresolved(): NotDriven | null {
    return this.#find((program) => this.#down.has(program));
  }

  #find(holds: (program: string, crash: Crash) => boolean): NotDriven | null {
    const [, crash] = [...this.#latest].find(([program, one]) => holds(program, one)) ?? [];
    return crash === undefined ? null : new NotDriven(crash.why, [crash.lastLines]);
  }
}
