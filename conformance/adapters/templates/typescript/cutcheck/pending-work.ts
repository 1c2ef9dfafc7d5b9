/**
 * Waits for the work of a store that finishes by itself: promise callbacks, file operations, crypto jobs, the jobs of
 * native addons, and short timers. Node reports their start and end through `async_hooks`.
 *
 * A reply from a socket, a worker or a child process cannot be foreseen. For those, see `waits.ts`.
 */
import { AsyncResource, asyncWrapProviders, createHook } from 'node:async_hooks';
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
}

/** By async id. */
const pending = new Map<number, Work>();
/** Types of addon resources that have turned out to be long-lived handles, and not jobs. */
const handleTypes = new Set<string>();
const sleepers = new Set<() => void>();
let isKitScheduling = false;
let immediates = 0;

const hook = createHook({
  init(id: number, type: string, _trigger: number, resource: Resource) {
    if (type === 'PROMISE' || isKitScheduling) return;
    const kind = kindOf(type, resource);
    if (kind !== null) pending.set(id, { kind, type, resource, startMs: performance.now() });
  },
  before(id: number) {
    if (!pending.delete(id)) return;
    for (const wake of sleepers) wake();
  },
});

function kindOf(type: string, resource: Resource): Work['kind'] | null {
  if (type === 'Immediate') return countImmediate() ? 'immediate' : null;
  if (type === 'Timeout') return countDelay(resource) ? 'timer' : null;
  if (FILE_REQUEST.test(type)) return 'file';
  if (type in asyncWrapProviders) return type.endsWith('REQUEST') ? 'crypto' : null;
  const isJavaScript = type === 'TickObject' || resource instanceof AsyncResource;
  return isJavaScript || handleTypes.has(type) ? null : 'addon';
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
    if (isRunning(work)) return true;
    if (work.kind === 'addon') handleTypes.add(work.type);
    pending.delete(id);
  }
  return false;
}

/** Opens a store. What an addon has started by then and left open, such as a log callback, is no job. */
export async function openTracked<Store>(open: () => Store | Promise<Store>): Promise<Store> {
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
export function sleep(ms = RECHECK_MS): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      sleepers.delete(wake);
      resolve();
    };
    const timer = untracked(() => setTimeout(wake, ms));
    sleepers.add(wake);
  });
}

/** Resolves when the store has no work left, and has had none for `quietMs`. */
export async function settle(quietMs: number): Promise<void> {
  let quietSince = performance.now();
  for (;;) {
    // An immediate runs after all promise callbacks.
    await new Promise((resolve) => untracked(() => setImmediate(resolve)));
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
