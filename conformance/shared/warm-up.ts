/** Tunes V8 for a process that lives for seconds. Only programs call it: a library leaves its host's flags alone. */
import { setFlagsFromString } from 'node:v8';

/**
 * Node 20 optimizes a function after little use, and a short process spends a sixth of its CPU time on that. With a
 * larger budget it optimizes only hot functions; a much larger one slows long runs. Other versions of V8 may not know
 * the flag, and would print an error.
 */
export function optimizeOnlyHotCode(): void {
  if (process.versions.node.startsWith('20.')) setFlagsFromString('--interrupt-budget=300000');
}
