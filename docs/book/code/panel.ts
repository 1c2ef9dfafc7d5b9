/**
 * Source files as the reader sees them beside the text: a comment is text, its code stands below it, and plumbing is folded. Every line of the file is there.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXAMPLE_FOLDER } from '../../../conformance/cli/example-code.js';
import { escaped } from './escaped.js';
import { lineBreaks } from './line-breaks.js';
import type { Paint } from './paint.js';
import { piecesOf, stepsOf, type Lines, type Piece } from './pieces.js';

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
  const inside = lines.slice(from - 1, to).map((line, at) => {
    const done = steps[from - 1 + at] ?? [];
    const saysStep = /^<i class=c> *\/\/ \d+[a-z]?\. /.test(line);
    // A line that wraps goes on below its own indentation.
    const indent = /^(?:<i class=.>)?( *)/.exec(line)?.[1]?.length ?? 0;
    return `<span${indent === 0 ? '' : ` style=--in:${indent}`}${saysStep ? ' class="says-step"' : ''}${done.length === 0 ? '' : ` data-steps="${done.join(' ')}"`}>${line}</span>`;
  });
  return `<pre class="lines" data-from="${from}" style="--from:${from - 1}"><code>${inside.join('')}</code></pre>`;
}

/** The code of the declaration that begins in a line; nothing where none does. */
export function declarationHtml(source: Source, line: number): string {
  const piece = source.pieces.find(({ is, from }) => is === 'declaration' && from === line);
  return piece === undefined ? '' : block(source, piece);
}

const plural = (count: number, one: string): string => `${count} ${one}${count === 1 ? '' : 's'}`;

/** @param link the HTML of a clause id */
function pieceHtml(source: Source, piece: Piece, link: (id: string) => string, inline: (markdown: string) => string): string {
  if (piece.is === 'plumbing') {
    const parts = [...piece.imports === 0 ? [] : [plural(piece.imports, 'import')], ...piece.types.length === 0 ? [] : [`${piece.types.length === 1 ? 'type' : 'types'} <code>${piece.types.map(escaped).join('</code>, <code>')}</code>`]];
    return `<details class="plumbing"><summary>${parts.join(', ')}</summary>${block(source, piece)}</details>`;
  }
  const { says, tags, clauses } = piece;
  const notes = [...says === '' ? [] : [inline(says)], ...tags.map((tag) => `<small>${inline(tag.replace(/^@param (\w+)/, '`$1`:').replace(/^@(\w+) /, '$1 '))}</small>`), ...clauses.length === 0 ? [] : [`<small>${clauses.map(link).join(' ')}</small>`]];
  return `<div class="declaration">${notes.length === 0 ? '' : `<p>${notes.join(' ')}</p>`}${block(source, piece)}</div>`;
}

/** Some pieces of a file, or all of it where `pieces` is null. */
export const piecesHtml = (source: Source, pieces: readonly Piece[] | null, link: (id: string) => string, inline: (markdown: string) => string): string =>
  `<section class="file${pieces === null ? ' whole' : ''}" data-file="${source.file}"><h2>${source.file.replace(`${EXAMPLE_FOLDER}/`, '')}${pieces === null ? '' : ' <small>excerpt</small>'}</h2>${
    (pieces ?? source.pieces).map((piece) => pieceHtml(source, piece, link, inline)).join('')}</section>`;
