/**
 * A copy of a node's log, for reading. Opening a LevelDB store changes it, and the node may be running. So a program reads a copy.
 */
import { copyFileSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { systemCode } from '../base/errors.js';
import { replicaPaths } from '../node/replica-paths.js';
import { exists } from './data-directory.js';

const TRIES = 50;

/** Makes a copy of the log in a node's directory, calls the function with it, and deletes the copy. @throws InputError if there is no log */
export async function withLogCopy<T>(directory: string, use: (store: string) => Promise<T>): Promise<T> {
  const { log } = replicaPaths(directory);
  if (!exists(join(log, 'CURRENT'))) throw new InputError(`${directory}: expected the directory of a node, got one without a log`);
  const copy = temporaryDirectory();
  try {
    for (let tries = 1; !copied(log, copy); tries += 1) {
      if (tries === TRIES) throw new InputError(`${directory}: the log could not be copied, because it changes too fast. Try again`);
    }
    return await use(copy);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** @throws InputError */
function temporaryDirectory(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'cutcheck-log-'));
  } catch (error) {
    throw new InputError(`${tmpdir()}: a copy of the log could not be written there (${systemCode(error) ?? 'a failure'}). Name another directory in TMPDIR`);
  }
}

/** The copy is consistent if no file was added or removed in the meantime, and the list of files has the same length. All other files only grow. */
function copied(from: string, to: string): boolean {
  for (const name of readdirSync(to)) rmSync(join(to, name));
  const before = stateOf(from);
  try {
    for (const name of before.names) copyFileSync(join(from, name), join(to, name));
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return false;
    throw error;
  }
  const after = stateOf(from);
  return after.manifest === before.manifest && after.names.join() === before.names.join();
}

function stateOf(store: string): { readonly names: readonly string[]; readonly manifest: string } {
  const names = readdirSync(store).filter((name) => !/^LO(CK|G)/.test(name)).sort();
  const size = (name: string): number => statSync(join(store, name), { throwIfNoEntry: false })?.size ?? -1;
  return { names, manifest: names.filter((name) => name.startsWith('MANIFEST')).map((name) => `${name} ${size(name)}`).join() };
}
