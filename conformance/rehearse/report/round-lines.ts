/** What the terminal shows of a finished rehearsal. */
import type { ClusterFile } from '../config/schema.js';
import type { Rehearsal } from './schema.js';
import { stepsText, type Step } from '../faults/steps.js';

type Round = Rehearsal['rounds'][number];

export function linesOf(round: Round, file: Pick<ClusterFile, 'restart' | 'downtime'> = {}): readonly string[] {
  const { fault, verdict, checks, longest_gap_ms: gap, refusals = [], quotes = [], finding, slowness } = round;
  return [
    `${fault}: ${verdict === 'nothing-ran' ? 'not tested' : verdict}${gap === null ? '' : `; longest time without a confirmed write around the cutover: ${(gap / 1000).toFixed(1)} s`}`,
    ...checks.filter((check) => verdict !== 'conformant' || check.verdict !== 'passed').map((check) => `  ${check.verdict.padEnd(11)}${check.check}: ${check.what}`),
    ...quotes.map((line) => `  ${'printed'.padEnd(11)}${line}`),
    ...verdict === 'conformant' ? [] : refusals.map(({ what, times }) => `  ${`${times} times`.padEnd(11)}the store answered: ${what}`),
    ...verdict === 'conformant' || slowness === undefined ? [] : [`  ${slownessText(slowness)}`],
    ...verdict === 'nonconformant' && finding !== undefined ? [`  This fault is made for a finding: ${finding}`] : [],
    ...verdict === 'nonconformant' ? lastLines(round, file) : [],
  ];
}

export const slownessText = ({ proxies_late_ms: late, nodes_waited_ms: waited }: NonNullable<Round['slowness']>): string =>
  `The machine: proxies were up to ${late} ms late, and all threads of the nodes together waited ${(waited / 1000).toFixed(1)} s for a processor.`;

/** Is it the cutover, and what does it take? */
const lastLines = ({ steps, fewest, repeats, without_cutover: without, again, advice }: Round, file: Pick<ClusterFile, 'restart' | 'downtime'>): readonly string[] => [
  ...without === undefined ? [] : [`  Without the cutover ${without.failed} of ${without.runs} runs failed${without.failed === 0 ? ': it takes the cutover.' : ': it does not take the cutover.'}`],
  ...advice !== undefined ? [`  ${advice}`] : [repeats === true ? '  It failed again. These steps reproduce it:' : repeats === false ? '  It did not fail again. What was done:' : '  What was done:', ...stepsText((fewest ?? steps) as readonly Step[], file)],
  `  again: ${again}`,
];
