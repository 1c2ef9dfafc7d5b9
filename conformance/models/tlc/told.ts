/** Formats a result of TLC: as lines for the console, as a Mermaid diagram, and as an annotation for GitHub. */
import { readFileSync } from 'node:fs';
import { changesOf } from './changes.js';
import { gaveResult, wordsOfResult } from './expected.js';
import type { TlcResult, Trace } from './result.js';

/** Lists each step of a trace with the variables that it changed. */
export const traceLines = ({ states, lasso }: Trace): string[] => [
  ...states.flatMap((state, at) => [
    `${String(at + 1).padStart(3)}. ${state.action ?? (at === 0 ? 'initial state' : 'a step')}`, ...changesOf(state, states[at - 1]).map((line) => `     ${line}`),
  ]),
  ...lasso === null ? [] : [lasso.kind === 'stuttering' ? '     Then nothing more happens.' : `     Then it repeats from state ${lasso.to} on.`],
];

/** The verdict in one line. */
export function verdictLine(name: string, result: TlcResult): string {
  const { distinct, generated, trace, milliseconds, verdict, violated, problem } = result;
  const states = distinct !== null ? [`${distinct} distinct states`] : generated !== null ? [`${generated} states`] : [];
  const steps = trace === null || verdict === 'broken' ? '' : ` after ${trace.states.length - 1} steps`;
  // For a failed assertion or assumption, add its message, since the verdict does not identify it.
  const why = violated?.kind === 'assertion' ? `: ${violated.name ?? ''}` : verdict === 'broken' && gaveResult(result) ? `: ${problem ?? ''}` : '';
  return [`${name}: ${wordsOfResult(result)}${steps}${why}`, ...states, `${(milliseconds / 1000).toFixed(1)} s`].join(' · ');
}

/** Lists the invariants and properties that were checked. TLC stops at a counterexample, and leaves the others open. */
export function checkedText({ checked = [], initialOnly = [], verdict, violated }: TlcResult): string {
  if (checked.length === 0) return 'no invariant or property';
  const names = checked.map((name) => initialOnly.includes(name) ? `${name} (in the initial states only)` : name);
  const hasStopped = verdict === 'deadlock' || verdict === 'violated';
  const isOpen = hasStopped && checked.some((name) => name !== violated?.name);
  return `${names.join(', ')}${isOpen ? ' (only until TLC stopped)' : ''}`;
}

/** TLC also reports the normal end of a terminating spec as a deadlock. */
const STOPPED_AT_DEADLOCK = 'the search is incomplete: TLC stops at a deadlock. '
  + 'If the spec may end, add CHECK_DEADLOCK FALSE to the configuration';

/** Says what restricted the search or stopped it early, if anything did. */
export const narrowingLines = ({ narrowedBy = [], verdict }: TlcResult): string[] => [
  ...narrowedBy.length === 0 ? [] : [`narrowed by: ${narrowedBy.join(', ')}`],
  ...verdict === 'deadlock' ? [STOPPED_AT_DEADLOCK] : [],
];

/** Names the builds of TLC that gave some results, since each has its own bugs (docs/tlc.md). */
export const checkerLines = (...results: readonly { readonly tlc?: string | undefined }[]): string[] =>
  [...new Set(results.flatMap(({ tlc }) => tlc === undefined ? [] : [`checker: ${tlc}`]))];

const escapeMermaid = (text: string): string => text.replace(/[&<>"#;`]/g, (character) => `#${character.charCodeAt(0)};`);

/** Draws the trace in Mermaid: a box for each state, with the variables that changed. */
export const traceDiagram = ({ states, lasso }: Trace): string => [
  'flowchart TD',
  ...states.map((state, at) => `  s${at + 1}["${[`${at + 1}`, ...changesOf(state, states[at - 1])].map(escapeMermaid).join('<br/>')}"]`),
  ...states.slice(1).map(({ action }, at) => `  s${at + 1} -->|"${escapeMermaid(action ?? 'step')}"| s${at + 2}`),
  ...lasso === null ? [] : [`  s${states.length} --> s${lasso.kind === 'stuttering' ? states.length : lasso.to}`],
].join('\n');

/** Percent-encodes `%` and line breaks for a GitHub workflow command. @param also further characters to encode */
const escapeCommand = (text: string, also = ''): string => text.replace(new RegExp(`[%\\r\\n${also}]`, 'g'), (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);

/**
 * Returns a GitHub error annotation, or null if the spec holds. It points at the definition of the violated property,
 * or else at the line in TLC's error.
 */
export function annotation(module: string, result: TlcResult): string | null {
  const { verdict, violated, problem } = result;
  if (verdict === 'holds' || verdict === 'nothing-found') return null;
  const defined = readFileSync(module, 'utf8').split('\n').findIndex((line) => violated?.name != null && line.trimStart().startsWith(violated.name) && line.includes('=='));
  const line = defined >= 0 ? defined + 1 : Number(/\bline (\d+)/.exec(problem ?? '')?.[1] ?? 1);
  return `::error file=${escapeCommand(module, ':,')},line=${line}::${escapeCommand(wordsOfResult(result))}`;
}
