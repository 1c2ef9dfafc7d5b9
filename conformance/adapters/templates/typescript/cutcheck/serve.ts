/**
 * The adapter's main loop: it reads requests from stdin and writes replies to stdout, one JSON object per line.
 *
 * A handler returns the fields of an `ok` reply. If it throws `Refused`, `Halted`, `Unknown` or `Unsupported`, the
 * reply is the outcome of that name. Any other error becomes a `fault`, which always fails the check.
 */
import { AssertionError } from 'node:assert';
import { createInterface } from 'node:readline';
import { traceOf } from './stack.ts';

/** The fields of a message. */
export type Members = Readonly<Record<string, unknown>>;
/** Answers one operation. `node` is the id of the node that the request addresses. */
export type Handler = (args: Members, node: string) => object | Promise<object>;

/** The node refused the request, which had no effect. `reasons` begins with the innermost cause. */
export class Refused extends Error {
  readonly reasons: readonly string[];
  constructor(reasons: readonly string[], options?: ErrorOptions) {
    super(reasons.join(', '), options);
    this.reasons = reasons;
  }
}

/** The kit refuses, because the store lacks the optional method that would decide. */
export class RefusedByKit extends Refused {}

/** The node halted before the entry at this index. `results` are those of the earlier entries. */
export class Halted extends Refused {
  readonly index: bigint;
  readonly results: readonly object[];
  constructor(reasons: readonly string[], index: bigint, results: readonly object[] = [], options?: ErrorOptions) {
    super(reasons, options);
    this.index = index;
    this.results = results;
  }
}

/** The store does not implement this operation. */
export class Unsupported extends Error {}

/**
 * Throw it when you cannot know whether an entry will take effect, as after losing the term with the entry appended.
 * Mapping an error of your own to the reason `unknown` does the same. Every other error tells the caller "never".
 */
export class Unknown extends Error {}
export { Unknown as UnknownOutcome };

/** The kit cannot drive the store. The message says what to do. */
export class AdapterFault extends Error {}

/**
 * Maps your errors to the reasons of cutcheck: a table by class, `name` or `code`, or a function.
 * The kit asks it for an error and for each `cause` of that error.
 */
export type Reasons = Readonly<Record<string, string>> | ((error: Error) => readonly string[]);

/** Returns the reasons of an error and its causes, the innermost first. A `Refused` carries its own reasons. */
export function reasonsOf(error: unknown, reasons: Reasons): string[] {
  const found: string[] = [];
  for (let at = error; at instanceof Error; at = at.cause) found.unshift(...ownReasons(at, reasons));
  return [...new Set(found)];
}

function ownReasons(error: Error, reasons: Reasons): readonly string[] {
  if (error instanceof Refused) return error.reasons;
  if (typeof reasons === 'function') return reasons(error);
  const names = [String((error as { readonly code?: unknown }).code), error.name, error.constructor.name];
  return names.filter((name) => Object.hasOwn(reasons, name)).flatMap((name) => reasons[name] ?? []);
}

/** Runs `work`, and turns an error that has reasons into a refusal. */
export async function refusing<T>(reasons: Reasons, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const found = reasonsOf(error, reasons);
    throw found.length === 0 ? error : new Refused(found, { cause: error });
  }
}

/** A replacer for `JSON.stringify`: the protocol writes bytes as hex, and 64-bit integers as decimal text. */
function toWire(this: Members, name: string): unknown {
  const value = this[name];
  return typeof value === 'bigint' ? `${value}` : value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}

async function outcomeOf(handler: Handler | undefined, op: string, args: Members, node: string): Promise<object> {
  try {
    if (handler === undefined) throw new Unsupported(op);
    return { ok: await handler(args, node) };
  } catch (error) {
    return outcomeOfError(error);
  }
}

function outcomeOfError(error: unknown): object {
  if (error instanceof Unsupported) return { unsupported: { what: error.message } };
  if (error instanceof Unknown) return { unknown: { detail: error.message } };
  if (error instanceof AdapterFault) return { fault: { message: error.message } };
  if (error instanceof Halted) {
    return { halted: { reasons: error.reasons, index: error.index, results: error.results, detail: detailOf(error) } };
  }
  if (error instanceof RefusedByKit) return { refused: { reasons: error.reasons, by_kit: true } };
  if (error instanceof Refused) return { refused: { reasons: error.reasons, detail: detailOf(error) } };
  const trace = traceOf(error);
  console.error(trace);
  if (isPanic(error)) return { fault: { message: String(error), trace, panic: true } };
  return { fault: { message: `${String(error)} (if the store refuses with this error, add it to "reasons")`, trace } };
}

/** Is this a bug in the store? Any other error may be a refusal that `reasons` lacks. */
export function isPanic(error: unknown): boolean {
  return [TypeError, ReferenceError, RangeError, AssertionError].some((kind) => error instanceof kind);
}

/** The message of the store's own error behind a refusal. */
export function detailOf(error: unknown): string | undefined {
  if (error instanceof Refused) return detailOf(error.cause);
  return error instanceof Error ? error.message : undefined;
}

/** Ends the process as Node would, unless the store has a handler of its own. The exit fails the run. */
function exitWithTrace(error: unknown, origin: string): void {
  if (process.listeners('uncaughtException').some((listener) => listener !== exitWithTrace)) return;
  const kind = origin === 'unhandledRejection' ? 'Unhandled rejection (is an await missing?)' : 'Uncaught exception';
  console.error(`${kind}: ${traceOf(error)}`);
  process.exit(1);
}

/** The runner kills an adapter that still runs 2 s after `bye`. */
const EXIT_MS = 1800;

/**
 * Serves until cutcheck says `bye`. The code after it then has `EXIT_MS` to finish, and the process exits even if an
 * interval or a socket is left.
 *
 * Stdout belongs to the protocol, so `console.log` and `process.stdout` are redirected to stderr. File descriptor 1 is
 * not: give pino `pino.destination(2)`, and start child processes with `stdio: ['ignore', 2, 2]`.
 */
export async function serve(handlers: Readonly<Record<string, Handler>>): Promise<void> {
  const reply = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
  process.on('uncaughtException', exitWithTrace);
  const all: Readonly<Record<string, Handler>> = { reset: () => ({}), bye: () => ({}), ...handlers };
  for await (const line of createInterface({ input: process.stdin })) {
    const { id, op, node = '', args } = JSON.parse(line) as { readonly id: number; readonly op: string; readonly node?: string; readonly args: Members };
    const outcome = await outcomeOf(Object.hasOwn(all, op) ? all[op] : undefined, op, args, node);
    reply(`${JSON.stringify({ id, ...outcome }, toWire)}\n`);
    if (op === 'bye') break;
  }
  setTimeout(() => process.exit(), EXIT_MS).unref();
}
