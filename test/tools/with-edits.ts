/**
 * The source of one file with the edits of mutants in it, each switched off until it is asked for. A function is there once more for each mutant that
 * has an edit in it.
 *
 * What is right notes where an edit would come to something else, so that a mutant need not be played where it does not.
 */
import type { Block, Expression, Node } from 'typescript';
import { ts } from '../../docs/book/code/typescript.js';
import { transpile, wordsIn } from './missing-names.js';

/** Calls that have no side effect. */
const HARMLESS = new RegExp(
  '\\b(?:has|get|includes|some|every|find|findRow|startsWith|endsWith|test|is[A-Z]\\w*|equals?|compare'
  + '|Number|BigInt|String)\\(', 'g');

/** Whether an expression may have a side effect. An edit of it then matters even where its value stays the same. */
const mayAct = (text: string): boolean => /\bawait\b|\+\+|--|[^=!<>]=[^=>]|\w\(/.test(text.replace(HARMLESS, '['));

/** An edit of this file. */
export interface FileEdit { readonly mutant: string; readonly text: string; readonly instead: string }

/** What takes the place of a part of the text. */
interface Placed { readonly mutant: string; readonly from: number; readonly to: number; readonly instead: string }

/** What a function does: a block, or the expression behind an arrow. */
type Body = Block | Expression;

/** A part of the text that is written otherwise, given what was written for it. */
interface Part { readonly from: number; readonly to: number; readonly write: (inner: string) => string }

/**
 * @param imports the statement that imports `$edited`, `$passed` and `$value`
 * @returns JavaScript, and what is wrong with edits that it has not, each after the id of its mutant
 */
export function withEdits(text: string, edits: readonly FileEdit[], imports: string): { readonly built: string; readonly problems: readonly string[] } {
  const source = ts.createSourceFile('source.ts', text, ts.ScriptTarget.ESNext, true);
  const problems: string[] = [];
  const bodies = new Map<Body, Set<string>>();
  const placed: Placed[] = [];
  for (const edit of edits) {
    const times = text.split(edit.text).length - 1;
    const at = text.indexOf(edit.text);
    const place = times !== 1 ? undefined : [{ ...edit, before: 0 }, apart(edit)].map(({ text: part, before, instead }) => ({ mutant: edit.mutant, instead, from: at + before, to: at + before + part.length }))
      .find(({ from, to }) => bodyAround(source, from, to) !== undefined);
    const body = place && bodyAround(source, place.from, place.to);
    if (place === undefined || body === undefined) {
      problems.push(`${edit.mutant}: ${JSON.stringify(edit.text)} ${times === 1 ? 'stands in no function' : `stands there ${times} times, expected once`}`);
      continue;
    }
    placed.push(place);
    bodies.set(body, (bodies.get(body) ?? new Set()).add(edit.mutant));
  }

  /** A part of the text with the edits of one mutant. */
  const editedBy = (mutant: string, from: number, to: number): string => {
    let [out, at] = ['', from];
    for (const edit of placed.filter((each) => each.mutant === mutant && each.from >= from && each.to <= to).sort((one, other) => one.from - other.from)) {
      out += text.slice(at, edit.from) + edit.instead;
      at = edit.to;
    }
    return out + text.slice(at, to);
  };

  const parts: Part[] = [...bodies].map(([body, mutants]) => {
    const [from, to] = [body.getStart(source), body.getEnd()];
    const others = [...mutants].map((mutant) => [`$edited(${JSON.stringify(mutant)})`, editedBy(mutant, from, to)] as const);
    const write = ts.isBlock(body) ? (inner: string) => `{ ${others.map(([isOn, other]) => `if (${isOn}) { ${other.slice(1, -1)}\nreturn; }`).join(' ')} ${inner.slice(1)}`
      : (inner: string) => `(${others.map(([isOn, other]) => `${isOn} ? (${other}) : `).join('')}(${inner}))`;
    return { from, to, write };
  });
  for (const { mutant, from, to, instead } of placed) parts.push(noting(source, { mutant, from, to, instead }));

  // What holds another part comes before it, and of the same part the first is the outermost.
  const inOrder = parts.map((part, nth) => ({ ...part, nth })).sort((one, other) => one.from - other.from || other.to - one.to || one.nth - other.nth);
  let next = 0;
  const written = (from: number, to: number): string => {
    let [out, at] = ['', from];
    for (let part = inOrder[next]; part !== undefined && part.from < to; part = inOrder[next]) {
      next += 1;
      out += text.slice(at, part.from) + part.write(written(part.from, part.to));
      at = part.to;
    }
    return out + text.slice(at, to);
  };
  const names = edits.flatMap(({ instead }) => wordsIn(instead));
  const together = transpile(`${imports} ${written(0, text.length)}`, names);
  if (together.problems.length === 0) return { built: together.code, problems };
  // Only now is each mutant transpiled alone, to name those that are broken.
  const alone = [...new Set(placed.map(({ mutant }) => mutant))].flatMap((mutant) =>
    transpile(`${imports} ${editedBy(mutant, 0, text.length)}`, names).problems.map((one) => `${mutant}: ${one}`));
  return { built: together.code, problems: [...problems, ...alone.length > 0 ? alone : together.problems] };
}

/** An edit without what both texts begin and end with: it may say more, to be found, than the function holds. */
function apart({ text, instead }: FileEdit): { readonly text: string; readonly before: number; readonly instead: string } {
  const shorter = Math.min(text.length, instead.length);
  let [before, behind] = [0, 0];
  while (before < shorter && text[before] === instead[before]) before += 1;
  while (behind < shorter - before && text.at(-1 - behind) === instead.at(-1 - behind)) behind += 1;
  return { before, text: text.slice(before, text.length - behind), instead: instead.slice(before, instead.length - behind) };
}

/** The nodes that hold a part of the text, the outermost first. */
function around(source: Node, from: number, to: number): readonly Node[] {
  const found: Node[] = [];
  const visit = (node: Node): void => {
    if (node.pos > from || node.end < to) return;
    if (node.getStart() <= from) found.push(node);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

const bodyOf = (node: Node): Body | undefined => ts.isFunctionLike(node) && 'body' in node ? node.body as Body | undefined : undefined;

/** The body of the innermost function that holds a part of the text. */
const bodyAround = (source: Node, from: number, to: number): Body | undefined => around(source, from, to)
  .filter((node): node is Body => bodyOf(node.parent ?? node) === node && (!ts.isBlock(node) || (node.getStart() < from && node.end > to))).at(-1);

/** Can a call take the place of this value? It cannot where the code needs the expression itself, such as on the left of an assignment. */
const isValue = (node: Node): boolean => {
  const { parent } = node;
  if (!ts.isExpression(node) || ts.isIdentifier(node) && !ts.isExpression(parent) || ts.isSpreadElement(node)) return false;
  if (ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent) || ts.isTypeNode(parent)) return false;
  if (ts.isCallExpression(parent) || ts.isNewExpression(parent)) return parent.expression !== node;
  return !ts.isPrefixUnaryExpression(parent) && !(ts.isBinaryExpression(parent) && parent.operatorToken.kind >= ts.SyntaxKind.FirstAssignment && parent.operatorToken.kind <= ts.SyntaxKind.LastAssignment && parent.left === node);
};

/** Notes the mutant where its edit is a value that would be another one; and otherwise where its statement is reached. */
function noting(source: Node, { mutant, from, to, instead }: Placed): Part {
  const holding = around(source, from, to);
  const id = JSON.stringify(mutant);
  const innermost = holding.findLastIndex((node) => ts.isStatement(node) || bodyOf(node.parent ?? node) === node);
  const whole = holding[innermost] ?? source;
  const value = holding.slice(innermost + (ts.isStatement(whole) || ts.isBlock(whole) ? 1 : 0)).findLast(isValue);
  if (value !== undefined) {
    const [begin, end] = [value.getStart(), value.getEnd()];
    const text = source.getSourceFile().text;
    const other = text.slice(begin, from) + instead + text.slice(to, end);
    if (other.trim() !== '' && !mayAct(other) && !/[;{]/.test(other) && !/\b(?:await|yield)\b/.test(text.slice(begin, end))) return { from: begin, to: end, write: (inner) => `$value(() => (${inner}), ${id}, () => (${other}))` };
  }
  const passed = `$passed(${id})`;
  const write = ts.isBlock(whole) ? (inner: string) => `{ ${passed}; ${inner.slice(1)}`
    : !ts.isStatement(whole) ? (inner: string) => `(${passed}, ${inner})`
      : ts.isVariableStatement(whole) || ts.isFunctionDeclaration(whole) ? (inner: string) => `${passed}; ${inner}` : (inner: string) => `{ ${passed}; ${inner} }`;
  return { from: whole.getStart(), to: whole.getEnd(), write };
}
