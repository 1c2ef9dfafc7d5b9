/** Word wrap for the text below a command's options: paragraphs, and tables whose last column may be long. Pure. */

export const HELP_COLUMNS = 100;

/** The indentation of a line, with the first column if the line is a table row. */
const labelOf = (line: string): string => /^(?:.{0,48} {2})?/.exec(line)?.[0] ?? '';

/** Does `next` continue the sentence of a line that has to be wrapped? */
const continues = (line: string, next: string): boolean =>
  line.length > HELP_COLUMNS && !line.endsWith('.') && next.search(/\S/) === labelOf(line).length;

function wrapLine(line: string): string[] {
  if (line.length <= HELP_COLUMNS) return [line];
  const label = labelOf(line);
  const piece = new RegExp(`\\S.{0,${HELP_COLUMNS - label.length - 1}}(?= |$)|\\S+`, 'g');
  const pieces = line.slice(label.length).match(piece) ?? [];
  return pieces.map((text, at) => (at === 0 ? label : ' '.repeat(label.length)) + text);
}

export function wrapHelp(text: string): string {
  const lines: string[] = [];
  for (const line of text.split('\n')) {
    lines.push(continues(lines.at(-1) ?? '', line) ? `${lines.pop() ?? ''} ${line.trimStart()}` : line);
  }
  return lines.flatMap(wrapLine).join('\n');
}
