/**
 * Some functions of the reference only return a constant or an argument, so that a design variant can replace them.
 * They tell a reader nothing, so the book shows the code that acts on their result.
 */
import type { Node } from 'typescript';
import { parsed } from './parsed.js';
import { memberName, type Lines } from './pieces.js';
import { ts } from './typescript.js';

/** The lines of a statement, and the function or `Class.method` that has it. */
export interface Caller extends Lines { readonly file: string; readonly symbol: string }

export function isConstantFunction(text: string, name: string): boolean {
  const value = parsed(text).statements.filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => declarationList.declarations)
    .find((declaration) => declaration.name.getText() === name)?.initializer;
  if (value === undefined || !ts.isArrowFunction(value)) return false;
  return ts.isLiteralExpression(value.body) || /^\w+$/.test(value.body.getText());
}

function enclosingSymbol(node: Node): string | undefined {
  const top = ts.findAncestor(node, ({ parent }) => ts.isSourceFile(parent));
  if (top === undefined) return undefined;
  if (ts.isVariableStatement(top)) return top.declarationList.declarations[0]?.name.getText();
  if (ts.isFunctionDeclaration(top)) return top.name?.text;
  if (!ts.isClassDeclaration(top)) return undefined;
  const member = top.members.find(({ pos, end }) => pos <= node.pos && node.end <= end);
  return member && `${top.name?.text}.${memberName(member)}`;
}

/** The statements of a file that call `name(…)` or `design.name(…)`. */
export function callersIn(file: string, text: string, name: string): Caller[] {
  if (!text.includes(name)) return [];
  const source = parsed(text);
  const lineOf = (at: number): number => source.getLineAndCharacterOfPosition(at).line + 1;
  const callers: Caller[] = [];
  const visit = (node: Node): void => {
    ts.forEachChild(node, visit);
    if (!ts.isCallExpression(node) || node.expression.getText().split('.').at(-1) !== name) return;
    const statement = ts.findAncestor(node, ts.isStatement) ?? node;
    const symbol = enclosingSymbol(node);
    if (symbol === undefined) return;
    callers.push({ file, symbol, from: lineOf(statement.getStart()), to: lineOf(statement.end) });
  };
  visit(source);
  return callers;
}
