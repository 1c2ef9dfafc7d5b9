/** Loads the WebAssembly build of the Raft core that ships with the package. Its source is in `raft-core/`. */
import { readFileSync } from 'node:fs';
import type { StartCore } from './raft-core.js';
import { compiled, wasmCores } from './raft-core-wasm.js';

/** The compiler does not copy the file to `dist`, so this path leads from `dist/src/ports` back to `src`. */
const MODULE_FILE = new URL('../../../src/ports/raft-core/raft_core.wasm', import.meta.url);

let cores: StartCore | null = null;

/**
 * Starts a Raft core. The first call reads and compiles the module.
 *
 * @clause base/leader-role
 */
export const bundledCore: StartCore = (start, host) => (cores ??= wasmCores(compiled(readFileSync(MODULE_FILE))))(start, host);
