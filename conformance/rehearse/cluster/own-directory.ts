/**
 * Gives a run a temporary directory and its own processes, and cleans both up when it ends, fails or is interrupted.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { exitOn, onEndingSignal } from '../../shared/processes.js';
import { copyDirectory } from './copy.js';
import { Processes } from './processes.js';

/** The time for killed processes to exit before their files are copied. */
const GONE_MS = 200;

interface Hooks<T> {
  /** Called before the command exits on a signal. */
  readonly onSignal: (signal: string) => void;
  /** Returns the path at which to keep a copy of the directory, or null. */
  readonly keepAt: (result: T) => string | null;
}

export async function inOwnDirectory<T>(work: (home: string, processes: Processes) => Promise<T>, { onSignal, keepAt }: Hooks<T>): Promise<T> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-rehearsal-'));
  const processes = new Processes(home);
  const end = (): void => {
    processes.end();
    rmSync(home, { recursive: true, force: true, maxRetries: 20, retryDelay: 50 });
  };
  process.once('exit', end);
  const removeHandler = onEndingSignal((signal) => {
    onSignal(signal);
    exitOn(signal);
  });
  try {
    const result = await work(home, processes);
    const path = keepAt(result);
    if (path !== null) {
      processes.end();
      await after(GONE_MS);
      rmSync(path, { recursive: true, force: true });
      copyDirectory(home, path);
    }
    return result;
  } finally {
    end();
    process.off('exit', end);
    removeHandler();
  }
}
