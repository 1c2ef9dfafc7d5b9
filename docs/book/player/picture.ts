/**
 * A frame as an SVG file, for pages that run no script. The words and the colours are those of the player: `style.css` has each
 * colour once for light and once for dark.
 */
import type { Cell, Frame, Lane } from './frames.js';
import { text } from '../../../conformance/shared/html.js';
import { FORMS } from './view.js';

export type Scheme = 'light' | 'dark';

const NAMES = 132;
const [COLUMN, ROW, HEAD, GAP] = [104, 56, 54, 4];

/** A colour of the player by its name. @throws Error for a name that the style does not have */
function coloursOf(style: string, scheme: Scheme): (name: string) => string {
  const pairs = new Map([...style.matchAll(/--([\w-]+): light-dark\((#\w+), (#\w+)\)/g)].map(([, name, light, dark]) => [name, scheme === 'light' ? light : dark]));
  return (name) => {
    const colour = pairs.get(name);
    if (colour === undefined) throw new Error(`docs/book/player/style.css: expected a colour --${name} for light and dark, and found none`);
    return colour;
  };
}

/** @param style the text of `style.css` */
export function picture({ lanes, cutover }: Frame, style: string, scheme: Scheme): string {
  const colour = coloursOf(style, scheme);
  const length = Math.max(...lanes.flatMap(({ log }) => log.map(({ index }) => index)));
  const left = (index: number): number => NAMES + (index - 1) * (COLUMN + GAP);
  const write = (x: number, y: number, words: string, fill: string, more = ''): string => `<text x="${x}" y="${y}" fill="${fill}"${more}>${text(words)}</text>`;
  const centred = (index: number, y: number, words: string, fill: string, more = ''): string => write(left(index) + COLUMN / 2, y, words, fill, ` text-anchor="middle"${more}`);

  const band = (from: number, to: number, words: string, fill: string): string => from > to ? '' :
    `${write((left(from) + left(to) + COLUMN) / 2, 16, words, colour('ink'), ' text-anchor="middle" font-weight="600"')}<path d="M${left(from)} 24H${left(to) + COLUMN}" stroke="${fill}" stroke-width="4"/>`;
  const cell = (top: number, { index, entry, form, reached }: Cell): string => {
    const bad = reached === 'halts' || reached === 'lost';
    const isHollow = reached === 'appended' || reached === 'committed';
    const ofForm = colour(form === 'empty' ? 'line' : form === 'other' ? 'plain' : form);
    const onFill = form === 'sealed' ? '#fff' : form === 'cutover' ? '#201600' : colour('ink');
    const fill = bad ? colour('bad-paper') : isHollow ? 'none' : ofForm;
    const ink = bad ? colour('bad') : isHollow ? colour('ink') : onFill;
    const border = bad ? colour('bad') : ofForm;
    return `<rect x="${left(index) + 1}" y="${top + 4}" width="${COLUMN - 2}" height="${ROW - 8}" rx="7" fill="${fill}" stroke="${border}" stroke-width="2"/>`
      + centred(index, top + 25, entry, ink, ' font-weight="600"') + centred(index, top + 43, reached === 'lost' ? reached : FORMS[form][0], ink, ' font-size="15"');
  };
  const lane = ({ node, is, says, log }: Lane, at: number): string => {
    const top = HEAD + at * ROW;
    return [
      `<path d="M0 ${top}H${left(length) + COLUMN}" stroke="${colour('line')}"/>`, write(4, top + 25, node, colour('ink'), ' font-weight="600"'),
      write(4, top + 43, says, colour(['halted', 'refuses', 'off'].includes(is) ? 'bad' : 'soft'), ' font-size="15"'), ...log.map((entry) => cell(top, entry)),
    ].join('\n');
  };
  const label = lanes.map(({ node, says }) => `${node} ${says}`).join(', ');
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${left(length) + COLUMN} ${HEAD + lanes.length * ROW}" width="${left(length) + COLUMN}" font-family="system-ui, sans-serif" font-size="17" role="img" aria-label="${text(label)}">`,
    ...cutover === null ? [] : [band(1, cutover.index, 'plaintext', colour('plain')), band(cutover.index + 1, length, 'must be encrypted', colour('sealed'))],
    write(4, 45, 'index', colour('soft'), ' font-size="15"'), ...Array.from({ length }, (_, at) => centred(at + 1, 45, String(at + 1), colour('soft'), ' font-size="15"')),
    ...lanes.map(lane), '</svg>', '',
  ].join('\n');
}
