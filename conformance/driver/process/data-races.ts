/** Finds the reports of Go's race detector in the stderr of an adapter that was built with `-race`. */
import type { Exception } from '../events.js';
import { exceptionOf } from './stack-trace.js';

/** With this status the detector ends a process that has had a data race. */
const RACE_STATUS = 66;

const BEGINNING = 'WARNING: DATA RACE\n';
const END = '\n==================';
/** A report is never this long. Text that only begins like one is dropped. */
const LONGEST_REPORT = 1 << 20;
/** The first line of an access, such as `Previous atomic write at 0x00c000012340 by goroutine 7:`. */
const ACCESS = /^(?:previous )?((?:atomic )?(?:read|write)) (?:of size \d+ )?at 0x/i;

/**
 * The detector lets the process go on, and sets its exit status only at a regular end. A planned crash would hide that
 * status, so the reports themselves count.
 */
export class DataRaces {
  readonly #decoder = new TextDecoder();
  #unread = '';
  #first: Exception | undefined;

  /** Returns the reports that this chunk of stderr completes. */
  push(chunk: Buffer, directory: string): Exception[] {
    const [before = '', ...begun] = (this.#unread + this.#decoder.decode(chunk, { stream: true })).split(BEGINNING);
    const last = begun.at(-1);
    const isOpen = last !== undefined && !last.includes(END) && last.length < LONGEST_REPORT;
    this.#unread = isOpen ? BEGINNING + last : (last ?? before).slice(-BEGINNING.length);
    const races = begun.filter((text) => text.includes(END))
      .map((text) => exceptionOfReport(text.slice(0, text.indexOf(END)), directory));
    this.#first ??= races[0];
    return races;
  }

  /** The data race that explains an exit status. */
  behind(status: number | null | undefined): Exception | undefined {
    return status === RACE_STATUS ? this.#first : undefined;
  }
}

/** Names the innermost frame of the store for each of the two accesses. */
function exceptionOfReport(report: string, directory: string): Exception {
  const accesses = report.split('\n\n').flatMap((paragraph) => {
    const kind = ACCESS.exec(paragraph)?.[1]?.toLowerCase();
    // The detector indents its frames in another way than a panic does.
    const trace = paragraph.replaceAll(/^ {6}/gm, '\t').replaceAll(/^ {2}/gm, '');
    return kind === undefined ? [] : { kind, place: exceptionOf('', trace, directory).stack[0] };
  });
  const words = accesses.map(({ kind, place }) => `the ${kind} at ${place ?? 'a place outside the store'}`);
  const stack = [...new Set(accesses.flatMap(({ place }) => place ?? []))];
  const exception = exceptionOf(`data race between ${words.join(' and ')}`, stack.length > 0 ? '' : report, directory);
  return { ...exception, stack };
}
