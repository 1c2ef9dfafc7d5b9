/** The mechanical mistakes that can be made in a module of the TypeScript example, and the module with all of them. */
import type { BinaryExpression, Node } from 'typescript';
import { ts } from '../../../../docs/book/code/typescript.js';

export interface Mutation {
  /** `FUNCTION: BEFORE → AFTER`. It has no line number, so it outlasts edits elsewhere in the file. */
  readonly name: string;
  /** The whole condition or statement that changes, and its new text. */
  readonly site: Node;
  readonly replacement: string;
}

/** Each comparison is moved by one, loses a direction, or gains one. */
const COMPARISONS: Readonly<Record<string, readonly string[]>> = {
  '<': ['<=', '!=='],
  '>': ['>=', '!=='],
  '<=': ['<', '==='],
  '>=': ['>', '==='],
  '!==': ['<', '>'],
  '===': ['<=', '>='],
};

/** Operands that have no two sides: the example's numbers are unsigned, and its tags have no order. */
const ONE_SIDED = /^(0n?|null|undefined|'.*')$/;

const operatorOf = (node: Node): string => ts.isBinaryExpression(node) ? node.operatorToken.getText() : '';
const isLogical = (node: Node): node is BinaryExpression => ['&&', '||'].includes(operatorOf(node));
const isComparison = (node: Node): node is BinaryExpression => Object.hasOwn(COMPARISONS, operatorOf(node));
const isNegation = (node: Node): boolean =>
  ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken;

function isCondition(node: Node): boolean {
  const { parent } = node;
  if (ts.isIfStatement(parent)) return parent.expression === node;
  if (ts.isConditionalExpression(parent) && parent.condition === node) return true;
  return isLogical(node) || isComparison(node) || isNegation(node);
}

function outermostCondition(node: Node): Node {
  const { parent } = node;
  const isPart = isLogical(parent) || isNegation(parent) || ts.isParenthesizedExpression(parent);
  return isPart ? outermostCondition(parent) : node;
}

function functionOf(node: Node): string {
  if (ts.isConstructorDeclaration(node)) return node.parent.name?.text ?? 'constructor';
  const isNamed = ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) || ts.isGetAccessor(node);
  if (isNamed) return node.name?.getText() ?? 'default';
  return ts.isSourceFile(node) ? node.fileName : functionOf(node.parent);
}

function otherComparisons(node: BinaryExpression): string[] {
  const [left, right] = [node.left.getText(), node.right.getText()];
  if (ONE_SIDED.test(right)) return [];
  return (COMPARISONS[operatorOf(node)] ?? []).map((operator) => `${left} ${operator} ${right}`);
}

export function mutationsOf(file: string, text: string): Mutation[] {
  const found: Mutation[] = [];
  const counts = new Map<string, number>();
  const add = (node: Node, after: string, site: Node): void => {
    const label = `${functionOf(node)}: ${node.getText()} → ${after}`.replace(/\s+/g, ' ');
    const nth = (counts.get(label) ?? 0) + 1;
    counts.set(label, nth);
    const replacement = text.slice(site.getStart(), node.getStart()) + after + text.slice(node.end, site.end);
    found.push({ name: nth === 1 ? label : `${label} (${nth})`, site, replacement });
  };
  const visit = (node: Node): void => {
    if (ts.isExpressionStatement(node)) add(node.expression, 'undefined', node.expression);
    if (isCondition(node)) {
      const site = outermostCondition(node);
      const variants = site === node ? ['true', 'false'] : [];
      if (isLogical(node)) variants.push(node.left.getText(), node.right.getText());
      if (isComparison(node)) variants.push(...otherComparisons(node));
      for (const variant of variants) add(node, variant, site);
    }
    ts.forEachChild(node, visit);
  };
  ts.forEachChild(ts.createSourceFile(file, text, ts.ScriptTarget.ESNext, true), visit);
  return found;
}

/**
 * Conditions and calls of `check…` are taken to have no effect but their value or exception. If one has, its mutation
 * is tried in too few scenarios: it may survive wrongly, but is never killed wrongly.
 */
function hasEffects(site: Node): boolean {
  const text = site.getText();
  if (/\bawait\b/.test(text)) return true;
  return ts.isExpressionStatement(site.parent) && !/^[\w.]*\b(check|throwIf)[A-Z]\w*\(/.test(text);
}

/** The text of a node, with each mutation in it behind a switch of `switches.ts`. Its place in `all` is its number. */
export function withSwitches(node: Node, all: readonly Mutation[]): string {
  const { text } = node.getSourceFile();
  let original = '';
  let at = node.getStart();
  ts.forEachChild(node, (child) => {
    original += text.slice(at, child.getStart()) + withSwitches(child, all);
    at = child.end;
  });
  original += text.slice(at, node.end);

  const own = [...all.entries()].filter(([, { site }]) => site === node);
  if (own.length === 0) return original;
  if (hasEffects(node)) {
    const branches = own.map(([number, { replacement }]) => `$switches.isOn(${number}) ? ${replacement} : `);
    return `(${branches.join('')}${original})`;
  }
  const variants = own.map(([number, { replacement }]) => `[${number}, () => ${replacement}]`);
  return `$switches.choose(() => ${original}, [${variants.join(', ')}])`;
}
