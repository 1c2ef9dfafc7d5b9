/**
 * Durable write: after a crash, the disk has either the old sidecar or the new one, and nothing in between.
 *
 * Implements base/sidecar-durable-write (spec/base/sidecar-file.md). Each step is an operation of its own, since each can
 * be got wrong by itself, and a sidecar that only seems to be durable looks like one that is.
 */
import { dirname } from 'node:path';
import type { Reason } from '../../spec/reasons.js';
import type { Files, WriteHandle } from '../ports/files.js';
import { quietly, Refusal, refusingSystem, systemCode } from './errors.js';
import { serialiseSidecar } from './sidecar-text.js';
import type { SidecarState } from './sidecar.js';

const CLAUSE = 'base/sidecar-durable-write';
const PERMISSIONS = 0o600;

/**
 * Where the new text is written before it takes the place of the old one: in the same directory, so that it can be renamed.
 *
 * @clause base/sidecar-durable-write
 */
export const sidecarTemporary = (path: string): string => `${path}.tmp`;

/**
 * Step 2: removes the file at the temporary path. An interrupted write may have left it there. It is never used.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal `write-failed`
 */
export function clearTemporary(files: Files, temporary: string): void {
  orFailed('temporary file', 'a path that can be freed', () => {
    try {
      files.remove(temporary);
    } catch (error) {
      if (systemCode(error) !== 'ENOENT') throw error;
    }
  });
}

/**
 * Step 3: creates the temporary file. Fails if it exists.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal `write-failed`
 */
export const createTemporary = (files: Files, temporary: string, permissions = PERMISSIONS): WriteHandle =>
  orFailed('temporary file', 'a new file', () => files.create(temporary, permissions));

/**
 * Step 4, second part: syncs the bytes.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal `write-failed`
 */
export const syncTemporary = (file: WriteHandle): void => orFailed('temporary file', 'bytes that can be synced', () => file.sync());

/**
 * Step 5: renames the new file, which replaces the old one in one step.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal `write-failed`
 */
export const replaceSidecar = (files: Files, temporary: string, path: string): void =>
  orFailed('sidecar file', 'a path that can be replaced', () => files.rename(temporary, path));

/**
 * Step 6: syncs the directory. If this fails, it is unknown whether the new name is durable. The rename is not undone.
 *
 * @clause base/sidecar-durable-write base/filesystem-probe
 * @throws Refusal `write-failed`, `unsupported-filesystem`
 */
export function syncSidecarDirectory(files: Files, directory: string): void {
  const opened = orFailed('directory', 'one that can be opened', () => files.openDirectory(directory));
  try {
    orFailed('directory', 'names that can be synced', () => opened.sync(), 'unsupported-filesystem');
  } finally {
    quietly(() => opened.close());
  }
}

/**
 * Steps 2 to 4: writes the bytes into a file with the temporary name, and syncs the file, but not its directory. After a failure there is
 * no such file.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal `write-failed`
 */
export function writeTemporary(files: Files, temporary: string, bytes: Uint8Array): void {
  removingOnFailure(files, temporary, () => {
    // 2. Nothing at the temporary path.
    clearTemporary(files, temporary);
    // 3. A new file there.
    const file = createTemporary(files, temporary);
    // 4. All bytes, durable, and the file closed.
    try {
      orFailed('temporary file', 'room for the text', () => file.write(bytes));
      syncTemporary(file);
    } catch (error) {
      quietly(() => file.close());
      throw error;
    }
    orFailed('temporary file', 'a file that closes', () => file.close());
  });
}

function removingOnFailure(files: Files, temporary: string, step: () => void): void {
  try {
    step();
  } catch (error) {
    quietly(() => files.remove(temporary));
    throw error;
  }
}

/**
 * Writes a sidecar; it is durable on return. The directory has to be there.
 *
 * @main base/sidecar-durable-write
 * @clause base/sidecar-write-checks
 * @throws Refusal of the state, before anything is touched; `write-failed`, `unsupported-filesystem`
 */
export function writeSidecarFile(files: Files, path: string, state: SidecarState): void {
  // 1. The state is checked, and its text formed, before anything is touched.
  const text = new TextEncoder().encode(serialiseSidecar(state));
  const temporary = sidecarTemporary(path);
  // 2. to 4.
  writeTemporary(files, temporary, text);
  // 5. In the place of the old one.
  removingOnFailure(files, temporary, () => replaceSidecar(files, temporary, path));
  // 6. The name is durable.
  syncSidecarDirectory(files, dirname(path));
}

const orFailed = <T>(field: string, expected: string, step: () => T, reason: Reason = 'write-failed'): T =>
  refusingSystem(step, (got) => new Refusal(reason, { clause: CLAUSE, field, expected, got }));
