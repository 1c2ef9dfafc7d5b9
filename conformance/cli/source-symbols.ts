/** Finds the code of a clause in the source of the reference. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClauseId } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { implementingFiles } from '../../spec/common/reference-files.js';

/** A place in the reference that implements a clause. */
export interface SourceSymbol { readonly name: string; readonly file: string; readonly line: number }

/** A doc comment, the indentation of the declaration below it, and its name. Only a method is indented. */
const DOCUMENTED = /\/\*\*((?:(?!\*\/)[^])*)\*\/\r?\n(?!import )( *)(?:[a-z]+\*? )*(#?\w+)/g;

/** The declarations that have the clause in a tag. The one with `@main` comes first. */
export function symbolsOf(id: ClauseId): SourceSymbol[] {
  const root = packageRoot();
  const found: SourceSymbol[] = [];
  for (const file of implementingFiles(root)) {
    const source = readFileSync(join(root, file), 'utf8');
    if (!source.includes(id)) continue;
    for (const { index, 0: whole, 1: comment = '', 2: indent, 3: name = '' } of source.matchAll(DOCUMENTED)) {
      const tag = comment.match(/@(main|clause)\s[^@]*/g)?.find((one) => one.split(/\s+/).includes(id));
      if (tag === undefined) continue;
      const lines = source.slice(0, index + whole.length).split('\n');
      const owner = lines.flatMap((line) => /^export class (\w+)/.exec(line)?.[1] ?? []).at(-1);
      const symbol = { name: indent === '' ? name : `${owner}.${name}`, file, line: lines.length };
      if (tag.startsWith('@main')) found.unshift(symbol);
      else found.push(symbol);
    }
  }
  return found;
}
