/** Whole runs of the Go store, with the commands of its README. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_ENV, withGo } from './go-store.js';
import { blocksOf, isRun } from './page-blocks.js';
import { keepWholeRun } from '../tools/stores/stage-6e.js';

const root = packageRoot();
export const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-store-'));
// A hook of AVA would start the file's tests before an import with a top-level await has loaded.
process.on('exit', () => rmSync(home, { recursive: true, force: true }));

/** The commands run in a copy, so that they leave nothing in the repository. */
for (const part of ['go.mod', 'go-kit', 'go-store']) {
  cpSync(join(root, 'conformance/adapters', part), join(home, 'conformance/adapters', part), { recursive: true });
}
export const env = { ...GO_ENV, CLI: join(root, 'dist/conformance/cli/main.js') };
export const commands = blocksOf('conformance/adapters/go-store/README.md').filter(isRun).map(({ text }) => text);

export function testWholeRun(profile: Profile): void {
  withGo(`the Go store conforms under the profile ${profile}`, (t) => {
    const { status, stdout, stderr } = runUnder(profile);
    t.is(status, 0, stdout + stderr);
    const report = reportSchema.parse(JSON.parse(readFileSync(join(home, profile, 'report.json'), 'utf8')));
    t.like(report, { verdict: 'conformant', profile, implementation: { name: 'go-store' } });
    if (profile === 'repaired') t.deepEqual(keepWholeRun('Go store', report), []);
    t.is(report.partial, null);
    t.is(report.milestones?.length, 5);
    t.true(report.milestones?.slice(0, 4).every(({ passed, failed }) => passed > 20 && failed === 0));
    t.false(report.clauses.missing.includes('6E-1/capability-check'));
  });
}

const runs = new Map<string, SpawnSyncReturns<string>>();

/** Runs the README's command for a profile once. The report is in the folder of that name. */
export function runUnder(profile: Profile): SpawnSyncReturns<string> {
  // The README builds the store only in its first block.
  const [build] = commands[0]?.split('\n') ?? [];
  const command = (profile === 'repaired' ? `${commands[0]}` : `${build}\n${commands[1]}`)
    .replace(/(npx )?cutcheck run/, () => `node "$CLI" run --slow 10 --out ${profile}`);
  const run = runs.get(profile) ?? spawnSync('bash', ['-ec', command], { cwd: home, env, encoding: 'utf8' });
  runs.set(profile, run);
  return run;
}
