/** A result of TLC for people and their tools: a trace in words, as a diagram, and as an annotation at the line of the property. */
import { readFileSync } from 'node:fs';
import { changesOf } from './changes.js';
import { gaveResult, wordsOfResult } from './expected.js';
import type { TlcResult, Trace } from './result.js';

/** Each step with what it changed. */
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
  // What the property alone does not say.
  const why = violated?.kind === 'assertion' ? `: ${violated.name ?? ''}` : verdict === 'broken' && gaveResult(result) ? `: ${problem ?? ''}` : '';
  return [`${name}: ${wordsOfResult(result)}${steps}${why}`, ...states, `${(milliseconds / 1000).toFixed(1)} s`].join(' · ');
}

/** The invariants and properties of a result, in words. TLC stops at a counterexample, and leaves the others open. */
export function checkedText({ checked = [], initialOnly = [], verdict, violated }: TlcResult): string {
  if (checked.length === 0) return 'no invariant or property';
  const names = checked.map((name) => initialOnly.includes(name) ? `${name} (in the initial states only)` : name);
  const hasStopped = verdict === 'deadlock' || verdict === 'violated';
  const isOpen = hasStopped && checked.some((name) => name !== violated?.name);
  return `${names.join(', ')}${isOpen ? ' (only until TLC stopped)' : ''}`;
}

/** TLC also takes the end of a spec that terminates for a deadlock. */
const STOPPED_AT_DEADLOCK = 'the search is incomplete: TLC stops at a deadlock. '
  + 'If the spec may end, add CHECK_DEADLOCK FALSE to the configuration';

/** What narrowed the search, or cut it short, if anything did. */
export const narrowingLines = ({ narrowedBy = [], verdict }: TlcResult): string[] => [
  ...narrowedBy.length === 0 ? [] : [`narrowed by: ${narrowedBy.join(', ')}`],
  ...verdict === 'deadlock' ? [STOPPED_AT_DEADLOCK] : [],
];

/** The build of TLC behind some results. Each build has its own bugs: docs/tlc.md. */
export const checkerLines = (...results: readonly { readonly tlc?: string | undefined }[]): string[] =>
  [...new Set(results.flatMap(({ tlc }) => tlc === undefined ? [] : [`checker: ${tlc}`]))];

const shown = (text: string): string => text.replace(/[&<>"#;`]/g, (sign) => `#${sign.charCodeAt(0)};`);

/** The trace as a diagram for Mermaid: a box for each state, with what changed in it. */
export const traceDiagram = ({ states, lasso }: Trace): string => [
  'flowchart TD',
  ...states.map((state, at) => `  s${at + 1}["${[`${at + 1}`, ...changesOf(state, states[at - 1])].map(shown).join('<br/>')}"]`),
  ...states.slice(1).map(({ action }, at) => `  s${at + 1} -->|"${shown(action ?? 'step')}"| s${at + 2}`),
  ...lasso === null ? [] : [`  s${states.length} --> s${lasso.kind === 'stuttering' ? states.length : lasso.to}`],
].join('\n');

/** Of a workflow command: what would end a property of it, or the line. */
const escaped = (text: string, also = ''): string => text.replace(new RegExp(`[%\\r\\n${also}]`, 'g'), (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);

/** An annotation as GitHub reads it from the output of a job: at the definition of the property, or where TLC names a line. Null: nothing is wrong. */
export function annotation(module: string, result: TlcResult): string | null {
  const { verdict, violated, problem } = result;
  if (verdict === 'holds' || verdict === 'nothing-found') return null;
  const defined = readFileSync(module, 'utf8').split('\n').findIndex((line) => violated?.name != null && line.trimStart().startsWith(violated.name) && line.includes('=='));
  const line = defined >= 0 ? defined + 1 : Number(/\bline (\d+)/.exec(problem ?? '')?.[1] ?? 1);
  return `::error file=${escaped(module, ':,')},line=${line}::${escaped(wordsOfResult(result))}`;
}
