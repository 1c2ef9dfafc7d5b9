/** Builds the adapters of the stores, and runs their Go tests. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { GO_SETTINGS } from '../../support/go.js';
import type { Run, Store } from './manifest.js';

export const CUTCHECK = join(packageRoot(), 'dist/conformance/cli/main.js');
const SAFETY = join(packageRoot(), 'conformance/adapters/safety');

export interface Ended {
  /** Null: it did not start, or a signal has ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export const execute = (cwd: string, command: string, args: readonly string[]): Promise<Ended> =>
  new Promise((end) => {
    const env = { ...process.env, ...GO_SETTINGS };
    execFile(command, args, { cwd, env, maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
      if (error === null) end({ code: 0, stdout, stderr });
      else if (typeof error.code === 'number') end({ code: error.code, stdout, stderr });
      else end({ code: null, stdout, stderr: `${stderr}${error.message}` });
    });
  });

/** Such as `go1.26.1`. Null: there is no Go. */
export async function goVersion(): Promise<string | null> {
  const { code, stdout } = await execute(packageRoot(), 'go', ['env', 'GOVERSION']);
  return code === 0 ? stdout.trim() : null;
}

export const isRecentGo = (version: string | null): boolean => Number(/^go1\.(\d+)/.exec(version ?? '')?.[1]) >= 26;

export class BuildError extends Error {
  override readonly name = 'BuildError';
}

const goFilesIn = (folder: string): string[] => !existsSync(folder) ? []
  : readdirSync(folder).filter((name) => name.endsWith('.go')).map((name) => join(folder, name));

const linesIn = (folder: string): number => goFilesIn(folder).filter((file) => !file.endsWith('_test.go'))
  .reduce((sum, file) => sum + readFileSync(file, 'utf8').split('\n').length - 1, 0);

const isSameBuild = (one: Run, other: Run): boolean => one.goFlags.join(' ') === other.goFlags.join(' ');

/** A copy of a store's folder with the kit and the glue, as a user makes it. */
export class Workspace {
  readonly #folder: string;
  readonly #built: { readonly run: Run; readonly program: string }[] = [];

  /** @param parent gets a folder with the name of the store, which replaces an earlier one */
  constructor(store: Store, parent: string) {
    this.#folder = resolve(parent, store.name);
    rmSync(this.#folder, { recursive: true, force: true });
    cpSync(store.folder, this.#folder, { recursive: true });
    const kit = join(this.#folder, 'kit');
    execFileSync(process.execPath, [CUTCHECK, 'init', 'go', kit, '--profile', 'safety'], { stdio: 'pipe' });
    cpSync(join(kit, 'cutcheck'), join(this.#folder, 'cutcheck'), { recursive: true });
    rmSync(kit, { recursive: true });
    if (store.glue === undefined) return;
    cpSync(join(SAFETY, store.glue, 'glue'), join(this.#folder, 'glue'), { recursive: true });
    for (const file of goFilesIn(join(this.#folder, 'glue'))) {
      const source = readFileSync(file, 'utf8');
      writeFileSync(file, source.replaceAll('"example.com/store/cutcheck"', `"example.com/${store.name}/cutcheck"`));
    }
  }

  /** Lines of Go, without tests. */
  get lines(): { adapter: number; glue: number } {
    return { adapter: linesIn(this.#folder), glue: linesIn(join(this.#folder, 'glue')) };
  }

  #go(command: 'build' | 'test', { goFlags }: Run, ...args: string[]): Promise<Ended> {
    return execute(this.#folder, 'go', [command, ...goFlags, ...args]);
  }

  /** @returns the command of the run's adapter @throws BuildError */
  async adapter(run: Run): Promise<string[]> {
    const built = this.#built.find((one) => isSameBuild(one.run, run));
    if (built !== undefined) return [built.program, ...run.args];
    const program = join(this.#folder, 'bin', run.id);
    const { code, stderr } = await this.#go('build', run, '-o', program, '.');
    if (code !== 0) throw new BuildError(`go build has failed in ${this.#folder}:\n${stderr.trimEnd()}`);
    this.#built.push({ run, program });
    return [program, ...run.args];
  }

  /** Runs the tests of a Go package whose names match. */
  test(run: Run, goPackage: string, pattern: string): Promise<Ended> {
    return this.#go('test', run, '-count=1', '-v', '-run', pattern, goPackage);
  }
}
