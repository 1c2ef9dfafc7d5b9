/**
 * The code of the decisions that a composition of the reference is made from: for each decision the function that a composition has
 * there, and for each function its lines in the repository, as they are compiled and tested.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NamedDeclaration, Statement } from 'typescript';
import { rules as ruleTable, type Composition } from '../../../spec/rules.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import type { Rules } from '../../../src/node/rules.js';
import type { Decisions, Source } from './content.js';
import { clausesOf } from '../code/pieces.js';
import { ts } from '../code/typescript.js';
import { referenceFiles } from '../../../spec/common/reference-files.js';

/** What a statement declares. For the table of rules, these are the functions that are written in it. */
function declaredBy(statement: Statement): readonly NamedDeclaration[] {
  if (ts.isFunctionDeclaration(statement)) return [statement];
  if (!ts.isVariableStatement(statement)) return [];
  const { declarations: all } = statement.declarationList;
  const table = all.find(({ name }) => name.getText() === 'repairedRules')?.initializer;
  if (table === undefined || !ts.isObjectLiteralExpression(table)) return all;
  return table.properties.filter((one) => ts.isPropertyAssignment(one) && ts.isArrowFunction(one.initializer));
}

const clausesOfDecision = (name: string): string[] =>
  [...new Set(Object.values(ruleTable).filter(({ seam }) => seam === name).map(({ clause }) => clause))];

/** The functions of the reference and of its designs, by name. */
function declarations(root: string): ReadonlyMap<string, Source> {
  const found = new Map<string, Source>();
  for (const file of referenceFiles(root)) {
    const text = readFileSync(join(root, file), 'utf8');
    const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
    for (const statement of source.statements) {
      for (const node of declaredBy(statement)) {
        const symbol = node.name?.getText(source);
        if (symbol === undefined || found.has(symbol)) continue;
        const shown = ts.isPropertyAssignment(node) ? node : statement;
        const [comment] = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc);
        const tagged = clausesOf(node);
        found.set(symbol, {
          file, line: source.getLineAndCharacterOfPosition(shown.getStart()).line + 1, text: shown.getText(),
          about: (ts.getTextOfJSDocComment(comment?.comment) ?? '').replace(/\s+/g, ' '),
          clauses: tagged.length > 0 ? tagged : clausesOfDecision(symbol),
        });
      }
    }
  }
  return found;
}

/** An anonymous function is named after its field. A flawed one gets no name, or it would show the repaired source. */
function functionNames(rules: Rules): Record<string, string> {
  return Object.fromEntries((Object.keys(rules) as (keyof Rules)[]).map((decision) => {
    const [own, repaired] = [rules[decision], compositions.repaired[decision]];
    const isNamesake = own !== repaired && own?.name === repaired?.name;
    return [decision, isNamesake ? '' : own?.name ?? ''];
  }));
}

export function decisionsOf(root: string): Decisions {
  const all = declarations(root);
  const made = Object.fromEntries(Object.entries(compositions).map(([composition, rules]) =>
    [composition, functionNames(rules)])) as Record<Composition, Record<string, string>>;
  const used = new Set(Object.values(made).flatMap((of) => Object.values(of)));
  return { made, sources: Object.fromEntries([...all].filter(([name]) => used.has(name))) };
}
