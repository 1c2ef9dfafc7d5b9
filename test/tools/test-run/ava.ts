/** Runs test files in one process of ava, which schedules them and prints their failures, and collects the results. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import type { Plan } from './ava-config.js';
import { fileTime, type Results } from './results.js';
import { MARKER } from './shared-workers.js';

const CONFIG = fileURLToPath(new URL('ava-config.js', import.meta.url));
/** Many tests wait for timers or other processes, so one worker for each processor would leave some idle. */
const CONCURRENCY = availableParallelism() + 1;

/** Ava's remarks on its configuration, and its counts, which cover only a part of the run. */
const NOISE = /^ {2}(. Using configuration|. Experiments are enabled|\d+ tests? (passed|skipped)$|─$)/;
const PASSED = /^ {2}[✔√] /;

const avaEvent = z.object({
  type: z.string(), testFile: z.string().default(''), title: z.string().default(''), skip: z.boolean().default(false),
});
type AvaEvent = z.infer<typeof avaEvent>;

const FILE_FAILURES = ['hook-failed', 'uncaught-exception', 'unhandled-rejection', 'worker-failed', 'internal-error'];

export interface AvaOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** One test at a time, and one file at a time. */
  readonly serial?: boolean;
  readonly print?: (line: string) => void;
}

/** Runs built test files in their order. @param files their paths from `root` */
export async function runAva(
  root: string, files: readonly string[], results: Results,
  { env = process.env, serial = false, print = console.log }: AvaOptions = {},
): Promise<void> {
  if (files.length === 0) return;
  const out = mkdtempSync(join(tmpdir(), 'cutcheck-ava-'));
  const plan: Plan = { files: [...files], concurrency: CONCURRENCY, serial, out };
  const ava = spawn(join(root, 'node_modules/.bin/ava'), ['--config', CONFIG], {
    cwd: root, env: { ...env, CUTCHECK_TEST_PLAN: JSON.stringify(plan) }, stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(ava, 'close');
  for await (const line of createInterface({ input: ava.stdout })) {
    if (NOISE.test(line) || line.includes(MARKER)) continue;
    if (process.stdout.isTTY || !PASSED.test(line)) print(line);
  }
  await closed;

  const failuresBefore = results.failures.length;
  count(readLines(join(out, 'events'), avaEvent), root, results);
  results.times.push(...readLines(join(out, 'times'), fileTime));
  rmSync(out, { recursive: true });
  if (ava.exitCode !== 0 && results.failures.length === failuresBefore) {
    results.failures.push({ what: `ava ended with ${ava.signalCode ?? `exit code ${ava.exitCode}`}: see above` });
  }
}

function readLines<T>(path: string, schema: z.ZodType<T>): T[] {
  if (!existsSync(path)) return [];
  return readFileSync(path, 'utf8').trimEnd().split('\n').map((line) => schema.parse(JSON.parse(line)));
}

/** The source of a built test file. Ava takes a file without one as it is. */
function sourceOf(root: string, built: string): string {
  const path = relative(root, built);
  return path.startsWith('dist/test/') ? path.replace(/^dist\//, '').replace(/\.js$/, '.ts') : path;
}

/** A leading dash would read as an option, and a leading exclamation mark would negate the pattern. */
const patternOf = (title: string): string => title.replace(/^[-!]+/, '*');

function count(events: readonly AvaEvent[], root: string, results: Results): void {
  /** By worker: the file that is declaring its tests. */
  const declaring = new Map<string, string>();
  /** The source of each test that has no result yet. */
  const pending = new Map<string, string>();
  for (const { type, testFile, title, skip } of events) {
    const key = `${testFile} ${title}`;
    const worker = sourceOf(root, testFile);
    if (title.startsWith(MARKER)) {
      if (type === 'declared-test') declaring.set(testFile, sourceOf(root, join(root, title.slice(MARKER.length))));
    } else if (type === 'declared-test') {
      pending.set(key, declaring.get(testFile) ?? worker);
    } else if (type === 'selected-test' && skip) {
      results.skipped += 1;
      pending.delete(key);
    } else if (type === 'test-passed' || type === 'test-failed') {
      if (type === 'test-passed') results.passed += 1;
      else results.failures.push({ what: title, rerun: [pending.get(key) ?? worker, '--match', patternOf(title)] });
      pending.delete(key);
    } else if (FILE_FAILURES.includes(type)) {
      results.failures.push({ what: `${worker}: ${type}`, rerun: [worker] });
    }
  }
  for (const source of new Set(pending.values())) {
    results.failures.push({ what: `${source}: some tests did not finish`, rerun: [source] });
  }
}
