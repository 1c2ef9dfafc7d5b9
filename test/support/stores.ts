/** The stores that tests judge, and their builds. `judge.ts` runs the suite on them. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Profile } from '../../conformance/protocol/messages.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { editFile, linkPackages } from './example-project.js';
import { buildGoStore, buildLeader, buildPreemptible, type Edit } from './go-store-build.js';

export type { Edit };

export interface Store {
  /** The profile under which it is judged, unless a test names another. */
  readonly profile: Profile;
  /** Builds it in an empty folder. @returns the adapter's command, which runs in that folder */
  readonly build: (folder: string, edits: readonly Edit[]) => readonly string[];
}

export interface Build {
  readonly folder: string;
  readonly command: readonly string[];
}

/** A folder for the files of this process, which is removed at its exit. */
export const home = realpathSync(mkdtempSync(join(tmpdir(), 'cutcheck-stores-')));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));

const builds = new Map<Store, Map<string, Build>>();

/** Builds a store once for each list of edits. */
export function built(store: Store, edits: readonly Edit[] = []): Build {
  const ofStore = builds.get(store) ?? new Map<string, Build>();
  builds.set(store, ofStore);
  const key = JSON.stringify(edits);
  const known = ofStore.get(key);
  if (known !== undefined) return known;
  const folder = mkdtempSync(join(home, 'store-'));
  const build = { folder, command: store.build(folder, edits) };
  ofStore.set(key, build);
  return build;
}

/**
 * Builds something once for all files of a test run. Nobody may change the result.
 *
 * @param make gets an empty folder, and returns a path in it
 */
export function sharedBuild(name: string, make: (folder: string) => string): string {
  const shared = process.env['CUTCHECK_TEST_BUILDS'] ?? home;
  const link = join(shared, name);
  if (!existsSync(link)) {
    const path = make(mkdtempSync(join(shared, 'build-')));
    try {
      symlinkSync(path, link);
    } catch (error) {
      // Another worker was faster.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
  return realpathSync(link);
}

/** An adapter that needs no build. */
export const program = (...command: readonly string[]): Store => ({ profile: 'repaired', build: () => command });

/** Builds with edits are not shared, since together they would fill the memory. */
const inGo = (name: string, build: (folder: string, edits: readonly Edit[]) => string): Store => ({
  profile: 'repaired',
  build: (folder, edits) => [edits.length > 0 ? build(folder, edits) : sharedBuild(name, (empty) => build(empty, []))],
});

/** conformance/adapters/go-store, without yield points. */
export const goStore = inGo('go-store', buildGoStore);
/** The same with yield points, as its README builds it. */
export const preemptibleGoStore = inGo('preemptible-go-store', buildPreemptible);
/** Both again, with the race detector. */
export const raceGoStore = inGo('race-go-store', (folder, edits) => buildGoStore(folder, edits, ['-race']));
export const preemptibleRaceGoStore =
  inGo('preemptible-race-go-store', (folder, edits) => buildPreemptible(folder, edits, ['-race']));
/** The small leader in test/adapters/go-kit/leader, with yield points. */
export const goLeader = inGo('go-leader', buildLeader);

/** The command of the TypeScript example, in the folder of any of its builds. */
export const EXAMPLE_ADAPTER = [process.execPath, 'dist/adapter.js'];

/** The project of `cutcheck init typescript --example`. Edits apply to its compiled files, such as `adapter.js`. */
export const example: Store = {
  profile: 'proposal',
  build(folder, edits) {
    const project = sharedBuild('example', compileExample);
    for (const part of ['dist', 'package.json']) cpSync(join(project, part), join(folder, part), { recursive: true });
    linkPackages(folder);
    symlinkSync(join(packageRoot(), 'node_modules/level'), join(folder, 'node_modules/level'));
    for (const [file, before, after] of edits) editFile(join(folder, 'dist', file), before, after);
    return EXAMPLE_ADAPTER;
  },
};

/** An edit of the example that runs some code before it serves. */
export const atStart = (code: string): Edit => ['adapter.js', 'await serve(', `${code}\nawait serve(`];

function compileExample(folder: string): string {
  const project = join(folder, 'example');
  const cutcheck = join(packageRoot(), 'dist/conformance/cli/main.js');
  execFileSync(process.execPath, [cutcheck, 'init', 'typescript', project, '--example']);
  linkPackages(project);
  execFileSync(join(project, 'node_modules/.bin/tsc'), ['--noCheck'], { cwd: project });
  return project;
}
