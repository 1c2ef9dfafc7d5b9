/**
 * The JSON file with the expected result of each configuration of a user's specs. `cutcheck check --record` writes it.
 */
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

/**
 * A false ASSUME is a result about the spec. TLC exits with the same code for one that it cannot evaluate, which is
 * not.
 */
const falseAssume = ({ verdict, problem }: TlcResult): boolean => verdict === 'broken' && /^Assumption .* is false/.test(problem ?? '');

/** Did TLC reach a result about the spec, rather than fail as a tool? */
export const gaveResult = (result: TlcResult): boolean => result.verdict !== 'broken' || falseAssume(result);

/**
 * The name of an unidentified temporal property. Files of earlier versions use it for all, so it matches any of them.
 */
const TEMPORAL = 'a temporal property';

/** Formats a result as the field `result` has it, such as `holds` or `breaks NAME`. */
export function wordsOfResult(result: TlcResult): string {
  const { verdict, violated, problem } = result;
  if (falseAssume(result)) return 'breaks an assumption';
  if (verdict === 'broken') return `no result: ${problem ?? 'TLC gave no reason'}`;
  if (verdict === 'nothing-found') return 'nothing found';
  if (verdict !== 'violated') return verdict;
  if (violated?.kind === 'assertion') return 'breaks an assertion';
  return `breaks ${violated?.name ?? TEMPORAL}`;
}

/** Describes how a result differs from the expected one. Returns null if they match. */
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

/**
 * Returns the row updated with a result, or unchanged if TLC gave none. A liveness counterexample gets no `steps`,
 * since its length varies from run to run.
 */
export function recordedRow(row: ExpectedRow, got: TlcResult): ExpectedRow {
  if (!gaveResult(got)) return row;
  const { module, config } = row;
  const safety = got.verdict === 'deadlock' || (got.violated !== null && got.violated.kind !== 'temporal');
  return {
    module, ...config !== undefined && { config }, result: wordsOfResult(got),
    ...got.verdict === 'holds' && got.distinct !== null && { states: got.distinct }, ...safety && got.trace !== null && { steps: got.trace.states.length - 1 },
  };
}
