/** What the tests of Rust projects share. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { safetyReport, type SafetyReport } from '../../../conformance/safety/report/report.js';
import { home, root, run } from '../kits/tools.js';
import { testNeeding } from '../../support/with-program.js';

export const withCargo = testNeeding('cargo', run('cargo', ['--version']).status === 0);

// Compiling takes most of the time. So all projects share a target directory, and dependencies get no debug info.
const target = process.env['CUTCHECK_CARGO_TARGET'] ?? join(home, 'target');
process.env['CARGO_TARGET_DIR'] = target;
mkdirSync(join(home, '.cargo'));
writeFileSync(join(home, '.cargo/config.toml'), `
[profile.dev]
debug = "line-tables-only"
debug-assertions = false
overflow-checks = true
incremental = false
codegen-units = 1

[profile.dev.package."*"]
debug = false
`);

export const binary = (name: string): string => join(target, 'debug', name);

export class Project {
  readonly folder: string;

  constructor(name: string) {
    this.folder = join(home, name);
  }

  cargo(args: readonly string[], variables: Readonly<Record<string, string>> = {}): SpawnSyncReturns<string> {
    const env = { ...process.env, CUTCHECK: join(root, 'node_modules/.bin/cutcheck'), ...variables };
    return spawnSync('cargo', [...args, '--locked'], { cwd: this.folder, encoding: 'utf8', env });
  }

  /** `cutcheck run` on some cases, whose patterns are given without `safety/`. */
  suite(cases: readonly string[], command: readonly string[]): SpawnSyncReturns<string> {
    const filters = cases.flatMap((pattern) => ['--run', `safety/${pattern}`]);
    return run('cutcheck', ['run', ...filters, '--', ...command], this.folder);
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  edit(file: string, from: string, to: string): void {
    const parts = this.read(file).split(from);
    if (parts.length !== 2) throw new Error(`${file}: expected "${from}" once, got it ${parts.length - 1} times`);
    writeFileSync(join(this.folder, file), parts.join(to));
  }

  report(): SafetyReport {
    return safetyReport.parse(JSON.parse(this.read('cutcheck-report/report.json')));
  }

  /** The properties that have this verdict in the last report. */
  having(is: string): string[] {
    return this.report().properties.filter(({ verdict }) => verdict === is).map(({ property }) => property);
  }

  /** Where the dependencies come from. A lock file must name no mirror. */
  sources(): string[] {
    return [...new Set(this.read('Cargo.lock').match(/(?<=^source = ").*(?=")/gm))];
  }
}

export const CRATES_IO = 'registry+https://github.com/rust-lang/crates.io-index';
