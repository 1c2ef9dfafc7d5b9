/** Word wrap for the console. Pure. */
import { COLUMNS } from '../../shared/fit-line.js';

/** A word that is longer than a line stays whole. An empty text has no line. */
export const wrap = (text: string, columns: number): string[] =>
  text.match(new RegExp(`\\S.{0,${columns - 1}}(?= |$)|\\S+`, 'gu')) ?? [];

/** The text after its label, wrapped and indented to the width of the label. */
export function labelled(label: string, text: string): string[] {
  const [first = '', ...more] = wrap(text, COLUMNS - label.length);
  return [label + first, ...more.map((line) => ' '.repeat(label.length) + line)];
}
