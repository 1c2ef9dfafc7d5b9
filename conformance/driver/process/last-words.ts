/** Finds, in the stderr of a process that has exited or hangs, the lines that say why. */

/** A line that says what went wrong, in most languages. */
const CAUSE = /(error|panic|panicked|exception)\b.*:|^panic|level=(error|fatal|panic)\b/i;
/** The kit for Go names the goroutine of a request that takes long. That is a cause only if the request never ends. */
const STUCK = /^the store (is not idle|does not return): /;
const GO_DEADLOCK = /^fatal error: all goroutines are asleep/;
/** Go prints only the address of a struct that was passed to `panic`. A logger has written its message before. */
const OPAQUE_PANIC = /^(panic: \(\S+\)) (0x[\da-f]+|\{).*/;

const COLOURS = /\u001b\[[\d;]*m/g;
/** The second line of a frame in Go. The first names the function. */
const GO_PLACE = /^\t\S.*\.(go|s):\d+/;
/** Indented lines, and what the runtimes of Go, Node and Rust print around a stack. */
const STACK = new RegExp([
  /^\s/, /^\W*$/, /^goroutine \d+ .*:$/, /^\[signal /, /^runtime stack:$/, /^\.\.\..* elided\.\.\.$/,
  /^exit status \d+$/, /^Node\.js v\d/, /^stack backtrace:$/, /^note: .*RUST_BACKTRACE/,
].map(({ source }) => source).join('|'));

const TIME = String.raw`\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[+-]\d\d:?\d\d)?`;
const DATE_AND_TIME = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d[T ])?${TIME}`;
/** Where loggers put the time: in a field of logfmt or JSON, in klog's header, or in one of the first two words. */
const TIMESTAMPS = [
  /(?<=^| )(?:time|ts|timestamp)=(?:"\d[^"]*"|\d\S*) ?/,
  /"@?(?:time|ts|timestamp)": ?(?:"\d[^"]*"|[\d.]+), ?|, ?"@?(?:time|ts|timestamp)": ?(?:"\d[^"]*"|[\d.]+)(?=\})/,
  new RegExp(String.raw`(?<=^[IWEF])\d{4} ${TIME} +\d+`),
  new RegExp(String.raw`(?<=^|^\S+ )(?:\[${DATE_AND_TIME}\]|${DATE_AND_TIME}):?\s+|(?<=^\[)${DATE_AND_TIME} `),
];

const withoutTimestamp = (line: string): string => line.replace(TIMESTAMPS.find((one) => one.test(line)) ?? '', '');

/** The lines that are no part of a stack. */
function messagesIn(stderr: string): string[] {
  const lines = stderr.replace(COLOURS, '').split('\n').map((line) => line.trimEnd());
  const isGoFunction = (line: string, at: number): boolean =>
    GO_PLACE.test(lines[at + 1] ?? '') && /^(created by .*|\S+|\S+\(.*\))$/.test(line);
  return lines.filter((line, at) => !STACK.test(line) && !isGoFunction(line, at));
}

/**
 * The last message, after the one that names an error if that came earlier in the same request. Stacks and timestamps
 * are left out, so that one cause reads the same in each run.
 *
 * @param ofRequest what the process has written since its last request began
 * @param all the end of all that it has written. An exit may have been announced before that request
 */
export function lastWordsIn(ofRequest: string, all: string, hangs: boolean): string | undefined {
  const recent = messagesIn(ofRequest);
  const stuck = recent.findLast((line) => STUCK.test(line));
  if (stuck !== undefined && (hangs || recent.some((line) => GO_DEADLOCK.test(line)))) return stuck;
  const messages = recent.filter((line) => !STUCK.test(line));
  const last = messages.pop() ?? (hangs ? undefined : messagesIn(all).at(-1) ?? all.trim().split('\n').at(-1));
  if (last === undefined || last === '') return undefined;
  const earlier = OPAQUE_PANIC.test(last) ? messages.at(-1)
    : CAUSE.test(last) ? undefined : messages.findLast((line) => CAUSE.test(line));
  return [earlier ?? [], last.replace(OPAQUE_PANIC, '$1')].flat().map(withoutTimestamp).join(' | ');
}
