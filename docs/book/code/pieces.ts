/**
 * Cuts a source file for reading: the declarations, each with its comment, and between them the plumbing, which is imports
 * and types. The pieces cover the whole file in its order.
 */
import type { ClassElement, JSDoc, Node, SourceFile, Statement } from 'typescript';
import { parsed } from './parsed.js';
import { ts } from './typescript.js';

/** Lines of a file, counted from 1, both ends included. */
export interface Lines { readonly from: number; readonly to: number }

export type Piece =
  | Lines & { readonly is: 'plumbing'; readonly imports: number; readonly types: readonly string[] }
  | Lines & { readonly is: 'declaration'; readonly says: string; readonly clauses: readonly string[]; /** Other tags, such as `@throws`. */ readonly tags: readonly string[] };

const isPlumbing = (node: Statement): boolean =>
  ts.isImportDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isExportDeclaration(node);

export function piecesOf(text: string): Piece[] {
  const source = parsed(text);
  const lineOf = (at: number): number => source.getLineAndCharacterOfPosition(at).line + 1;
  const pieces: Piece[] = [];
  let read = 0;
  for (const node of source.statements) {
    const from = lineOf(node.getStart(source));
    const to = lineOf(node.end);
    const last = pieces.at(-1);
    if (isPlumbing(node)) {
      const name = ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) ? [node.name.text] : [];
      const before = last?.is === 'plumbing' ? pieces.pop() as typeof last : { from: read + 1, imports: 0, types: [] };
      pieces.push({ is: 'plumbing', from: before.from, to, imports: before.imports + (ts.isImportDeclaration(node) ? 1 : 0), types: [...before.types, ...name] });
    } else {
      // Its own comment is shown as text. Anything else that stands in front of it belongs to its code.
      const start = commentOf(node) === undefined ? firstComment(source, node, read, from) : from;
      pieces.push(declaration(source, node, { from: start, to }));
    }
    read = to;
  }
  return pieces;
}

/** `@main` marks the one declaration that performs a clause, and `@clause` those that take part in it. */
const CLAUSE_TAGS = ['main', 'clause'];

/** The ids after those tags of a declaration. */
export const clausesOf = (node: Node, names = CLAUSE_TAGS): string[] => ts.getJSDocTags(node)
  .filter((tag) => names.includes(tag.tagName.text))
  .flatMap((tag) => ts.getTextOfJSDocComment(tag.comment)?.match(/\S+/g) ?? []);

const commentOf = (node: Node): JSDoc | undefined => ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc).at(-1);

function declaration(source: SourceFile, node: Node, lines: Lines): Piece {
  const comment = commentOf(node);
  const tags = [...comment?.tags ?? []];
  return {
    is: 'declaration', ...lines, says: ts.getTextOfJSDocComment(comment?.comment)?.replace(/\s+/g, ' ').trim() ?? '',
    clauses: clausesOf(node),
    tags: tags.filter((tag) => !CLAUSE_TAGS.includes(tag.tagName.text)).map((tag) => tag.getText(source).replace(/\s*\n\s*\*?\s*/g, ' ').trim()),
  };
}

export const memberName = (member: ClassElement): string | undefined =>
  ts.isConstructorDeclaration(member) ? 'constructor' : member.name?.getText();

/** A function or constant by its name, or a member of a class, such as `Leader.#accept`; null: the file has none. */
export function pieceNamed(text: string, name: string): Piece | null {
  const source = parsed(text);
  const lineOf = (at: number): number => source.getLineAndCharacterOfPosition(at).line + 1;
  const [first, member] = name.split('.');
  for (const node of source.statements) {
    const named = ts.isVariableStatement(node) ? node.declarationList.declarations[0] : ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node) ? node : undefined;
    if (named?.name?.getText(source) !== first) continue;
    const found = member === undefined ? node : ts.isClassDeclaration(node) ? node.members.find((one) => memberName(one) === member) : undefined;
    if (found !== undefined) return declaration(source, found, { from: lineOf(found.getStart(source)), to: lineOf(found.end) });
  }
  return null;
}

function firstComment(source: SourceFile, node: Statement, read: number, from: number): number {
  const [first] = ts.getLeadingCommentRanges(source.text, node.getFullStart()) ?? [];
  return first === undefined ? from : Math.max(read + 1, source.getLineAndCharacterOfPosition(first.pos).line + 1);
}

/** A comment like `// 3. The form.`, or `// 2. to 4.`: the steps of the spec that the lines below it do. One like `// 1. of repair/gate` is about another page. */
const STEP = /^( *)\/\/ (?!\d+\.(?: (?:to|and) \d+\.)? of )(\d+)\.(?: (to|and) (\d+)\.)?/;

/** A step such as `// 3a.` ends the one before it. */
const LETTERED_STEP = /^ *\/\/ \d+[a-z]\. /;

/** The comment of a declaration that is one step as a whole. */
const WHOLE = /^(?:Step (\d+)[:,]|(\d+)\. )/;

/**
 * The steps that each line does, as the comments say. A step ends at the next one, or where the block ends that holds its comment. A declaration without such
 * comments may be a step itself.
 */
export function stepsOf(lines: readonly string[], pieces: readonly Piece[]): readonly (readonly number[])[] {
  const steps = numberedLines(lines);
  for (const piece of pieces) {
    const [, one, other] = piece.is === 'declaration' ? WHOLE.exec(piece.says) ?? [] : [];
    const step = one ?? other;
    if (step !== undefined && steps.slice(piece.from - 1, piece.to).every((done) => done.length === 0)) steps.fill([Number(step)], piece.from - 1, piece.to);
  }
  return steps;
}

function numberedLines(lines: readonly string[]): (readonly number[])[] {
  let now: { readonly steps: readonly number[]; readonly indent: number } | null = null;
  return lines.map((line) => {
    const [, indent = '', first, joined, second] = STEP.exec(line) ?? [];
    if (first !== undefined) {
      const [from, to] = [Number(first), Number(second ?? first)];
      now = { indent: indent.length, steps: joined === 'to' ? Array.from({ length: to - from + 1 }, (_, at) => from + at) : [...new Set([from, to])] };
    } else if (LETTERED_STEP.test(line)) now = null;
    else if (now !== null && line.trim() !== '' && line.search(/\S/) < now.indent) now = null;
    return now?.steps ?? [];
  });
}
