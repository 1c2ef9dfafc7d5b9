/** Ava loads this into each worker before its test file. */
import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import test from 'ava';
import fc from 'fast-check';
import { optimizeOnlyHotCode } from '../../../conformance/shared/warm-up.js';
import { GO_SETTINGS } from '../../support/go.js';
import { SEED } from '../../support/seed.js';
import { cpuSeconds } from './cpu-time.js';
import type { FileTime } from './results.js';

/**
 * Under load, the idle threads of Node's pool can miss a wakeup, and a file operation then stays queued forever.
 * Any later job wakes them, so this submits one now and then.
 */
function keepThreadPoolAwake(): void {
  setInterval(() => randomBytes(1, () => undefined), 10_000).unref();
}

/** @param timesFile gets a line of JSON with the worker's times, at its exit */
export default function setUpWorker(timesFile?: string): void {
  optimizeOnlyHotCode();
  keepThreadPoolAwake();
  // With fewer garbage collections, Go compiles in a tenth less time.
  Object.assign(process.env, GO_SETTINGS, { GOGC: '400' });
  fc.configureGlobal({ seed: SEED });
  if (timesFile === undefined) return;
  const name = basename(test.meta.file, '.test.js');
  process.once('exit', () => {
    const time: FileTime = { name, seconds: process.uptime(), cpuSeconds: cpuSeconds() };
    appendFileSync(timesFile, `${JSON.stringify(time)}\n`);
  });
}
