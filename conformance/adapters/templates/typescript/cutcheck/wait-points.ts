/**
 * The points at which a store waits for real work, such as a file operation, a crypto job or a timer. A schedule parks
 * the store at one of them.
 *
 * File operations and crypto jobs may finish in any order, so the kit withholds the result of such work until the
 * release. Other work keeps its order. The kit only stops waiting for it, and acts before the event loop goes on.
 */
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { observeWork, type StartedWork } from './pending-work.ts';
import { storeFrames } from './stack.ts';

/** A loop waits at one place again and again. */
const MOST_PASSAGES = 2;

let current: WaitPoints | null = null;
/** The calls of wrapped functions that have not finished. The work that they start is no point of its own. */
let wrappedCalls = 0;
const wrapped = new WeakSet<object>();

export class WaitPoints {
  /** In their order, each named `stat at gate.ts:12 < store.ts:40`, from the operation to its callers. */
  readonly passed: string[] = [];
  readonly #target: string | undefined;
  readonly #released: Promise<void>;
  #resolve = (): void => {};
  /** Node has created these resources, and sets their callbacks only afterwards. */
  #started: { readonly work: StartedWork; readonly stack: Error }[] = [];
  #parkedWork: StartedWork | null = null;
  #hasParked = false;

  /** @param target the point at which to park, if any */
  constructor(target: string | undefined) {
    this.#target = target;
    this.#released = new Promise((resolve) => { this.#resolve = resolve; });
  }

  /** Lets the kit withhold results. Call it before the store opens its files. */
  static prepare(): void {
    if (wrapped.has(files)) return;
    wrapMethods(files);
    wrapMethods(Object.getPrototypeOf(crypto.subtle) as object);
    syncBuiltinESMExports();
  }

  static watch(points: WaitPoints | null): void {
    current = points;
    observeWork(points === null ? null : (work) => points.#note(work));
  }

  get hasParked(): boolean {
    return this.#hasParked;
  }

  /** Is the store parked at work that goes on, so that any turn of the event loop can end the parking? */
  get isFleeting(): boolean {
    return this.#parkedWork !== null;
  }

  /** Notes that the store passes a point, and says whether it is parked there. */
  pass(place: string): boolean {
    if (this.#hasParked) return false;
    const passages = this.passed.filter((name) => name === place || name.startsWith(`${place} #`)).length;
    if (passages >= MOST_PASSAGES) return false;
    const name = passages === 0 ? place : `${place} #${passages + 1}`;
    this.passed.push(name);
    this.#hasParked = name === this.#target;
    return this.#hasParked;
  }

  /** Passes the points of the work that has started. Call it before the event loop goes on. */
  inspect(): void {
    const started = this.#started;
    this.#started = [];
    for (const { work, stack } of started) {
      if (!work.isRunning() || !this.#passAt(work.name, stack)) continue;
      if (work.withhold(this.#released)) continue;
      this.#parkedWork = work;
      work.setAwaited(false);
    }
  }

  release(): void {
    this.#parkedWork?.setAwaited(true);
    this.#parkedWork = null;
    this.#resolve();
  }

  /** The result of a wrapped function, withheld if the store is parked at it. */
  intercept(operation: string, result: Promise<unknown>): Promise<unknown> {
    return this.#passAt(operation, deepStack()) ? result.finally(() => this.#released) : result;
  }

  #note(work: StartedWork): void {
    const isPartOfWrappedCall = work.isThreadPoolJob && wrappedCalls > 0;
    if (!this.#hasParked && !isPartOfWrappedCall) this.#started.push({ work, stack: deepStack() });
  }

  /** A library may start work from a callback of its own, so that the stack has no frame of the store. */
  #passAt(operation: string, stack: Error): boolean {
    const frames = storeFrames(stack);
    return this.pass(frames.length === 0 ? operation : `${operation} at ${frames.join(' < ')}`);
  }
}

/** Libraries and Node can fill the ten frames that a stack has by default. */
function deepStack(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  const stack = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack;
}

function wrapMethods(owner: object): void {
  if (wrapped.has(owner)) return;
  wrapped.add(owner);
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value !== 'function' || name === 'constructor') continue;
    const method = value as (...args: unknown[]) => unknown;
    Object.assign(owner, {
      [name](this: unknown, ...args: unknown[]): unknown {
        const result = counted(() => method.apply(this, args));
        if (!(result instanceof Promise)) return result;
        const prepared = name === 'open' ? result.then(withWrappedMethods) : result;
        return current?.intercept(name, prepared) ?? prepared;
      },
    });
  }
}

/** Node does not export the class of a file handle. */
function withWrappedMethods(handle: object): object {
  wrapMethods(Object.getPrototypeOf(handle) as object);
  return handle;
}

function counted(call: () => unknown): unknown {
  const finish = (): void => { wrappedCalls -= 1; };
  let result: unknown;
  wrappedCalls += 1;
  try {
    result = call();
  } finally {
    if (!(result instanceof Promise)) finish();
  }
  return result instanceof Promise ? result.finally(finish) : result;
}
