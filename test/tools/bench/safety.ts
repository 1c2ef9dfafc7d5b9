/** The wall time of a default run of each suite. They test different stores, so the times do not compare. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { median, table } from './figures.js';
import { buildGoStore } from './go-store.js';

const ROUNDS = 3;

export async function benchSafety(): Promise<void> {
  const built = (file: string): string => join(packageRoot(), 'dist/conformance', file);
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  const [out, goStore] = [join(home, 'report'), join(home, 'go-store')];
  buildGoStore(packageRoot(), goStore);
  const seconds = (...adapter: readonly string[]): number => {
    const began = performance.now();
    execFileSync(process.execPath, [built('cli/main.js'), 'run', '--out', out, ...adapter], { stdio: 'ignore' });
    return (performance.now() - began) / 1_000;
  };
  const rounds = Array.from({ length: ROUNDS }, () => ({
    reference: seconds(),
    go: seconds('--', goStore),
    example: seconds('--', process.execPath, built('adapters/safety/templates/typescript/adapter.js')),
  }));
  rmSync(home, { recursive: true });
  const [reference, example] = [median(rounds.map((one) => one.reference)), median(rounds.map((one) => one.example))];
  console.log(`\nA default run, median of ${ROUNDS} by turns`);
  table(['', 's'], [
    ['the Stage 6E suite on the reference', reference.toFixed(1)],
    ['the Stage 6E suite on the Go store', median(rounds.map((one) => one.go)).toFixed(1)],
    ['the profile safety on the example', example.toFixed(1)],
  ]);
}
