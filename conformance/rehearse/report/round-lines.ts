/** The console output for a finished rehearsal. */
import type { Rehearsal } from './schema.js';
import { stepsText, type Restarted, type Step } from '../faults/steps.js';

type Round = Rehearsal['rounds'][number];

export function linesOf(round: Round, file: Restarted = {}): readonly string[] {
  const { fault, verdict, checks, longest_gap_ms: gap, refusals = [], quotes = [], finding, slowness, configurations } = round;
  return [
    `${fault}: ${verdict === 'nothing-ran' ? 'not tested' : verdict}${gap === null ? '' : `; longest time without an acknowledged write around the cutover: ${(gap / 1000).toFixed(1)} s`}`,
    ...checks.filter((check) => verdict !== 'conformant' || check.verdict !== 'passed').map((check) => `  ${check.verdict.padEnd(11)}${check.check}: ${check.what}`),
    ...lastLinesText(round.last_lines).map((line) => `  ${line}`),
    ...quotes.map((line) => `  ${'printed'.padEnd(11)}${line}`),
    ...verdict === 'conformant' ? [] : refusals.map(({ what, times }) => `  ${`${times} times`.padEnd(11)}a call failed: ${what}`),
    ...verdict === 'conformant' || configurations === undefined ? [] : [`  In the end, ${configurations}.`],
    ...verdict === 'conformant' || slowness === undefined ? [] : [`  ${slownessText(slowness)}`],
    ...verdict === 'nonconformant' && finding !== undefined ? [`  This fault tests for a known flaw: ${finding}`] : [],
    ...verdict === 'nonconformant' ? lastLines(round, file) : [],
  ];
}

/** "none failed" would read as "nothing failed". */
export const titleOf = (fault: string): string => fault === 'none' ? 'without a fault' : fault;

export const lastLinesText = (all: Round['last_lines'] = []): readonly string[] =>
  all.flatMap(({ of, lines }) => lines.length === 0 ? [] : [`The last lines of ${of}:`, ...lines.map((line) => `  | ${line}`)]);

export const slownessText = ({ proxies_late_ms: late, nodes_waited_ms: waited }: NonNullable<Round['slowness']>): string =>
  `Load on this machine: proxies were up to ${late} ms late, and all threads of the nodes together waited ${(waited / 1000).toFixed(1)} s for a processor.`;

/** The closing lines of a failure: whether it needs the cutover, and how to reproduce it. */
const lastLines = ({ steps, fewest, repeats, without_cutover: without, again, advice, seed }: Round, file: Restarted): readonly string[] => [
  ...without === undefined ? [] : [`  Without the cutover ${without.failed} of ${without.runs} runs failed${without.failed === 0 ? ', so the cutover is probably the cause.' : ', so the failure also occurs without it.'}`],
  ...advice !== undefined ? [`  ${advice}`] : [repeats === true ? '  It failed again. These steps reproduce it:' : repeats === false ? '  It did not fail again, so the cause is unknown. The steps were:' : '  The steps were:', ...stepsText((fewest ?? steps) as readonly Step[], file, seed)],
  `  again: ${again}`,
];
