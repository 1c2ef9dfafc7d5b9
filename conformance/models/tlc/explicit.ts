/**
 * A module with its grouping written out: no list of `/\` or `\/` is read by its columns any more, and parentheses stand where precedence
 * decided.
 *
 * The second checker binds `=>` tighter than `/\` and `\/`, against the language, and says nothing. In a text without a choice it cannot err.
 * Input: a module without comments. Output: one that means the same; TLC finds as many states in it.
 */
interface Token { readonly text: string; readonly column: number; readonly spaced: boolean; readonly first: boolean }

const TOKEN = /"(?:[^"\\\n]|\\.)*"|\w+|\\[A-Za-z]+|<=>|\|->|\/\\|\\\/|==|=>|->|<-|<<|>>|\[\]|<>|~>|:>|@@|\.\.|<=|>=|=<|\/=|[^\s\w]/g;
const OPENING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '<<': '>>' };
const ENDS = new Set([')', ']', '}', '>>', ',', ':', '|->', '->', '<-', 'THEN', 'ELSE', 'IN', 'EXCEPT', '==']);
const UNITS = new Set(['ASSUME', 'ASSUMPTION', 'CONSTANT', 'CONSTANTS', 'VARIABLE', 'VARIABLES', 'RECURSIVE', 'THEOREM', 'LOCAL', 'INSTANCE', '=']);
const BINDERS = new Set(['\\A', '\\E', 'CHOOSE', 'LAMBDA']);
/** From the loosest; each level is split where its operators stand. */
const LEVELS: readonly (readonly string[])[] = [['=>'], ['<=>', '~>'], ['/\\', '\\/']];

export function explicit(module: string): string {
  const tokens: Token[] = [];
  for (const [row, line] of module.split('\n').entries()) {
    // The lines that begin and end the module are no expressions.
    if (/^(-{4,}|={4,}|EXTENDS\b)/.test(line)) {
      tokens.push({ text: line, column: 0, spaced: true, first: true });
      continue;
    }
    let end = 0;
    for (const { 0: text, index } of line.matchAll(TOKEN)) {
      tokens.push({ text, column: index + 1, spaced: index > end || row === 0, first: end === 0 });
      end = index + text.length;
    }
  }
  return new Writer(tokens).module();
}

class Writer {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  get #next(): Token | undefined { return this.#tokens[this.#at]; }
  #is(...texts: string[]): boolean { return this.#next !== undefined && texts.includes(this.#next.text); }
  #take(): string {
    const token = this.#next;
    if (token === undefined) throw new Error('expected a complete module, got one that ends inside an expression');
    this.#at += 1;
    return `${token.spaced || token.first ? ' ' : ''}${token.text}`;
  }

  module(): string {
    let text = '';
    while (this.#next !== undefined) {
      if (this.#next.column === 0) text += `\n${this.#take().trim()}`;
      else if (this.#startsDefinition()) text += `\n${this.#definition(0)}`;
      else if (this.#is('ASSUME', 'ASSUMPTION')) text += `\n${this.#take().trim()}${this.#expression(0)}`;
      // Declarations, to the next unit.
      else do text += this.#next.first && UNITS.has(this.#next.text) ? `\n${this.#take().trim()}` : this.#take(); while (!this.#startsUnit() && this.#next !== undefined);
    }
    return `${text.trim()}\n`;
  }

  #startsUnit(): boolean {
    const { column, first, text } = this.#next ?? { column: 0, first: true, text: '' };
    return column === 0 || (first && UNITS.has(text)) || this.#startsDefinition();
  }

  /** `Name ==`, `Name(a, b) ==` or `name[a \in S] ==`. */
  #startsDefinition(): boolean {
    if (!/^\w+$/.test(this.#next?.text ?? '')) return false;
    let at = this.#at + 1;
    for (let depth = 0; ; at += 1) {
      const { text } = this.#tokens[at] ?? { text: '' };
      if (text === '(' || text === '[') depth += 1;
      else if (text === ')' || text === ']') depth -= 1;
      else if (depth === 0 || text === '') return text === '==';
    }
  }

  #definition(column: number): string {
    let head = '';
    while (!this.#is('==')) head += this.#take();
    return `${head.trim()}${this.#take()}${this.#expression(column)}`;
  }

  /** As far as it goes: to a token that ends it, or to one that stands no further right than the list in which it is an item. */
  #expression(column: number): string {
    const operands: string[] = [''];
    const operators: string[] = [];
    let expectsOperand = true;
    const add = (text: string): void => { operands.push(`${operands.pop() ?? ''}${text}`); };
    if (this.#is('!')) {
      // What EXCEPT replaces: `![n].applied =`.
      while (!this.#is('=')) add(this.#is('[') ? this.#bracket() : this.#take());
      return `${operands.join('')}${this.#take()}${this.#expression(column)}`;
    }
    for (let token = this.#next; token !== undefined && token.column > column && !this.#ends(expectsOperand); token = this.#next) {
      const { text } = token;
      if (expectsOperand && (text === '/\\' || text === '\\/')) {
        add(` ${this.#list(token)}`);
        expectsOperand = false;
      } else if (LEVELS.some((level) => level.includes(text))) {
        operators.push(this.#take().trim());
        operands.push('');
        expectsOperand = true;
      } else if (text in OPENING) {
        add(this.#bracket());
        expectsOperand = false;
      } else if (BINDERS.has(text) || ['IF', 'CASE', 'LET'].includes(text)) {
        // These go as far to the right as they can.
        add(` (${this.#reaching(column).trim()})`);
        expectsOperand = false;
      } else {
        expectsOperand = !/^["\w@']/.test(text) || ['UNCHANGED', 'ENABLED', 'DOMAIN', 'SUBSET', 'UNION'].includes(text);
        add(this.#take());
      }
    }
    return grouped(operands, operators);
  }

  #ends(expectsOperand: boolean): boolean {
    const { text } = this.#next ?? { text: '' };
    return ENDS.has(text) || (text === '[]' && !expectsOperand) || (!expectsOperand && this.#startsUnit());
  }

  #list({ text, column }: Token): string {
    const items: string[] = [];
    while (this.#next?.text === text && this.#next.column === column) {
      this.#take();
      items.push(`(${this.#expression(column).trim()})`);
    }
    return `(${items.join(` ${text} `)})`;
  }

  #bracket(): string {
    const closing = OPENING[this.#next?.text ?? ''] ?? '';
    return this.#take() + this.#upTo(closing);
  }

  /** Expressions and what stands between them, to a word or sign and with it. */
  #upTo(end: string): string {
    let text = '';
    while (!this.#is(end)) {
      text += this.#expression(0);
      if (!this.#is(end)) text += this.#take();
    }
    return text + this.#take();
  }

  #reaching(column: number): string {
    const word = this.#next?.text;
    let text = this.#take();
    if (word === 'LET') {
      while (!this.#is('IN')) text += ` ${this.#definition(0)}`;
      text += this.#take();
    } else if (word === 'IF') text += this.#upTo('THEN') + this.#upTo('ELSE');
    else if (word === 'CASE') {
      text += this.#upTo('->') + this.#expression(column);
      while (this.#is('[]') && (this.#next?.column ?? 0) > column) text += this.#take() + this.#upTo('->') + this.#expression(column);
      return text;
    } else text += this.#upTo(':');
    return text + this.#expression(column);
  }
}

/** Operands and the operators between them, with parentheses around what binds tighter. */
function grouped(operands: readonly string[], operators: readonly string[], level = 0): string {
  const here = LEVELS[level];
  if (operators.length === 0 || here === undefined) return operands.join('');
  const parts: string[] = [], between: string[] = [];
  let from = 0;
  for (const [at, operator] of [...operators, here[0] ?? ''].entries()) {
    if (at < operators.length && !here.includes(operator)) continue;
    parts.push(grouped(operands.slice(from, at + 1), operators.slice(from, at), level + 1));
    if (at < operators.length) between.push(operator);
    from = at + 1;
  }
  return parts.length === 1 ? parts.join('') : parts.map((part, at) => `${at > 0 ? ` ${between[at - 1] ?? ''} ` : ' '}(${part.trim()})`).join('');
}
