/** Finds the code of a clause in the source of the reference. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClauseId } from '../../spec/clauses.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { referenceFiles } from '../../spec/common/reference-files.js';

/** A place in the reference that implements a clause. */
export interface SourceSymbol { readonly name: string; readonly file: string; readonly line: number }

const TAG = /^\s*\*?.*@clause\s+(.+?)\s*(?:\*\/)?$/;
const EXPORT = /^export (?:abstract )?(?:async )?(?:function\*?|const|class|interface|type) ([A-Za-z0-9_$]+)/;

/** The exports of the reference that carry the clause in a `@clause` tag, found in its source. */
export function symbolsOf(id: ClauseId): SourceSymbol[] {
  const root = packageRoot();
  return referenceFiles(root).flatMap((file) => {
    let tagged = false;
    return readFileSync(join(root, file), 'utf8').split('\n').flatMap((line, at): SourceSymbol[] => {
      if (TAG.exec(line)?.[1]?.split(/\s+/).includes(id) === true) tagged = true;
      const symbol = EXPORT.exec(line)?.[1];
      if (symbol === undefined) return [];
      const found = tagged ? [{ name: symbol, file, line: at + 1 }] : [];
      tagged = false;
      return found;
    });
  });
}
