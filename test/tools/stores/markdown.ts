/** Markdown for the pages on the stores. */
import { visible } from '../../../spec/common/text.js';

const WIDTH = 140;

/** Text from a manifest or a store, as text in Markdown. */
export const plain = (text: string): string => visible(text).replace(/[\\`*_[\]<>|&~]/g, '\\$&');

/** A space, but not before a word that would begin a list or a heading, nor inside a link or a code span. */
const BREAK = / (?![-+#=]|\d+[.)](?: |$)|[^[\]]*\]\(|[^`]*`(?:[^`]*`[^`]*`)*[^`]*$)/;

export function wrapped(text: string, indent = '', width = WIDTH): string {
  const lines = [''];
  for (const word of text.split(BREAK)) {
    const line = lines.pop() ?? '';
    if (line === '') lines.push(word);
    else lines.push(...line.length + 1 + word.length > width ? [line, indent + word] : [`${line} ${word}`]);
  }
  return lines.join('\n');
}

export const bullets = (items: readonly string[]): string => items.map((item) => wrapped(`- ${item}`, '  ')).join('\n');
export const quoted = (message: string): string =>
  `\`\`\`text\n${wrapped(visible(message), '    ', 110)}\n\`\`\``;
const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [tableRow(head), `|${'---|'.repeat(head.length)}`, ...rows.map(tableRow)].join('\n');

/** A link to the heading of a finding or a run. Without a page, it stays on the current one. */
export const linkTo = (id: string, page = ''): string => `[${id}](${page}#${id.toLowerCase()})`;
export const pageOf = (blocks: readonly string[]): string => `${blocks.join('\n\n')}\n`;
