/** Finds the reports of Go's race detector in the stderr of an adapter that was built with `-race`. */
import { printable } from '../../../spec/common/text.js';
import type { Exception } from '../events.js';
import { storeFrames } from './stack-frames.js';
import { exceptionOf } from './stack-trace.js';

/** With this status the detector ends a process that has had a data race. */
const RACE_STATUS = 66;

const BEGINNING = 'WARNING: DATA RACE\n';
const END = '\n==================';
/** A report is never this long. Text that only begins like one is dropped. */
const LONGEST_REPORT = 1 << 20;
const LONGEST_NAME = 200;
/** The first line of an access, such as `Previous atomic write at 0x00c000012340 by goroutine 7:`. */
const ACCESS = /^(?:previous )?((?:atomic )?(?:read|write)) (?:of size \d+ )?at 0x/i;
/** The goroutine of an access, unless it is the main one. */
const GOROUTINE = / by goroutine (\d+):/;
/** Stands for an access in which the store has no part. */
const OUTSIDE = 'outside-the-store';

export interface DataRace {
  readonly exception: Exception;
  /** The functions of the two accesses, sorted. Empty if the report names no code of the store. */
  readonly functions: string[];
}

/**
 * The detector lets the process go on, and sets its exit status only at a regular end. A planned crash would hide that
 * status, so the reports themselves count.
 */
export class DataRaces {
  readonly #decoder = new TextDecoder();
  #unread = '';
  #first: Exception | undefined;

  /** Returns the reports that this chunk of stderr completes. */
  push(chunk: Buffer, directory: string): DataRace[] {
    const [before = '', ...begun] = (this.#unread + this.#decoder.decode(chunk, { stream: true })).split(BEGINNING);
    const last = begun.at(-1);
    const isOpen = last !== undefined && !last.includes(END) && last.length < LONGEST_REPORT;
    this.#unread = isOpen ? BEGINNING + last : (last ?? before).slice(-BEGINNING.length);
    const races = begun.filter((text) => text.includes(END))
      .map((text) => raceOfReport(text.slice(0, text.indexOf(END)), directory));
    this.#first ??= races[0]?.exception;
    return races;
  }

  /** The data race that explains an exit status. */
  behind(status: number | null | undefined): Exception | undefined {
    return status === RACE_STATUS ? this.#first : undefined;
  }
}

/** Names the innermost frame of the store for each of the two accesses, or else where its goroutine was started. */
function raceOfReport(report: string, directory: string): DataRace {
  // The detector indents its frames in another way than a panic does.
  const traces = report.replaceAll(/^ {6}/gm, '\t').replaceAll(/^ {2}/gm, '').split('\n\n');
  const accesses = traces.flatMap((trace) => {
    const kind = ACCESS.exec(trace)?.[1]?.toLowerCase();
    if (kind === undefined) return [];
    const creation = creationOf(trace, traces);
    const [place, creator] = [trace, creation].map((frames) => exceptionOf('', frames, directory).stack[0]);
    const words = `the ${kind} ${placeWords(place, creator)}`;
    return { words, place: place ?? creator, name: functionIn(trace) ?? functionIn(creation) };
  });
  const words = accesses.map((access) => access.words);
  const stack = [...new Set(accesses.flatMap(({ place }) => place ?? []))];
  const exception = exceptionOf(`data race between ${words.join(' and ')}`, stack.length > 0 ? '' : report, directory);
  const hasName = accesses.some(({ name }) => name !== undefined);
  const functions = hasName ? accesses.map(({ name = OUTSIDE }) => name).sort() : [];
  return { exception: { ...exception, stack }, functions };
}

/** The stack that started the goroutine of an access. Empty for those of the kit, which only have `main` below it. */
function creationOf(access: string, traces: readonly string[]): string {
  const creation = traces.find((trace) => trace.startsWith(`Goroutine ${GOROUTINE.exec(access)?.[1]} `)) ?? '';
  const isOfKit = functionIn(creation) === 'main.main' && creation.split('\n')[1] !== 'main.main()';
  return isOfKit ? '' : creation;
}

function placeWords(place: string | undefined, creator: string | undefined): string {
  if (place !== undefined) return `at ${place}`;
  return creator === undefined ? 'at a place outside the store' : `in the goroutine that was started at ${creator}`;
}

/** The innermost function of the store, as one word. */
function functionIn(trace: string): string | undefined {
  const [frame] = storeFrames(trace.split('\n'));
  if (frame === undefined) return undefined;
  const symbol = frame.goFunction.trim().replace(/\(\)$/, '').replace(/\[.*\]/, '');
  return printable(withoutClosure(symbol), LONGEST_NAME).replace(/[\s#]/g, '_') || undefined;
}

/** What the compiler appends to a function's name for a closure, a `go` or `defer`, a loop's body or a method value. */
const CLOSURE = /(\.(func|gowrap|deferwrap)?\d+|-range\d+|-fm)+$/;

/**
 * A closure goes by the function that contains it, since its number changes with each closure above it. If that
 * function was inlined, the symbol begins with its callers, which change from build to build.
 */
function withoutClosure(symbol: string): string {
  const name = symbol.replace(CLOSURE, '');
  return name === symbol ? name : name.replace(/^((?:.*\/)?[^.]+\.).*?((?:\(\*[^.]+\)\.)?[^.]+)$/, '$1$2');
}
