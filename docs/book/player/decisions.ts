/**
 * The code of the decisions that a composition of the reference is made from: for each decision the function that a composition has
 * there, and for each function its lines in the repository, as they are compiled and tested.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Composition } from '../../../spec/rules.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import type { Decisions, Source } from './content.js';
import { ts } from '../code/typescript.js';
import { referenceFiles } from '../../../spec/common/reference-files.js';

/** The functions of the reference and of its designs, by name. */
function declarations(root: string): ReadonlyMap<string, Source> {
  const found = new Map<string, Source>();
  for (const file of referenceFiles(root)) {
    const text = readFileSync(join(root, file), 'utf8');
    const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
    for (const statement of source.statements) {
      const declared = ts.isFunctionDeclaration(statement) ? [statement] : ts.isVariableStatement(statement) ? statement.declarationList.declarations : [];
      for (const node of declared) {
        const symbol = node.name?.getText(source);
        if (symbol === undefined || found.has(symbol)) continue;
        const from = statement.getStart(source);
        const [comment] = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc);
        found.set(symbol, {
          file, line: source.getLineAndCharacterOfPosition(from).line + 1, text: text.slice(from, statement.end),
          about: (ts.getTextOfJSDocComment(comment?.comment) ?? '').replace(/\s+/g, ' '),
          clauses: ts.getJSDocTags(node).filter((tag) => tag.tagName.text === 'clause').flatMap((tag) => (ts.getTextOfJSDocComment(tag.comment) ?? '').split(/\s+/).filter(Boolean)),
        });
      }
    }
  }
  return found;
}

export function decisionsOf(root: string): Decisions {
  const all = declarations(root);
  const made = Object.fromEntries(Object.entries(compositions).map(([composition, rules]) =>
    [composition, Object.fromEntries(Object.entries(rules).map(([decision, { name }]: [string, { readonly name: string }]) => [decision, name]))])) as Record<Composition, Record<string, string>>;
  const used = new Set(Object.values(made).flatMap((of) => Object.values(of)));
  return { made, sources: Object.fromEntries([...all].filter(([name]) => used.has(name))) };
}
