/**
 * A second opinion without Java: the npm package `tla-checker`, for invariants and deadlocks of small models.
 *
 * It is an independent program, and a young one. What it would get wrong without a word is refused (`subset.ts`) or written so that it cannot
 * (`explicit.ts`). If it gives any warning, the run counts as broken.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { z } from 'zod';
import { looksForDeadlocks, readConfig } from './config.js';
import { explicit } from './explicit.js';
import type { TlcResult } from './result.js';
import { outsideSubset } from './subset.js';

export interface SecondRun {
  /** Text of a module that extends standard modules alone: `flatten` makes it. */
  readonly module: string;
  /** Text of the configuration. */
  readonly config: string;
  /** More are an error, and no verdict. */
  readonly maxStates?: number;
  readonly deadlineMs?: number;
}

export interface SecondResult extends Pick<TlcResult, 'verdict' | 'problem' | 'violated' | 'distinct' | 'milliseconds'> {
  /** States of the shortest way to what was found. */
  readonly length: number | null;
}

/** What the package answers. */
const answer = z.object({
  success: z.boolean(), error_type: z.string().nullable(), error_message: z.string().nullable(), states_explored: z.int(),
  trace: z.array(z.string()).nullable(), warnings: z.array(z.string()),
});

/**
 * Checks invariants and deadlocks without Java.
 *
 * The checker handles some of TLA+ incorrectly, including `PROPERTY`, `SYMMETRY`, constraints, overrides, fairness and
 * `Nat`. For those the result is `broken`, and names the construct. It also mishandles a `LET` operator with parameters
 * inside a function. That is not detected, so avoid it.
 */
export async function runSecond({ module, config, maxStates = 1_000_000, deadlineMs }: SecondRun): Promise<SecondResult> {
  const started = performance.now();
  const result = (verdict: SecondResult['verdict'], rest: Partial<SecondResult> = {}): SecondResult =>
    ({ verdict, problem: null, violated: null, distinct: null, length: null, milliseconds: Math.round(performance.now() - started), ...rest });
  const outside = outsideSubset(module, config);
  if (outside.length > 0) return result('broken', { problem: `the second checker does not support this: ${outside.join('; ')}` });

  const directives = readConfig(config);
  let told: z.infer<typeof answer>;
  try {
    told = answer.parse(JSON.parse(await ask(explicit(module), {
      cfg_source: config, constants: {}, max_states: maxStates, max_depth: maxStates, allow_deadlock: !looksForDeadlocks(directives), export_dot: false,
    }, deadlineMs)));
  } catch (error) {
    return result('broken', { problem: `the second checker gave no answer: ${error instanceof Error ? error.message : String(error)}` });
  }
  const found = { distinct: told.states_explored, length: told.trace?.[0]?.match(/^State \d+$/gm)?.length ?? null };
  if (told.warnings.length > 0) return result('broken', { problem: told.warnings.join('; ') });
  if (told.success) return result('holds', found);
  // It names an invariant by its place in the configuration.
  const place = /^Invariant (\d+) violated$/.exec(told.error_message ?? '')?.[1];
  const name = place === undefined ? undefined : directives.get('INVARIANT')?.[Number(place)];
  if (told.error_type === 'InvariantViolation' && name !== undefined) return result('violated', { ...found, violated: { kind: 'invariant', name } });
  if (told.error_type === 'Deadlock') return result('deadlock', found);
  return result('broken', { problem: `${told.error_type ?? 'an error'}: ${told.error_message ?? 'without a reason'}`.replace(/\s+/g, ' ') });
}

/** Compiled once, so that each run gets the code that earlier runs have optimized. */
let checker: WebAssembly.Module | undefined;

/** In a thread of its own: it does not give way, and can only be ended from outside. */
async function ask(module: string, options: object, deadlineMs: number | undefined): Promise<string> {
  const path = createRequire(import.meta.url).resolve('tla-checker/tla_checker_bg.wasm');
  checker ??= new WebAssembly.Module(readFileSync(path));
  const workerData = { checker, module, options: JSON.stringify(options) };
  const worker = new Worker(new URL('./second-worker.js', import.meta.url), { workerData });
  let deadline: NodeJS.Timeout | undefined;
  try {
    return await new Promise<string>((resolve, reject) => {
      worker.once('message', resolve).once('error', reject).once('exit', () => reject(new Error('its thread ended')));
      if (deadlineMs !== undefined) deadline = setTimeout(() => reject(new Error(`it did not finish within ${deadlineMs} ms`)), deadlineMs);
    });
  } finally {
    clearTimeout(deadline);
    await worker.terminate();
  }
}
