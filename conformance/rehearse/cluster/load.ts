/**
 * Measures how much machine load delayed a run: the lag of the proxies, and the time that the nodes' threads waited for
 * a CPU.
 */
import { availableParallelism } from 'node:os';
import { numbersIn, processes, tellsProcessorWait, textAt } from './proc.js';

const PROCESSORS = availableParallelism();
const [TIMER_MS, THREADS_MS, LATE_MS] = [50, 1_000, 5];

interface Sample { readonly at: number; readonly late: number; /** The CPU wait of all threads since the last sample. */ readonly waited: number; /** An upper bound on the resulting delay. */ readonly lost: number }
interface Times { readonly ran: number; readonly waited: number }

export interface Slowness {
  /** The maximum lag of the proxies. They run in this process, so it is the lag of its timers. */
  readonly proxies_late_ms: number;
  /** The total time that the nodes' threads waited for a CPU. */
  readonly nodes_waited_ms: number;
}

export class Load {
  readonly #now: () => number;
  readonly #groups: () => readonly number[];
  readonly #samples: Sample[] = [];
  readonly #timers: readonly NodeJS.Timeout[];
  /** The cumulative run and wait times of each thread, at the last sample. */
  #threads: ReadonlyMap<string, Times>;
  #latest = 0;
  #looked: number;

  /** @param now the clock of the run @param groups the process groups of the nodes */
  constructor(now: () => number, groups: () => readonly number[]) {
    [this.#now, this.#groups] = [now, groups];
    this.#looked = now();
    let last = performance.now();
    this.#threads = this.#times();
    this.#timers = [
      setInterval(() => {
        const late = Math.max(performance.now() - last - TIMER_MS, 0);
        last = performance.now();
        this.#latest = Math.max(this.#latest, late);
        if (late > LATE_MS) this.#samples.push({ at: this.#now(), late, waited: 0, lost: 0 });
      }, TIMER_MS).unref(),
      setInterval(() => this.#look(), THREADS_MS).unref(),
    ];
  }

  end(): void {
    this.#look();
    for (const timer of this.#timers) clearInterval(timer);
  }

  /**
   * Returns the milliseconds of an interval that were lost to load. Proxy lag and CPU waits overlap, so the larger
   * counts.
   */
  lost(from: number, until: number): number {
    const own = this.#samples.filter(({ at }) => at >= from && at <= until);
    return Math.min(until - from, Math.max(own.reduce((sum, { late }) => sum + late, 0), own.reduce((sum, { lost }) => sum + lost, 0)));
  }

  /** Undefined if the system does not report CPU waits. */
  get total(): Slowness | undefined {
    if (!tellsProcessorWait()) return undefined;
    return { proxies_late_ms: Math.round(this.#latest), nodes_waited_ms: Math.round(this.#samples.reduce((sum, { waited }) => sum + waited, 0)) };
  }

  /**
   * Takes a sample. On an idle machine, each runnable thread would have had a CPU, up to the number of CPUs. The
   * shortfall counts as lost. A thread that is blocked loses nothing.
   */
  #look(): void {
    const before = this.#threads;
    this.#threads = this.#times();
    let [ran, waited] = [0, 0];
    for (const [thread, now] of this.#threads) {
      const then = before.get(thread) ?? { ran: 0, waited: 0 };
      [ran, waited] = [ran + Math.max(now.ran - then.ran, 0), waited + Math.max(now.waited - then.waited, 0)];
    }
    const at = this.#now();
    const passed = at - this.#looked;
    this.#looked = at;
    const alone = Math.min(ran + waited, PROCESSORS * passed);
    this.#samples.push({ at, late: 0, waited, lost: alone <= 0 ? 0 : Math.min(waited, passed * Math.max(1 - ran / alone, 0)) });
  }

  #times(): ReadonlyMap<string, Times> {
    const groups = new Set(this.#groups());
    const found = new Map<string, Times>();
    for (const [pid, { group }] of processes()) {
      if (!groups.has(group)) continue;
      for (const thread of numbersIn(`/proc/${pid}/task`)) {
        const [ran = 0, waited = 0] = textAt(`/proc/${pid}/task/${thread}/schedstat`).split(' ').map((ns) => Number(ns) / 1e6);
        found.set(`${pid} ${thread}`, { ran, waited });
      }
    }
    return found;
  }
}
