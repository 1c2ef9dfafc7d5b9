/** A default run of the profile `safety` on a store on bbolt, without and with `--crash all`. Needs Go and strace. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { safetyReport, type SafetyReport } from '../../../conformance/runner/safety/report/report.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { costRow, table } from './figures.js';

const cutcheck = (cwd: string, ...args: readonly string[]): string =>
  execFileSync(process.execPath, [join(packageRoot(), 'dist/conformance/cli/main.js'), ...args], {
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
