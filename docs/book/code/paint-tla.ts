/** Highlights TLA+, for which the highlighter has no grammar. The classes are those of the other languages. */
import { escaped } from './escaped.js';

const KEYWORDS = 'ASSUME|CASE|CHOOSE|CONSTANTS?|DOMAIN|ELSE|ENABLED|EXCEPT|EXTENDS|FALSE|IF|IN|INSTANCE|LET|OTHER|RECURSIVE'
  + '|SUBSET|THEN|THEOREM|TRUE|UNCHANGED|UNION|VARIABLES?|WITH';
const TOKEN = new RegExp([
  String.raw`(?<c>\\\*.*|\(\*.*?\*\))`, '(?<s>"[^"]*")', String.raw`(?<k>/\\|\\/|\\[A-Za-z]+|\b(?:${KEYWORDS})\b)`,
  String.raw`(?<n>\b\d+\b)`, String.raw`(?<f>\b[A-Z]\w*(?=\(| ==))`, String.raw`\w+|.`,
].join('|'), 'g');

/** @returns the HTML of each line */
export const paintTla = (text: string): string[] => text.split('\n').map((line) =>
  [...line.matchAll(TOKEN)].map(({ 0: token, groups = {} }) => {
    const name = Object.keys(groups).find((one) => groups[one] !== undefined);
    return name === undefined ? escaped(token) : `<i class=${name}>${escaped(token)}</i>`;
  }).join(''));
