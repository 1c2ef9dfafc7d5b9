/**
 * Where the book may break a source line that is too long for its panel: between the largest parts of the statement,
 * as a formatter would. The source keeps its lines and their numbers.
 */
import type { Node } from 'typescript';
import { parsed } from './parsed.js';
import { ts } from './typescript.js';

/** What fits beside the text in a window of 1440 px, with some slack for wider fonts. */
export const COLUMNS = 92;
/** A continuation line is indented by this many more columns. book.css has the same number. */
const HANGING = 4;

/** An offset at which a line may be broken. The lowest rank is tried first. */
interface Candidate { readonly at: number; readonly rank: number }

/** The parts of a node that may begin a continuation line. */
function partsOf(node: Node): readonly (Node | undefined)[] {
  if (ts.isIfStatement(node)) return [node.thenStatement, node.getChildren().find(isElse)];
  if (ts.isIterationStatement(node, false)) return [node.statement];
  if (ts.isArrowFunction(node)) return [node.body];
  if (ts.isConditionalExpression(node)) return [node.questionToken, node.colonToken];
  if (ts.isBinaryExpression(node)) return [node.operatorToken.kind === ts.SyntaxKind.EqualsToken ? node.right : node.operatorToken];
  if (ts.isPropertyAccessExpression(node) && ts.isCallExpression(node.expression)) return [node.getChildAt(1)];
  if (ts.isBlock(node) || ts.isCaseClause(node)) return node.statements;
  if (ts.isTypeLiteralNode(node) || ts.isInterfaceDeclaration(node)) return node.members;
  if (ts.isUnionTypeNode(node) || ts.isIntersectionTypeNode(node)) return node.types.slice(1);
  return [];
}
const isElse = ({ kind }: Node): boolean => kind === ts.SyntaxKind.ElseKeyword;

function candidatesOf(text: string): Candidate[] {
  const found: Candidate[] = [];
  const visit = (node: Node, depth: number): void => {
    const add = (part: Node | undefined, rank: number): void => {
      // An opening brace stays on the line of its head.
      if (part !== undefined && !ts.isBlock(part)) found.push({ at: part.getStart(), rank });
    };
    for (const part of partsOf(node)) add(part, depth);
    const children = node.getChildren().filter((child) => !ts.isJSDoc(child));
    children.forEach((child, at) => {
      if (child.kind === ts.SyntaxKind.CommaToken) add(children[at + 1], depth);
      // After `=` only if that spares a break inside the operands, and never in front of a function's parameters.
      if (ts.isVariableDeclaration(node) && child === node.initializer && !ts.isArrowFunction(child)) add(child, depth + 2);
      // The operands of `a && b && c` are peers, although the tree nests them.
      const peer = ts.isBinaryExpression(node) && ts.isBinaryExpression(child) && child.operatorToken.kind === node.operatorToken.kind;
      visit(child, peer ? depth : depth + 1);
    });
  };
  visit(parsed(text), 0);
  return found;
}

/** Splits a span at its lowest rank, and again each piece that is still too long. */
function split(from: number, to: number, room: number, candidates: readonly Candidate[]): number[] {
  const inside = candidates.filter(({ at }) => from < at && at < to);
  if (to - from <= room || inside.length === 0) return [];
  const lowest = Math.min(...inside.map(({ rank }) => rank));
  const cuts = inside.filter(({ rank }) => rank === lowest).map(({ at }) => at).sort((left, right) => left - right);
  return [...cuts, ...[from, ...cuts].flatMap((start, at) => split(start, cuts[at] ?? to, room, inside))];
}

/** The offsets of the tokens before which a line may be broken. The browser breaks at as few of them as it can. */
export function lineBreaks(text: string): ReadonlySet<number> {
  const long = [...text.matchAll(new RegExp(`^(?=.{${COLUMNS + 1}})( *)(?! |//|/?\\*).*`, 'gm'))];
  const candidates = long.length === 0 ? [] : candidatesOf(text);
  return new Set(long.flatMap(({ index, 0: line, 1: indent = '' }) =>
    split(index + indent.length, index + line.length, COLUMNS - indent.length - HANGING, candidates)));
}
