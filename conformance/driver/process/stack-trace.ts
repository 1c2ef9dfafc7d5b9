/** Makes the exception of a report from a stack trace, or from the end of stderr. */
import { printable } from '../../../spec/common/text.js';
import type { Exception } from '../events.js';
import { storeFrames } from './stack-frames.js';

const MOST_FRAMES = 5;
const STDERR_LINES = 6;
const LONGEST_LINE = 1_000;

/** The line with which a kit or the Go runtime announces the error that ends a process. */
const FATAL = /^(Unhandled rejection|Uncaught exception|panic: |fatal error: )/;

const linesOf = (text: string): string[] =>
  text.split('\n').map((line) => line.slice(0, LONGEST_LINE).trimEnd()).filter((line) => line !== '');

/** As `file:line`. A file below `directory` is relative to it. */
function stackOf(lines: readonly string[], directory: string): string[] {
  const frames = storeFrames(lines).map(({ file, line }) => {
    const shown = file.startsWith(`${directory}/`) ? file.slice(directory.length + 1) : file;
    return printable(`${shown}:${line}`, 400);
  });
  return [...new Set(frames)].slice(0, MOST_FRAMES);
}

/** @param trace a stack trace, or else what the adapter wrote to stderr. Without a frame of the store, its end is kept */
export function exceptionOf(message: string, trace: string, directory: string): Exception {
  const lines = linesOf(trace);
  const stack = stackOf(lines, directory);
  const stderr = stack.length > 0 ? [] : lines.slice(-STDERR_LINES);
  return {
    message: printable(message, LONGEST_LINE), stack,
    stderr: stderr.map((line) => printable(line.replaceAll('\t', '  '))),
  };
}

/**
 * The error that has ended a process. Earlier errors on its stderr are ignored.
 *
 * @param exit such as `the adapter exited with code 1`
 */
export function exceptionAtExit(exit: string, stderr: string, lastWords: string | undefined, directory: string) {
  const lines = linesOf(stderr);
  const start = lines.findLastIndex((line) => FATAL.test(line) || line.startsWith('Traceback '));
  const fatal = lines.slice(Math.max(0, start));
  const message = fatal.find((line) => FATAL.test(line)) ?? lastWords;
  return exceptionOf(message === undefined ? exit : `${exit}: ${message}`, fatal.join('\n'), directory);
}
