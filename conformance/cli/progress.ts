/** Progress on stderr: a bar on a terminal, once the run has lasted a second, and a heartbeat anywhere else. */
import { createRequire } from 'node:module';
import type * as CliProgress from 'cli-progress';
import type { RunEvent } from '../driver/events.js';
import { count } from '../../spec/common/text.js';
import type { CrashProgress } from '../runner/crashes/clock.js';
import type { Progress } from '../driver/options.js';
import type { CrashStateProgress } from '../safety/crash/check.js';
import { tell } from '../shared/exit.js';

const AFTER_MS = 1_000;

/** Printed without a terminal too, since such a run can take hours. Runs that take less than a quarter of a minute say nothing. */
export function crashProgress({ done, of, crashes, leftMs }: CrashProgress): void {
  const left = leftMs === null ? 'an estimate follows when the first scenario is done' : `about ${timeWords(leftMs)} left`;
  tell(`${count(crashes, 'crash', 'crashes')}, ${done} of ${count(of, 'scenario run')} done, ${left}.`);
}

const CRASH_STATES_EVERY_MS = 10_000;

/** The same for the crash states of the profile `safety`. @param onBegin ends the bar of the cases */
export function crashStateProgress(onBegin: () => void): (progress: CrashStateProgress) => void {
  let told: number | undefined;
  return ({ phase, done, total, time }) => {
    onBegin();
    told ??= performance.now();
    if (performance.now() - told < CRASH_STATES_EVERY_MS) return;
    told = performance.now();
    tell(time === undefined ? `${done} of ${total} ${phase}.`
      : `${done} ${phase}, after ${Math.round(time.ms / 1000)} of ${time.limitMs / 1000} s.`);
  };
}

const HEARTBEAT_MS = 30_000;

/** Without a terminal there is no bar, and CI systems end a silent job. So a timer repeats the latest status. */
export function heartbeat(ended?: AbortSignal): (status: string) => void {
  const begun = performance.now();
  let latest: string | undefined;
  const beat = (): void => tell(`still running after ${timeWords(performance.now() - begun)}: ${latest}.`);
  return (status) => {
    if (latest === undefined && !process.stderr.isTTY) {
      const timer = setInterval(beat, HEARTBEAT_MS).unref();
      ended?.addEventListener('abort', () => clearInterval(timer));
    }
    latest = status;
  };
}

/** Runs `work` under a heartbeat, which repeats `status` until `work` sets another. */
export async function withHeartbeat<T>(
  status: string, work: (setStatus: (status: string) => void) => Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const setStatus = heartbeat(ended.signal);
  setStatus(status);
  try {
    return await work(setStatus);
  } finally {
    ended.abort();
  }
}

const timeWords = (ms: number): string => ms < 90_000 ? `${Math.ceil(ms / 1000)} s` : ms < 5_400_000 ? `${Math.round(ms / 60_000)} min` : `${(ms / 3_600_000).toFixed(1)} h`;

export interface ProgressBar {
  readonly onProgress: (progress: Progress) => void;
  readonly onEvent: (event: RunEvent) => void;
  /** Prints a sentence on a line of its own, above the bar. */
  readonly say: (sentence: string) => void;
  readonly stop: () => void;
}

export function progressBar(stream: NodeJS.WriteStream = process.stderr): ProgressBar {
  if (!stream.isTTY) return { onProgress: () => undefined, onEvent: () => undefined, say: tell, stop: () => undefined };
  // Only a terminal needs the library.
  const { Presets, SingleBar } = createRequire(import.meta.url)('cli-progress') as typeof CliProgress;
  const bar = new SingleBar({ format: ' {bar} {value}/{total} cases · {group}', stream, clearOnComplete: true, hideCursor: null }, Presets.shades_grey);
  let [total, done, crashes, group, running] = [0, 0, 0, '', false];
  const begin = setTimeout(() => {
    running = true;
    bar.start(total, done, { group });
  }, AFTER_MS);
  begin.unref();
  const onProgress = (progress: Progress): void => {
    ({ total, done } = progress);
    [group = ''] = progress.current.split('/');
    if (!running) return;
    bar.setTotal(total);
    bar.update(done, { group });
  };
  return {
    onProgress,
    onEvent: (event) => {
      if (event.type === 'crash') {
        crashes += 1;
        if (running) bar.update(done, { group: count(crashes, 'crash', 'crashes') });
      }
    },
    say: (sentence) => {
      if (running) {
        stream.cursorTo(0);
        stream.clearLine(0);
      }
      tell(sentence);
    },
    stop: () => {
      clearTimeout(begin);
      if (running) bar.stop();
    },
  };
}
