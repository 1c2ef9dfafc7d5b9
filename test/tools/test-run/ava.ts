/** Runs test files one after the other in one process of ava, and reads its TAP output. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';

export interface FileTime { seconds: number; cpuSeconds: number }

/** The counts of a whole test run, and the time of each file by its name. */
export class Results {
  passed = 0;
  failed = 0;
  skipped = 0;
  readonly times = new Map<string, FileTime>();
  readonly print: (line: string) => void;

  constructor(print: (line: string) => void = console.log) {
    this.print = print;
  }

  fail(why: string): void {
    this.print(why);
    this.failed += 1;
  }

  /** Adds to the time of a file. */
  spent(name: string, seconds: number, cpuSeconds: number): void {
    const before = this.times.get(name) ?? { seconds: 0, cpuSeconds: 0 };
    this.times.set(name, { seconds: before.seconds + seconds, cpuSeconds: before.cpuSeconds + cpuSeconds });
  }

  /** One line for each file, the slowest first. */
  timeLines(): string[] {
    const column = (seconds: number): string => `${seconds.toFixed(1).padStart(7)} s`;
    return [...this.times].sort(([, one], [, other]) => other.seconds - one.seconds).map(([name, time]) =>
      `  ${name.padEnd(20)}${column(time.seconds)}${time.cpuSeconds > 0 ? `${column(time.cpuSeconds)} of CPU` : ''}`);
  }
}

const TICKS_PER_SECOND = 100;

/** The CPU time of a process and of its children that have ended. 0 without /proc, or if the process is gone. */
function cpuSecondsOf(pid: number | undefined): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'latin1').replace(/^.*\) /s, '').split(' ');
    return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
  } catch {
    return 0;
  }
}

/** Runs built test files, given by their paths from `root`. Prints failures and skipped tests as they come. */
export async function runAva(root: string, files: readonly string[], results: Results, env = process.env) {
  const names = files.map((file) => basename(file, '.test.js'));
  const args = ['--tap', '--concurrency=1', ...files];
  const ava = spawn(join(root, 'node_modules/.bin/ava'), args, { cwd: root, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = new Promise<number>((resolve) => { ava.once('exit', (code) => resolve(code ?? 1)); });

  let current = names[0] ?? '';
  let last = { at: performance.now(), cpuSeconds: 0 };
  /** The time since the last result belongs to the file of this one. */
  const clock = (): void => {
    const now = { at: performance.now(), cpuSeconds: Math.max(last.cpuSeconds, cpuSecondsOf(ava.pid)) };
    results.spent(current, (now.at - last.at) / 1_000, now.cpuSeconds - last.cpuSeconds);
    last = now;
  };

  let [planned, seen, failed, inFailure] = [-1, 0, 0, false];
  for await (const line of createInterface({ input: ava.stdout })) {
    // Behind the plan come ava's own counts.
    if (planned >= 0) continue;
    const [, result, title = ''] = /^(ok|not ok) \d+ - (.*)$/.exec(line) ?? [];
    if (line.startsWith('1..')) {
      planned = Number(line.slice(3));
      inFailure = false;
    }
    if (result !== undefined) {
      // With several files, a title begins with the folders and the name of its file.
      current = title.split(' › ').findLast((part) => names.includes(part)) ?? current;
      clock();
      seen += 1;
      inFailure = result === 'not ok';
      if (inFailure) failed += 1;
      else results[line.includes('# SKIP') ? 'skipped' : 'passed'] += 1;
    }
    // A failure is shown whole; of the rest what was skipped or logged, and on a terminal every test.
    const isShown = inFailure || line.includes('# SKIP') || line.startsWith('#   ') || line.includes(' remaining in ')
      || (process.stdout.isTTY && result === 'ok');
    if (!isShown) continue;
    results.print(result === undefined ? line : `${result} - ${names.length === 1 ? `${current} › ` : ''}${title}`);
  }
  clock();
  results.failed += failed;

  const code = await exit;
  const run = `the run of ${names.join(', ')}`;
  // Where a hook fails, the tests of its file do not run.
  if (planned < 0) results.fail(`${run} was cut short: no plan line, ${seen} seen`);
  else if (failed > 0) return;
  else if (planned !== seen) results.fail(`${run} was cut short: ${planned} tests planned, ${seen} seen`);
  else if (code !== 0) results.fail(`all tests passed, and yet ${run} ended with exit code ${code}`);
}
