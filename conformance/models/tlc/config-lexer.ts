/**
 * The lexical rules of a TLC configuration.
 *
 * TLC takes a lexical error for the end of the file. It then checks the directives before the error, and says nothing
 * about the rest. So cutcheck lexes each configuration too. A test compares this lexer with TLC's.
 */

/** The first place at which TLC's lexer fails. */
export interface LexicalError {
  /** Line and column count from 1. */
  readonly line: number;
  readonly column: number;
  readonly found: string;
  readonly remedy: string;
  /** The first word that TLC does not read; null if only punctuation and comments follow. */
  readonly lostWord: string | null;
}

export interface LexedConfig {
  /** Strings, and the text between spaces, comments and stray characters. It includes the words after an error. */
  readonly words: readonly string[];
  readonly error: LexicalError | null;
}

const TOKEN = new RegExp([
  String.raw`(?<space>[ \t\r\n]+|\\\*[^\r\n]*)`,
  String.raw`(?<comment>\(\*)`,
  // In a string, a backquote begins a passage that only an apostrophe ends.
  String.raw`(?<string>"(?:[^"\\\r\n\x60]|\\["\\fnrt]|\x60[^']*')*")`,
  String.raw`(?<badString>"(?:[^"\\\r\n]|\\.)*")`,
  // The backslash of /\ begins no comment, and a question mark is valid only in a pair.
  String.raw`(?<text>\w+|//|/\\|\\/|\?\?|[!#-/:<=>@[-^{-~])`,
  '(?<stray>.)',
].join('|'), 'ysu');

const WORD = /[\p{L}\p{N}_]+/u;

type Kind = 'space' | 'string' | 'badString' | 'text' | 'stray' | 'unclosedComment';
interface Token { readonly kind: Kind; readonly text: string; readonly offset: number }

export function lexConfig(text: string): LexedConfig {
  const tokens = [...tokensOf(text)];
  return { words: wordsOf(tokens), error: firstError(text, tokens) };
}

function* tokensOf(text: string): Generator<Token> {
  for (let offset = 0; offset < text.length;) {
    const token = tokenAt(text, offset);
    yield token;
    offset += token.text.length;
  }
}

function tokenAt(text: string, offset: number): Token {
  TOKEN.lastIndex = offset;
  const groups = TOKEN.exec(text)?.groups ?? {};
  for (const kind of ['space', 'string', 'badString', 'text', 'stray'] as const) {
    const matched = groups[kind];
    if (matched !== undefined) return { kind, text: matched, offset };
  }
  return commentAt(text, offset);
}

/** Block comments nest. Inside of one, quotes and `\*` mean nothing. */
function commentAt(text: string, offset: number): Token {
  const rest = text.slice(offset);
  let depth = 0;
  for (const bracket of rest.matchAll(/\(\*|\*\)/g)) {
    depth += bracket[0] === '(*' ? 1 : -1;
    if (depth === 0) return { kind: 'space', text: rest.slice(0, bracket.index + 2), offset };
  }
  return { kind: 'unclosedComment', text: rest, offset };
}

function wordsOf(tokens: readonly Token[]): string[] {
  const words: string[] = [];
  let word = '';
  for (const { kind, text } of tokens) {
    // A directive may follow a set without a space.
    const followsSet = word.endsWith('}') && WORD.test(text);
    if (kind !== 'text' || followsSet) {
      words.push(word);
      word = '';
    }
    if (kind === 'text') word += text;
    else if (kind === 'string' || kind === 'badString') words.push(text);
  }
  return [...words, word].filter((one) => one !== '');
}

function firstError(text: string, tokens: readonly Token[]): LexicalError | null {
  const token = tokens.find(({ kind }) => kind === 'stray' || kind === 'badString' || kind === 'unclosedComment');
  if (token === undefined) return null;
  const unread = tokens.slice(tokens.indexOf(token)).map((one) => one.kind === 'space' ? ' ' : one.text).join('');
  const lines = text.slice(0, token.offset).split(/\r\n?|\n/);
  return {
    line: lines.length,
    column: [...lines.at(-1) ?? ''].length + 1,
    ...describe(token, text),
    lostWord: WORD.exec(unread)?.[0] ?? null,
  };
}

function describe({ kind, text: character }: Token, text: string): Pick<LexicalError, 'found' | 'remedy'> {
  if (kind === 'unclosedComment') return { found: 'a comment that is not closed', remedy: 'close it with *)' };
  if (kind === 'badString') return { found: 'a string with an unknown escape or a backquote', remedy: 'correct it' };
  if (character === '"') return { found: 'a string that is not closed', remedy: 'close it on the same line' };
  if (character === '\ufffd' || text.includes('\0')) {
    return { found: 'a byte of another encoding', remedy: 'save the file as UTF-8' };
  }
  if (/[!-~]/.test(character)) return { found: `the character "${character}"`, remedy: 'remove it' };
  const code = `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  if (character === '\ufeff') return { found: `a byte order mark (${code})`, remedy: 'remove it' };
  if (character.trim() === '') return { found: `a special space (${code})`, remedy: 'replace it with a plain space' };
  return { found: `the character ${code}`, remedy: 'use only ASCII outside of strings and comments' };
}
