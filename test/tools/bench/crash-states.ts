/** The time and the memory that `--crash all` takes under the profile `safety`. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { safetyReport, type SafetyReport } from '../../../conformance/safety/report/report.js';
import { packageRoot } from '../../../spec/common/package-root.js';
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
  cpSync(join(packageRoot(), 'test/safety/crash-states/bbolt'), folder, { recursive: true });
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

const MEMORY_PROBE = fileURLToPath(new URL('crash-memory.js', import.meta.url));

/** The runner's peak memory, with a file of 64 MiB on each node. Needs Python and strace. */
export function benchCrashMemory(): Promise<void> {
  // Searching 192 MiB for plaintext takes seconds, so the full files get few states.
  const rows = [['sparse', '2', '100'], ['written in full', '2', '4', 'filled']].map(([name = '', ...args]) => {
    const output = execFileSync(process.execPath, [MEMORY_PROBE, ...args], { encoding: 'utf8' });
    const [scenarios = '', found = '', checked = '', megabytes = ''] = output.trim().split(' ');
    return [name, scenarios, found, checked, megabytes, aim(Number(megabytes), 1_000)];
  });
  console.log('\nCrash states with a file of 64 MiB on each node');
  table(['the file is', 'scenarios', 'states found', 'checked', 'peak memory, MB', ''], rows);
  return Promise.resolve();
}
