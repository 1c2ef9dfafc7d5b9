/** The CPU time that a user waits for, at an older commit and at HEAD, each in a fresh clone. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { cpuSeconds } from '../test-run/cpu-time.js';
import { costRow, median, table } from './figures.js';
import { buildGoStore } from './go-store.js';

interface Task {
  readonly name: string;
  readonly rounds: number;
  /** Not timed. */
  readonly prepare?: (clone: string) => void;
  readonly run: (clone: string) => void;
}

/** A command that fails has no meaningful time, so this throws, with the command's output. */
function execute(cwd: string, command: string, ...args: string[]): void {
  execFileSync(command, args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });
}

const runSuite = (clone: string, ...args: string[]): void =>
  execute(clone, process.execPath, 'dist/conformance/cli/main.js', 'run', '--seed', '01', ...args);

/** In the order of the README. The first one builds the clone for the others. */
const TASKS: readonly Task[] = [
  {
    name: 'from a clone to the first verdict', rounds: 1,
    run(clone) {
      execute(clone, 'npm', 'ci', '--include=dev', '--no-audit', '--no-fund');
      execute(clone, 'npm', 'start');
    },
  },
  { name: 'a run of one check', rounds: 9, run: (clone) => runSuite(clone, '--run', 'holes/h1/no-replica-halts') },
  { name: 'a default run of the reference', rounds: 1, run: (clone) => runSuite(clone) },
  {
    name: 'a default run of the Go store', rounds: 3,
    prepare: (clone) => buildGoStore(clone, `${clone}-go-store`),
    run: (clone) => runSuite(clone, '--', `${clone}-go-store`),
  },
  { name: 'npm test', rounds: 1, run: (clone) => execute(clone, 'npm', 'test') },
];

function cloneAt(commit: string, clone: string): string {
  execute(packageRoot(), 'git', 'clone', '--quiet', '--no-checkout', '.', clone);
  execute(clone, 'git', 'checkout', '--quiet', commit);
  return clone;
}

function costOf({ run }: Task, clone: string): number {
  const before = cpuSeconds();
  run(clone);
  return cpuSeconds() - before;
}

/** The two clones take turns, so that a change in the machine's speed affects both. */
export async function benchReleases(older: string): Promise<void> {
  if (process.platform !== 'linux') throw new Error('expected Linux, which tells the CPU time of child processes');
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    const clones = [cloneAt(older, join(home, 'older')), cloneAt('HEAD', join(home, 'newer'))];
    const rows = TASKS.map((task) => {
      for (const clone of clones) task.prepare?.(clone);
      const rounds = Array.from({ length: task.rounds }, () => clones.map((clone) => costOf(task, clone)));
      const row = costRow(task.name, clones.map((_, at) => median(rounds.map((costs) => costs[at] ?? NaN))), 2);
      // A later task may fail after many minutes.
      console.error(row.join('  '));
      return row;
    });
    console.log('\nCPU seconds, medians by turns');
    table(['', older, 'HEAD', 'ratio'], rows);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
