/**
 * Sidecar file: the sidecar of a node at its path.
 *
 * Implements base/sidecar-file-state (spec/base/sidecar-file.md). The durable write is in sidecar-write.ts, the raising of
 * an epoch in sidecar-epochs.ts.
 */
import type { Files, ReadHandle } from '../ports/files.js';
import type { SidecarAtPath } from './applier.js';
import { equal, join } from './bytes.js';
import { Refusal, refuse, refusingSystem, systemCode } from './errors.js';
import { serialiseSidecar } from './sidecar-text.js';
import { writeSidecarFile } from './sidecar-write.js';
import { readSidecar, type SidecarState } from './sidecar.js';

/** Each read allocates this much, and most sidecars are smaller. */
const CHUNK = 4_096;

/**
 * The state that a sidecar file holds. Size, owner and permissions are not checked.
 *
 * @clause base/sidecar-file-state
 * @throws Refusal `not-found`, `unreadable`, or as the content is refused
 */
export function readSidecarFile(files: Pick<Files, 'openToRead'>, path: string): SidecarState {
  return readSidecar(contentAt(files, path));
}

function contentAt(files: Pick<Files, 'openToRead'>, path: string): Uint8Array {
  const file = orRefused(() => files.openToRead(path));
  try {
    return orRefused(() => contentOf(file));
  } finally {
    file.close();
  }
}

/** The whole content. Refuses a directory, and everything else that is not a regular file. */
function contentOf(file: ReadHandle): Uint8Array {
  const clause = 'base/sidecar-file-state';
  if (!file.facts().regular) refuse('unreadable', { clause, field: 'sidecar file', expected: 'a regular file', got: 'another kind' });
  const chunks: Uint8Array[] = [];
  do chunks.push(file.read(CHUNK)); while (chunks.at(-1)?.length === CHUNK);
  return join(chunks);
}

/** Nothing at the path, and a directory missing on the way to it, are one; any other failure of the system is something that cannot be read. */
const orRefused = <T>(step: () => T): T => refusingSystem(step, (code) => new Refusal(code === 'ENOENT' ? 'not-found' : 'unreadable', {
  clause: 'base/sidecar-file-state', field: 'sidecar file', expected: 'a readable file', got: code,
}));

/**
 * Is there anything at the path of the sidecar? It need not be a valid sidecar, or a file.
 *
 * @clause base/sidecar-file-state 6E-3/flag-and-sidecar
 */
export function sidecarThere(files: Pick<Files, 'openToRead'>, path: string): boolean {
  try {
    files.openToRead(path).close();
    return true;
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return false;
    if (systemCode(error) !== null) return true;
    throw error;
  }
}

/**
 * The sidecar at a path, read anew each time. One that is not there reads as null; to write it is to make it.
 *
 * @main base/sidecar-file-state
 * @clause base/sidecar-durable-write
 */
export function sidecarAtPath(files: Files, path: string): SidecarAtPath {
  /** Parsing costs more than reading, so unchanged bytes are not parsed again. */
  let last: { readonly content: Uint8Array; readonly state: SidecarState } | null = null;
  return {
    read() {
      try {
        const content = contentAt(files, path);
        if (last === null || !equal(last.content, content)) last = { content, state: readSidecar(content) };
        return last.state;
      } catch (error) {
        if (error instanceof Refusal && error.reason === 'not-found') return null;
        throw error;
      }
    },
    write: (state) => writeSidecarFile(files, path, state),
  };
}

/**
 * The sidecar for a node that alone writes it. It is read from the file only once, and again after every write. So the copy in memory
 * always comes from the file.
 *
 * @clause base/sidecar-file-state
 */
export function rememberedSidecar(file: SidecarAtPath): SidecarAtPath {
  let known: { readonly state: SidecarState | null } | null = null;
  return {
    read: () => (known ??= { state: file.read() }).state,
    write(state) {
      known = null;
      file.write(state);
    },
  };
}

/**
 * The sidecar of a running replica. The file is read once, here, so no read can fail while an entry is applied.
 *
 * A failed write leaves the state as it was. If only the fsync of the directory fails, the file shows a state that a
 * power loss can undo. A node that goes on must not rely on that state, and its retry must write again.
 *
 * @clause base/sidecar-durable-write
 * @throws Refusal of a sidecar that cannot be read
 */
export function durableSidecar(file: SidecarAtPath): SidecarAtPath {
  let state = file.read();
  return {
    read: () => state,
    write(next) {
      file.write(next);
      // Keep what the next start will read, with its version and its order of keys.
      state = readSidecar(new TextEncoder().encode(serialiseSidecar(next)));
    },
  };
}
