/** A directory and processes for one run. When the run ends, fails or is interrupted, the processes are ended and the directory is deleted. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { exitOn, onEndingSignal } from '../../shared/processes.js';
import { copyDirectory } from './copy.js';
import { Processes } from './processes.js';

/** Processes that were killed are gone by then. */
const GONE_MS = 200;

interface Ways<T> {
  /** Told before the command ends on a signal. */
  readonly onSignal: (signal: string) => void;
  /** Where the directory is copied to before it goes; null: nowhere. */
  readonly keepAt: (result: T) => string | null;
}

export async function inOwnDirectory<T>(work: (home: string, processes: Processes) => Promise<T>, { onSignal, keepAt }: Ways<T>): Promise<T> {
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
