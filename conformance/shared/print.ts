/**
 * Everything that a command prints. Text from outside stays text: a terminal never obeys it. Only the colours of `palette` reach it as they are.
 *
 * Programs get JSON, and people lines and aligned columns.
 */
import pc from 'picocolors';
import type { Colors } from 'picocolors/types.js';
import { jsonText, visible } from '../../spec/common/text.js';

const ESCAPE = '\u001b';
/** Stands for the escape character in colours of our own. No text from outside can have it, since each process draws it anew. */
const OWN = `\ue000${Math.random().toString(36)}\ue000`;

/** What a terminal is sent for a line. */
const terminalLine = (line: string): string => visible(line).replaceAll(OWN, ESCAPE);

export type Palette = Pick<Colors, 'bold' | 'dim' | 'green' | 'red' | 'yellow'>;

/** Colours for lines that are printed here. */
export function palette(enabled = process.stdout.isTTY === true && pc.isColorSupported): Palette {
  const { bold, dim, green, red, yellow } = pc.createColors(enabled);
  const own = (paint: (text: string) => string) => (text: string | number | null | undefined): string => paint(terminalLine(String(text))).replaceAll(ESCAPE, OWN);
  return { bold: own(bold), dim: own(dim), green: own(green), red: own(red), yellow: own(yellow) };
}

/** One document, indented; nothing else goes to stdout. */
export const printJson = (value: unknown): void => {
  process.stdout.write(`${jsonText(value, 2)}\n`);
};

/** A document a line. */
export const printJsonLine = (value: unknown): void => {
  process.stdout.write(`${jsonText(value)}\n`);
};

export const printLines = (lines: readonly string[]): void => {
  process.stdout.write(lines.map((line) => `${terminalLine(line.trimEnd())}\n`).join(''));
};

/** Text with ends of lines of our own. */
export const printText = (text: string): void => printLines(text.replace(/\n$/, '').split('\n'));

/** The same on stderr. */
export const tellText = (text: string): void => {
  process.stderr.write(text.replace(/\n$/, '').split('\n').map((line) => `${terminalLine(line)}\n`).join(''));
};

/** Without the end of a line: the answer stands behind it. */
export const askFor = (question: string): void => {
  process.stderr.write(visible(question));
};

/** Prints a value from a store, byte by byte. */
export const printBytes = (bytes: Uint8Array): void => {
  process.stdout.write(bytes);
};

/** So many characters are written at once. */
const PAGE = 1 << 16;

/** Prints what comes, line by line, no faster than it is taken; when nothing can be written any more, nothing more is asked for. */
export async function printAll(pieces: AsyncIterable<string>): Promise<void> {
  let page = '';
  const written = (): Promise<boolean> => new Promise((resolve) => { process.stdout.write(page, (error) => resolve(!error)); });
  for await (const piece of pieces) {
    page += piece.split('\n').map(terminalLine).join('\n');
    if (page.length < PAGE) continue;
    if (!await written()) return;
    page = '';
  }
  await written();
}

/** The errors of commander quote the arguments of the user. */
export const COMMANDER_OUTPUT = { writeErr: tellText };

type Cell = string | number;

/** Rows under a head, in columns as wide as their widest cell; a column of numbers stands to the right. */
export function columns(head: readonly string[], rows: readonly (readonly Cell[])[]): string[] {
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => visible(String(row[column] ?? '')).length)));
  const numeric = head.map((_title, column) => rows.length > 0 && rows.every((row) => typeof row[column] === 'number'));
  return [head, ...rows].map((row) => row.map((cell, column) => {
    const text = visible(String(cell));
    return numeric[column] === true ? text.padStart(widths[column] ?? 0) : text.padEnd(widths[column] ?? 0);
  }).join('  ').trimEnd());
}
