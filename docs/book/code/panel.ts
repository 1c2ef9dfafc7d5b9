/**
 * Source files as the reader sees them beside the text: a comment is text, its code stands below it, and plumbing is folded. Every line of the file is there.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXAMPLE_FOLDER } from '../../../conformance/cli/example-code.js';
import { withParagraphs } from './comment-paragraphs.js';
import { escaped } from './escaped.js';
import { lineBreaks } from './line-breaks.js';
import type { Paint } from './paint.js';
import { piecesOf, stepsOf, type Lines, type Piece } from './pieces.js';
import { litLines } from './shown.js';

/** A file that was read, highlighted and cut. */
export interface Source {
  readonly file: string;
  readonly pieces: readonly Piece[];
  /** The HTML of each line. */
  readonly lines: readonly string[];
  /** The numbered steps that each line does. */
  readonly steps: readonly (readonly number[])[];
}

/** Reads each file once. */
export function sourceReader(root: string, paint: Paint): (file: string) => Source {
  const read = new Map<string, Source>();
  return (file) => {
    const known = read.get(file);
    if (known !== undefined) return known;
    const text = readFileSync(join(root, file), 'utf8');
    const pieces = piecesOf(text);
    const source = { file, pieces, lines: paint(text, 'ts', lineBreaks(text)), steps: stepsOf(text.split('\n'), pieces) };
    read.set(file, source);
    return source;
  };
}

/** The lines of a block. The number of a line is counted by CSS, from the one before the first. */
function block({ lines, steps }: Source, { from, to }: Lines): string {
  const inside = withParagraphs(lines.slice(from - 1, to)).map(({ html: line, is }, at) => {
    const done = steps[from - 1 + at] ?? [];
    const saysStep = /^<i class=c> *\/\/ \d+[a-z]?\. /.test(line);
    // A line that wraps goes on below its own indentation. The star of a comment is indented by one more.
    const indent = /^(?:<i class=.>)?( *?)(?= \* |\S)/.exec(line)?.[1]?.length ?? 0;
    const classes = [...is === 'code' ? [] : [is], ...saysStep ? ['says-step'] : []];
    const attributes = [
      indent === 0 ? '' : ` style=--in:${indent}`,
      classes.length === 0 ? '' : ` class="${classes.join(' ')}"`,
      done.length === 0 ? '' : ` data-steps="${done.join(' ')}"`,
    ];
    return `<span${attributes.join('')}>${line}</span>`;
  });
  return `<pre class="lines" data-from="${from}" style="--from:${from - 1}"><code>${inside.join('')}</code></pre>`;
}

/** The code of the declaration that begins in a line, or of one of its steps; nothing where none begins. */
export function declarationHtml(source: Source, line: number, step?: number): string {
  const piece = source.pieces.find(({ is, from }) => is === 'declaration' && from === line);
  if (piece === undefined) return '';
  return litLines(piece, source.steps, step === undefined ? [] : [step]).map((lines) => block(source, lines)).join('');
}

/** The last line of the comment that opens a file; 0 if it has none. */
function headerEnd({ lines }: Source): number {
  return lines[0]?.startsWith('<i class=c>/**') === true ? lines.findIndex((line) => line.includes('*/')) + 1 : 0;
}

const plural = (count: number, one: string): string => `${count} ${one}${count === 1 ? '' : 's'}`;

/** @param link the HTML of a clause id */
function pieceHtml(source: Source, piece: Piece, link: (id: string) => string, inline: (markdown: string) => string): string {
  if (piece.is === 'plumbing') {
    const parts = [...piece.imports === 0 ? [] : [plural(piece.imports, 'import')], ...piece.types.length === 0 ? [] : [`${piece.types.length === 1 ? 'type' : 'types'} <code>${piece.types.map(escaped).join('</code>, <code>')}</code>`]];
    // The header says what the file is for, so it is not folded with the imports.
    const header = piece.from === 1 ? headerEnd(source) : 0;
    const opening = header === 0 ? '' : `<div class="header">${block(source, { from: 1, to: header })}</div>`;
    const folded = block(source, { from: piece.from + header, to: piece.to });
    return `${opening}<details class="plumbing"><summary>${parts.join(', ')}</summary>${folded}</details>`;
  }
  const { says, tags, clauses } = piece;
  const notes = [...says === '' ? [] : [inline(says)], ...tags.map((tag) => `<small>${inline(tag.replace(/^@param (\w+)/, '`$1`:').replace(/^@(\w+) /, '$1 '))}</small>`), ...clauses.length === 0 ? [] : [`<small>${clauses.map(link).join(' ')}</small>`]];
  return `<div class="declaration">${notes.length === 0 ? '' : `<p>${notes.join(' ')}</p>`}${block(source, piece)}</div>`;
}

/** Some pieces of a file, or all of it where `pieces` is null. */
export const piecesHtml = (source: Source, pieces: readonly Piece[] | null, link: (id: string) => string, inline: (markdown: string) => string): string =>
  `<section class="file${pieces === null ? ' whole' : ''}" data-file="${source.file}"><h2>${source.file.replace(`${EXAMPLE_FOLDER}/`, '')}${pieces === null ? '' : ' <small>excerpt</small>'}</h2>${
    (pieces ?? source.pieces).map((piece) => pieceHtml(source, piece, link, inline)).join('')}</section>`;
