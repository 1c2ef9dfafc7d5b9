/** The expected result of each configuration of a user's specs: a file beside the specs, written by `cutcheck check --record`. */
import { z } from 'zod';
import type { TlcResult } from './result.js';

const row = z.strictObject({
  module: z.string().min(1).describe('Path of the .tla, from this file.'),
  config: z.string().min(1).optional().describe('Path of the .cfg; left out: beside the module, with its name.'),
  result: z.string().min(1).optional().describe('`holds`, `breaks NAME`, `breaks a temporal property`, `breaks an assertion`, `breaks an assumption`, `deadlock`. Left out: whatever comes is written by --record.'),
  states: z.int().min(0).optional().describe('Distinct states. Left out: any number.'),
  steps: z.int().min(0).optional().describe('Of the counterexample. Left out: any number.'),
});
export type ExpectedRow = z.infer<typeof row>;

export const expectedFile = z.strictObject({ $schema: z.string().optional(), configurations: z.array(row).min(1) });
export type ExpectedFile = z.infer<typeof expectedFile>;

/** At a false ASSUME, TLC looks at no state. One that cannot be evaluated has the same exit code, and says nothing about the spec. */
const falseAssume = ({ verdict, problem }: TlcResult): boolean => verdict === 'broken' && /^Assumption .* is false/.test(problem ?? '');

/** TLC has said something about the spec. */
export const gaveResult = (result: TlcResult): boolean => result.verdict !== 'broken' || falseAssume(result);

/** A temporal property without its name: in files of earlier versions it stands for each. */
const TEMPORAL = 'a temporal property';

/** A verdict in two or three words. */
export function wordsOfResult(result: TlcResult): string {
  const { verdict, violated, problem } = result;
  if (falseAssume(result)) return 'breaks an assumption';
  if (verdict === 'broken') return `no result: ${problem ?? 'TLC gave no reason'}`;
  if (verdict === 'nothing-found') return 'nothing found';
  if (verdict !== 'violated') return verdict;
  if (violated?.kind === 'assertion') return 'breaks an assertion';
  return `breaks ${violated?.name ?? TEMPORAL}`;
}

/** How a result differs from what was expected; null: it does not. */
export function differenceOf({ result, states, steps }: ExpectedRow, got: TlcResult): string | null {
  const words = wordsOfResult(got);
  if (!gaveResult(got)) return words;
  const taken = got.trace === null ? undefined : got.trace.states.length - 1;
  const wrong = [
    ...result !== undefined && result !== words && !(result === `breaks ${TEMPORAL}` && got.violated?.kind === 'temporal') ? [`expected "${result}", got "${words}"`] : [],
    ...states !== undefined && states !== got.distinct ? [`expected ${states} distinct states, got ${got.distinct ?? 'none'}`] : [],
    ...steps !== undefined && steps !== taken ? [`expected ${steps} steps, got ${taken ?? 'none'}`] : [],
  ];
  return wrong.length === 0 ? null : wrong.join('; ');
}

/** The same row with what came; without a result, the row as it was. The length of a counterexample to a temporal property depends on the run. */
export function recordedRow(row: ExpectedRow, got: TlcResult): ExpectedRow {
  if (!gaveResult(got)) return row;
  const { module, config } = row;
  const safety = got.verdict === 'deadlock' || (got.violated !== null && got.violated.kind !== 'temporal');
  return {
    module, ...config !== undefined && { config }, result: wordsOfResult(got),
    ...got.verdict === 'holds' && got.distinct !== null && { states: got.distinct }, ...safety && got.trace !== null && { steps: got.trace.states.length - 1 },
  };
}
