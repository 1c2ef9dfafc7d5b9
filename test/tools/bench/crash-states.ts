/** The time and the memory that `--crash all` takes under the profile `safety`. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { safetyReport, type SafetyReport } from '../../../conformance/runner/safety/report/report.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { pythonStore } from '../../runner/crash-states/check.js';
import { aim, costRow, table } from './figures.js';

const CUTCHECK = join(packageRoot(), 'dist/conformance/cli/main.js');

const cutcheck = (cwd: string, ...args: readonly string[]): string =>
  execFileSync(process.execPath, [CUTCHECK, ...args], {
    cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'],
  });

/** Builds the store of the tests with the Go kit, and returns its path. */
function buildStore(home: string): string {
  const folder = join(home, 'bbolt');
  cutcheck(home, 'init', 'go', 'template', '--profile', 'safety');
  cpSync(join(packageRoot(), 'test/runner/crash-states/bbolt'), folder, { recursive: true });
  cpSync(join(home, 'template/cutcheck'), join(folder, 'cutcheck'), { recursive: true });
  execFileSync('go', ['build', '-buildvcs=false', '-o', 'store', '.'], { cwd: folder, stdio: 'inherit' });
  return join(folder, 'store');
}

/** A default run on a store on bbolt, without and with `--crash all`. Needs Go and strace. */
export async function benchCrashStates(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    const store = buildStore(home);
    const run = (crash: 'none' | 'all'): SafetyReport =>
      safetyReport.parse(JSON.parse(cutcheck(home, 'run', '--json', '--crash', crash, '--', store)));
    const reports = [run('none'), run('all')];
    const counts = reports[1]?.crash_states;
    if (counts === undefined) throw new Error('crash_states: expected counts, got none; install strace');
    console.log('\nA default run on bbolt, once');
    table(['', 'no crashes', '--crash all', 'cost ratio'],
      [costRow('wall time, s', reports.map((report) => report.duration_ms / 1_000), 0)]);
    console.log(`states checked: ${counts.checked} of ${counts.found}`);
    console.log(`shapes checked: ${counts.shapes_checked} of ${counts.shapes}`);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

/** Makes a Node process write its peak resident memory, in KiB, into a file. Its child processes do not count. */
const memoryProbe = (file: string): string => `data:text/javascript,${encodeURIComponent(`
  import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync(${JSON.stringify(file)}, String(process.resourceUsage().maxRSS)));`)}`;

/** The runner's peak memory in one scenario, with a file of 64 MiB on each node. Needs Python and strace. */
export function benchCrashMemory(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    const file = join(home, 'peak');
    const rows = [['sparse'], ['written in full', 'filled']].map(([name = '', ...variants]) => {
      const args = [
        '--import', memoryProbe(file), CUTCHECK, 'run', '--json', '--jobs', '1', '--slow', '10', '--crash', 'all',
        '--run', 'safety/rotation/no-faults', '--', ...pythonStore('preallocated', '64-mib', ...variants),
      ];
      const report = safetyReport.parse(JSON.parse(execFileSync(process.execPath, args, { cwd: home }).toString()));
      const megabytes = Math.round(Number(readFileSync(file, 'utf8')) * 1_024 / 1e6);
      return [name, `${report.crash_states?.checked}`, `${megabytes}`, aim(megabytes, 1_000)];
    });
    console.log('\nOne scenario with --crash all, and a file of 64 MiB on each node');
    table(['the file is', 'states checked', "the runner's peak memory, MB", ''], rows);
    return Promise.resolve();
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
