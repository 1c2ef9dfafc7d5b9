/** Draws a frame: strings of HTML, and nothing that is decided. */
import type { Column } from './columns.js';
import { BARRIER, type Barrier, type Cell, type Frame, type Lane, type Verdict } from './frames.js';
import { sentence, text } from '../../../conformance/shared/html.js';

const LOCK = '<svg viewBox="0 0 10 12" aria-hidden="true"><path d="M1 5h8v7H1zM3 5V3a2 2 0 0 1 4 0v2H6V3a1 1 0 0 0-2 0v2z"/></svg>';
export const FORMS: Readonly<Record<Cell['form'], readonly [word: string, long: string]>> = {
  plain: ['plaintext', 'plaintext'], sealed: ['wrapped', 'wrapped'], cutover: ['plaintext', 'the cutover entry, plaintext'], empty: ['empty', 'the no-op of a new leader'], other: ['other', 'in another form'],
};
const REACHED: Readonly<Record<Cell['reached'], string>> = {
  appended: 'appended, not committed', committed: 'committed, not applied', applied: 'applied', halts: 'the node halts here', lost: 'lost on this node',
};

/** The form that the index asks for, once the cutover entry is committed. */
const isWrong = ({ index, form }: Cell, cutover: Frame['cutover']): boolean =>
  cutover !== null && ((form === 'plain' && index > cutover.index) || (form === 'sealed' && index < cutover.index));

/** `column` counts from 1. */
function cell(node: string, one: Cell, column: number, cutover: Frame['cutover']): string {
  const { index, entry, form, reached, fresh } = one;
  const [word, long] = FORMS[form];
  const wrong = isWrong(one, cutover);
  const label = `${node}, index ${index}: ${entry}, ${long}${wrong ? ', which is the wrong form at this index' : ''}; ${REACHED[reached]}`;
  return `<li class="cell ${form} ${reached}${fresh ? ' fresh' : ''}${wrong ? ' wrong' : ''}" style="--i:${column}" title="${text(label)}"><span class="hidden">${text(label)}</span>`
    + `<b aria-hidden="true">${text(entry)}</b><i aria-hidden="true">${form === 'sealed' ? LOCK : ''}${reached === 'lost' ? 'lost' : word}</i></li>`;
}

/** Several entries as one cell. It is marked if any of them is lost or has the wrong form. */
function fold(node: string, cells: readonly Cell[], column: number, cutover: Frame['cutover']): string {
  const [forms, states] = [new Set(cells.map(({ form }) => form)), new Set(cells.map(({ reached }) => reached))];
  const is = [
    forms.size === 1 ? [...forms].join('') : 'other', states.has('lost') ? 'lost' : cells.at(-1)?.reached,
    ...cells.some((one) => isWrong(one, cutover)) ? ['wrong'] : [],
  ];
  const label = `${node}, indexes ${cells[0]?.index} to ${cells.at(-1)?.index}: `
    + `${[...forms].map((form) => FORMS[form][1]).join(' or ')}; ${[...states].map((one) => REACHED[one]).join(' or ')}`;
  return `<li class="cell folded ${is.join(' ')}" style="--i:${column}" title="${text(label)}">`
    + `<span class="hidden">${text(label)}</span><b aria-hidden="true">${cells.length}</b><i aria-hidden="true">entries</i></li>`;
}

const row = ({ node, log }: Lane, columns: readonly Column[], cutover: Frame['cutover']): string =>
  columns.map(({ from, to }, at) => {
    const cells = log.filter(({ index }) => from <= index && index <= to);
    if (cells[0] === undefined) return '';
    return cells.length === 1 ? cell(node, cells[0], at + 1, cutover) : fold(node, cells, at + 1, cutover);
  }).join('');

const lane = ({ node, is, says, more, acts }: Lane, at: number, cells: string): string =>
  `<div role="group" class="lane ${is}${acts ? ' acts' : ''}" style="--n:${at}" aria-label="${text(node)}"><div class="name"><b>${text(node)}</b> <span>${text(says)}</span>${more.map((fact) => ` <small>${text(fact)}</small>`).join('')}</div>`
  + `<ol>${cells}</ol></div>`;

/** The logs on their common index, which is as long in all frames of a run; `crosses`: a cutover entry stands in one of them. */
export function logs({ lanes, cutover }: Frame, columns: readonly Column[], crosses: boolean): string {
  const { length } = columns;
  const axis = columns.map(({ from, to }, at) => `<span class="index${cutover === null ? '' : from > cutover.index ? ' above' : ' below'}" style="--i:${at + 1}">${from === to ? from : '…'}</span>`).join('');
  const below = columns.filter(({ from }) => from <= (cutover?.index ?? 0)).length;
  const band = cutover === null ? crosses ? '<span class="band" style="--from:1;--to:1">&nbsp;</span>' : '' : `<span class="band below" style="--from:1;--to:${below}">plaintext</span>`
    + (below < length ? `<span class="band above${cutover.committed ? '' : ' expected'}" style="--from:${below + 1};--to:${length}">wrapped</span>` : '');
  return `<div class="logs" style="--length:${length};--nodes:${lanes.length}"><div class="axis" aria-hidden="true"><span class="corner">index</span>${axis}${band}</div>${lanes.map((one, at) => lane(one, at + 1, row(one, columns, cutover))).join('')}</div>`;
}

/** The six steps of the cutover, and how far it is. */
export const barrierSteps = (barrier: Barrier | null): string => {
  const { node = '', done = 0, waits = false } = barrier ?? {};
  const label = barrier === null ? 'No cutover runs.' : `Cutover on ${node}: ${done} of ${BARRIER.length} steps done.`;
  return `<span class="hidden">${text(label)}</span>${BARRIER.map((name, at) => `<i aria-hidden="true" class="${at < done ? 'done' : at === done && waits ? 'waits' : ''}${at === done - 1 ? ' here' : ''}"><b>${at + 1}</b><span> ${name}</span></i>`).join('')}`;
};

/** A step that could not be taken says nothing about the cluster. */
const ended = (got: string): string => `<li><b>The run ends here:</b> <span class="facts">${text(got)}.</span></li>`;

export const verdict = ({ id, clause, says, held, node, expected, got }: Verdict, link: (clause: string) => string): string => id === 'stopped' ? ended(got ?? '') :
  `<li class="${held ? 'held' : 'broken'}"><b>${held ? 'Holds' : 'Does not hold'}${node === null ? '' : ` on ${text(node)}`}:</b> ${text(says.charAt(0).toUpperCase() + says.slice(1))}${/[.!?]$/.test(says) ? '' : '.'}`
  + `${got === null ? '' : ` <span class="facts">${expected === null ? '' : `Expected ${text(expected)}, got `}${text(got)}.</span>`}${clause === null ? '' : ` <span class="id">${/^I\d+$/.test(id) ? `${text(id)} · ` : ''}${link(clause)}</span>`}</li>`;

export const legend = '<p class="legend" aria-hidden="true"><span class="appended">appended</span><span class="committed">committed</span><span class="applied">applied</span></p>';

/** The frame that a step of the scenario belongs to. */
export const frameAt = (frames: readonly Frame[], step: number): Frame | undefined => frames.find(({ from, to }) => from <= step && step <= to);

/** What the repaired reference does in a step, where that is something else. */
export function instead(frame: Frame, repaired: readonly Frame[], who: string): string {
  const there = frameAt(repaired, frame.from);
  if (there === undefined || there.says === frame.says) return '';
  return `<b>${who}</b> ${there.from === frame.from ? sentence(there.says) : 'nothing happens in this step.'}`;
}
