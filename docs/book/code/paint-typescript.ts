/**
 * Highlights TypeScript by its syntax tree, which the build has anyway. It knows what a grammar of patterns does not: what is a type. Types are set back, so that
 * the rule in a line comes forward.
 */
import type { Node } from 'typescript';
import { escaped } from './escaped.js';
import { parsed } from './parsed.js';
import { ts } from './typescript.js';

/** Comment, keyword, string, number, name of a function, type. */
type Class = 'c' | 'k' | 's' | 'n' | 'f' | 't' | '';

/** Is it the name of a function, where that is made or called? */
function namesFunction(node: Node): boolean {
  const { parent } = node;
  if (ts.isCallExpression(parent)) return parent.expression === node;
  if (ts.isPropertyAccessExpression(parent)) return parent.name === node && ts.isCallExpression(parent.parent) && parent.parent.expression === parent;
  if (ts.isVariableDeclaration(parent)) return parent.name === node && parent.initializer !== undefined && ts.isArrowFunction(parent.initializer);
  return (ts.isFunctionDeclaration(parent) || ts.isMethodDeclaration(parent) || ts.isClassDeclaration(parent)) && parent.name === node;
}

function classOf(token: Node, inType: boolean): Class {
  if (inType) return 't';
  const { kind } = token;
  if (kind === ts.SyntaxKind.StringLiteral || (kind >= ts.SyntaxKind.NoSubstitutionTemplateLiteral && kind <= ts.SyntaxKind.TemplateTail)) return 's';
  if (kind === ts.SyntaxKind.NumericLiteral || kind === ts.SyntaxKind.BigIntLiteral) return 'n';
  if (kind >= ts.SyntaxKind.FirstKeyword && kind <= ts.SyntaxKind.LastKeyword) return 'k';
  return ts.isIdentifier(token) && namesFunction(token) ? 'f' : '';
}

/** What a function of one line returns. It stays together where the line is too long for the page. */
const isRule = (node: Node, text: string): boolean => ts.isArrowFunction(node.parent) && node.parent.body === node && ts.isVariableDeclaration(node.parent.parent) && !ts.isBlock(node)
  && !text.slice(node.pos, node.end).includes('\n');

/** What stands between one break and the next stays together, as `<u>`. */
const grouped = (line: string): string => line.replace(/<wbr>(.*?)(?=<wbr>|<\/?b>|$)/g, '<u>$1</u>');

/**
 * @param breaks offsets of the tokens before which a line may be broken
 * @returns the HTML of each line
 */
export function paintTypeScript(text: string, breaks: ReadonlySet<number> = new Set()): string[] {
  const source = parsed(text);
  let html = '';
  let [read, open]: [number, Class] = [0, ''];
  const put = (part: string, name: Class): void => {
    if (part.trim() !== '' && name !== open) {
      html += `${open === '' ? '' : '</i>'}${name === '' ? '' : `<i class=${name}>`}`;
      open = name;
    }
    // An element ends with its line.
    html += open === '' ? escaped(part) : escaped(part).replaceAll('\n', `</i>\n<i class=${open}>`);
  };
  const mark = (tag: string): void => {
    html += `${open === '' ? '' : '</i>'}${tag}`;
    open = '';
  };
  let rule = false;
  const visit = (node: Node, inType: boolean): void => {
    if (node.kind !== ts.SyntaxKind.SourceFile && isRule(node, text)) {
      put(text.slice(read, node.getStart(source)), 'c');
      read = node.getStart(source);
      mark('<b>');
      rule = true;
    }
    const children = node.getChildren(source).filter((child) => !ts.isJSDoc(child));
    if (children.length === 0) {
      if (node.end === node.getStart(source)) return;
      // Between tokens there is nothing but space and comments.
      put(text.slice(read, node.getStart(source)), 'c');
      if (breaks.has(node.getStart(source))) mark('<wbr>');
      put(text.slice(node.getStart(source), node.end), classOf(node, inType));
      read = node.end;
      // With its semicolon, which would not stand alone.
      if (rule && node.kind === ts.SyntaxKind.SemicolonToken) {
        mark('</b>');
        rule = false;
      }
    } else {
      children.forEach((child, at) => {
        const next = children[at + 1];
        const announces = child.kind === ts.SyntaxKind.ColonToken && next !== undefined && ts.isTypeNode(next);
        visit(child, inType || announces || (ts.isTypeNode(child) && !ts.isExpressionWithTypeArguments(child)) || ts.isTypeParameterDeclaration(child));
      });
    }
  };
  visit(source, false);
  put(text.slice(read), 'c');
  return `${html}${open as Class === '' ? '' : '</i>'}`.replace(/<i class=.><\/i>/g, '').split('\n').map(grouped);
}
