/** Finds the store's own files and lines in a stack trace of Node, Go or Python. Pure. */
import { unescape } from 'node:querystring';
import { printable } from '../../../spec/common/text.js';
import type { Exception } from '../report/events.js';

const MOST_FRAMES = 5;
const STDERR_LINES = 6;
const LONGEST_LINE = 1_000;

const PYTHON_FRAME = /^\s+File "(.+)", line (\d+)/;
/** Each captures a file and a line: Node with and without a function's name, Go, and Python. */
const FRAMES = [
  /^\s+at [^(]*\((.+?):(\d+)(?::\d+)?\)/, /^\s+at (?:async )?(.+?):(\d+):\d+/, /^\t(.+\.go):(\d+)/, PYTHON_FRAME,
];
const OF_RUNTIME = [
  /^node:|^</, /\/node_modules\//, /\/lib\/python\d/, /(^|\/src\/)runtime\/.*\.go$/, /\/go[\d.-]*\/src\/[a-z]+\//,
];
const OF_KIT = /(^|\/)(cutcheck|go-kit)(@[^/]+)?\/[^/]+$/;
/** The line with which a kit or the Go runtime announces the error that ends a process. */
const FATAL = /^(Unhandled rejection|Uncaught exception|panic: |fatal error: )/;

const linesOf = (text: string): string[] =>
  text.split('\n').map((line) => line.slice(0, LONGEST_LINE).trimEnd()).filter((line) => line !== '');

/** As `file:line`, the innermost first. A file below `directory` is relative to it. */
function storeFrames(lines: readonly string[], directory: string): string[] {
  const ordered = lines.some((line) => PYTHON_FRAME.test(line)) ? lines.toReversed() : lines;
  const frames = ordered.flatMap((line) => {
    const [, name, number] = FRAMES.find((frame) => frame.test(line))?.exec(line) ?? [];
    if (name === undefined) return [];
    const path = name.startsWith('file://') ? unescape(name.slice('file://'.length)) : name;
    const file = path.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : path;
    return [OF_KIT, ...OF_RUNTIME].some((foreign) => foreign.test(file)) ? [] : [printable(`${file}:${number}`, 400)];
  });
  return [...new Set(frames)].slice(0, MOST_FRAMES);
}

/** @param trace a stack trace, or else what the adapter wrote to stderr. Without a frame of the store, its end is kept */
export function exceptionOf(message: string, trace: string, directory: string): Exception {
  const lines = linesOf(trace);
  const stack = storeFrames(lines, directory);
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
