/**
 * Waits for the work of a store that finishes by itself: promise callbacks, file operations, crypto jobs, the jobs of
 * native addons, and short timers. Node reports their start and end through `async_hooks`.
 *
 * A reply from a socket, a worker or a child process cannot be foreseen. For those, see `grace.ts`.
 */
import { AsyncResource, asyncWrapProviders, createHook, executionAsyncResource } from 'node:async_hooks';
import { Invocation } from './invocation.ts';

/** How long the kit waits without a sign that the store is working. The runner waits twice as long for a reply. */
export const PATIENCE_MS = 5000;
/** A longer timer is taken for a deadline, which the kit must not run down. */
const LONGEST_DELAY_MS = 250;
/** A call that starts this many timers in a row, without an event from the kit, is taken to be polling. */
const MOST_DELAYS = 8;
/** The same for immediates, within one wait of the kit. */
const MOST_IMMEDIATES = 1000;
/** Some changes have no event, such as a timer that is cleared. */
const RECHECK_MS = 5;

const FILE_REQUEST = /^(FSReq|CloseReq|FILEHANDLECLOSEREQ)/i;

/** The properties of Node's resources that show whether a callback is still to come. */
interface Resource {
  readonly ondone?: unknown;
  readonly _destroyed?: boolean;
  readonly _idleTimeout?: number;
  readonly _repeat?: number | null;
}

interface Work {
  readonly kind: 'immediate' | 'timer' | 'file' | 'crypto' | 'addon';
  readonly type: string;
  readonly resource: Resource;
  readonly startMs: number;
  /** A schedule goes on without it. */
  isParked?: boolean;
}

/** A piece of work that the store has just started. */
export interface StartedWork {
  /** Such as `a timer`. */
  readonly name: string;
  readonly isThreadPoolJob: boolean;
  isRunning(): boolean;
  /** Delays its callback until `release` resolves. Returns false if that is impossible, or would change an order. */
  withhold(release: Promise<void>): boolean;
  setAwaited(isAwaited: boolean): void;
}

const WORK_NAMES: Readonly<Record<Work['kind'], string>> = {
  immediate: 'setImmediate', timer: 'a timer', file: 'a file operation', crypto: 'a crypto job', addon: 'an addon',
};

/** By async id. */
const pending = new Map<number, Work>();
/** Types of addon resources that have turned out to be long-lived handles, and not jobs. */
const handleTypes = new Set<string>();
const sleepers = new Set<() => void>();
const callbackWaiters = new Set<() => void>();
let observer: ((work: StartedWork) => void) | null = null;
let isKitScheduling = false;
let ticks = 0;
let immediates = 0;
let callbacks = 0;
let webCryptoJobs = 0;
let isTracking = false;
let isWorkHidden = false;

/** Counts every callback that Node has run, those of promises too. */
export const callbacksRun = (): number => callbacks;

/** Has the store ever done work whose end the kit cannot see? */
export const hasHiddenWork = (): boolean => isWorkHidden;

export function noteHiddenWork(): void {
  isWorkHidden = true;
}

const hook = createHook({
  init(id: number, type: string, _trigger: number, resource: Resource) {
    if (type === 'PROMISE' || isKitScheduling) return;
    if (type === 'TickObject') ticks += 1;
    const kind = kindOf(type, resource);
    if (kind !== null) {
      const work = { kind, type, resource, startMs: performance.now() };
      pending.set(id, work);
      observer?.(startedWork(id, work));
    } else if (isHiddenWork(type)) {
      noteHiddenWork();
      observer?.({ name: type, isThreadPoolJob: false, isRunning: () => true, withhold: () => false, setAwaited() {} });
    }
  },
  before(id: number) {
    callbacks += 1;
    for (const wake of callbackWaiters) wake();
    if (!pending.delete(id)) return;
    for (const wake of sleepers) wake();
  },
});

/** Tells the observer of each piece of work that starts. Null ends that. */
export function observeWork(next: typeof observer): void {
  observer = next;
}

function startedWork(id: number, work: Work): StartedWork {
  const isThreadPoolJob = work.kind === 'file' || work.kind === 'crypto';
  return {
    name: WORK_NAMES[work.kind],
    isThreadPoolJob,
    isRunning: () => pending.has(id) && isRunning(work),
    withhold(release) {
      const field = work.kind === 'file' ? 'oncomplete' : 'ondone';
      const callback: unknown = Reflect.get(work.resource, field);
      if (!isThreadPoolJob || typeof callback !== 'function') return false;
      return Reflect.set(work.resource, field, (...args: unknown[]) => {
        void release.then(() => Reflect.apply(callback, work.resource, args));
      });
    },
    setAwaited(isAwaited) {
      work.isParked = !isAwaited;
    },
  };
}

function kindOf(type: string, resource: Resource): Work['kind'] | null {
  if (type === 'Immediate') return countImmediate() ? 'immediate' : null;
  if (type === 'Timeout') return countDelay(resource) ? 'timer' : null;
  if (FILE_REQUEST.test(type)) return 'file';
  if (type in asyncWrapProviders) return type.endsWith('REQUEST') ? 'crypto' : null;
  const isJavaScript = type === 'TickObject' || resource instanceof AsyncResource;
  return isJavaScript || handleTypes.has(type) ? null : 'addon';
}

/** A call has started something else in Node, such as a socket or a zlib stream. */
function isHiddenWork(type: string): boolean {
  return type in asyncWrapProviders && type !== 'FILEHANDLE' && Invocation.of(undefined) !== undefined;
}

/** Node 26 does not show whether a WebCrypto job still runs, so the kit counts the promises of its methods. */
function trackWebCrypto(): void {
  const methods = Object.getPrototypeOf(crypto.subtle) as Record<string, unknown>;
  for (const [name, method] of Object.entries(methods)) {
    if (typeof method !== 'function') continue;
    methods[name] = async function tracked(this: unknown, ...args: unknown[]): Promise<unknown> {
      webCryptoJobs += 1;
      try {
        return await method.apply(this, args);
      } finally {
        webCryptoJobs -= 1;
        for (const wake of sleepers) wake();
      }
    };
  }
}

function countImmediate(): boolean {
  immediates += 1;
  return immediates <= MOST_IMMEDIATES;
}

/** Does this timer delay a call? Intervals and the timers of background tasks would never end. */
function countDelay({ _repeat, _idleTimeout = Infinity }: Resource): boolean {
  const invocation = Invocation.of(undefined);
  if (invocation === undefined || typeof _repeat === 'number' || _idleTimeout > LONGEST_DELAY_MS) return false;
  invocation.delays += 1;
  return invocation.delays <= MOST_DELAYS;
}

/** A resource can also end without a callback: it was cleared, ran synchronously, or never started. */
function isRunning({ kind, resource, startMs }: Work): boolean {
  switch (kind) {
    case 'immediate':
    case 'timer': return resource._destroyed !== true;
    case 'file': return process.getActiveResourcesInfo().some((type) => FILE_REQUEST.test(type));
    case 'crypto': return typeof resource.ondone === 'function';
    case 'addon': return performance.now() - startMs < PATIENCE_MS;
  }
}

function isBusy(): boolean {
  for (const [id, work] of pending) {
    if (work.isParked === true) continue;
    if (isRunning(work)) return true;
    if (work.kind === 'addon') handleTypes.add(work.type);
    pending.delete(id);
  }
  return webCryptoJobs > 0;
}

/** Opens a store. What an addon has started by then and left open, such as a log callback, is no job. */
export async function openTracked<Store>(open: () => Store | Promise<Store>): Promise<Store> {
  if (!isTracking) trackWebCrypto();
  isTracking = true;
  hook.enable();
  const startMs = performance.now();
  const store = await open();
  for (const [id, work] of pending) {
    if (work.kind === 'addon' && work.startMs >= startMs) pending.delete(id);
  }
  return store;
}

function untracked<Handle>(schedule: () => Handle): Handle {
  isKitScheduling = true;
  const handle = schedule();
  isKitScheduling = false;
  return handle;
}

/** Sleeps until a piece of work ends, or for at most `ms`. */
export const sleep = (ms = RECHECK_MS): Promise<void> => sleepAmong(sleepers, ms);

/** Sleeps until Node runs any callback, or for at most `ms`. */
export const nextCallback = (ms: number): Promise<void> => sleepAmong(callbackWaiters, ms);

export const pause = (ms: number): Promise<void> => sleepAmong(new Set(), ms);

function sleepAmong(waiters: Set<() => void>, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      // The hook also runs just before this timer's own callback. Clearing it there would crash Node.
      if (executionAsyncResource() !== timer) clearTimeout(timer);
      waiters.delete(wake);
      resolve();
    };
    const timer = untracked(() => setTimeout(wake, ms));
    waiters.add(wake);
  });
}

/** Resolves in the next turn of the event loop, after all promise callbacks and the immediates that wait now. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => untracked(() => setImmediate(resolve)));

/** Resolves after all callbacks of promises and of `process.nextTick`, but within this turn of the event loop. */
async function endOfTurn(): Promise<void> {
  // A tick that a microtask schedules runs after all microtasks.
  const afterMicrotasks = (): Promise<void> => new Promise((resolve) => untracked(() => process.nextTick(resolve)));
  await afterMicrotasks();
  for (;;) {
    const ticksBefore = ticks;
    await afterMicrotasks();
    if (ticks === ticksBefore) return;
  }
}

/** Like `settle`, but lets the event loop go on only while the store has work left. `onPause` is called before that. */
export async function quiesce(onPause: () => void): Promise<void> {
  for (;;) {
    await endOfTurn();
    onPause();
    if (!isBusy()) break;
    await sleep();
  }
  immediates = 0;
}

/** Resolves when the store has no work left, and has had none for `quietMs`. */
export async function settle(quietMs: number): Promise<void> {
  let quietSince = performance.now();
  for (;;) {
    await nextTurn();
    if (isBusy()) {
      await sleep();
      quietSince = performance.now();
      continue;
    }
    const leftMs = quietSince + quietMs - performance.now();
    if (leftMs <= 0) break;
    await sleep(leftMs);
  }
  immediates = 0;
}
