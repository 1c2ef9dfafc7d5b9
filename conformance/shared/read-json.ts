/** Parses JSON that users have edited or exported. An error names its line, and a duplicate field is an error. */
import { parse, type ValueNode } from '@humanwhocodes/momoa';
import secureJson from 'secure-json-parse';
import { InputError } from '../../spec/common/errors.js';
import { printable } from '../../spec/common/text.js';
import { membersOf, structureOf } from './json-structure.js';

/** The same limit on nesting as in the adapter protocol. */
const MAX_DEPTH = 64;
/**
 * Only this many characters are searched for an error, since a syntax tree takes a hundred times the memory of its
 * text.
 */
const SEARCHED = 1 << 22;

/**
 * Parses one JSON document.
 *
 * @param line the line of the file at which the text begins
 * @throws InputError naming the file and line, for invalid JSON, a duplicate field, `__proto__`, or too deep nesting
 */
export function parseJson(file: string, text: string, line = 1, levels = MAX_DEPTH): unknown {
  const { members } = checkedStructure(file, text, levels);
  let value: unknown;
  try {
    value = secureJson.parse(text, { protoAction: 'error', constructorAction: 'ignore' });
  } catch (error) {
    throw new InputError(`${file}: ${describeSyntaxError(text, line, error instanceof Error ? error.message : String(error))}`);
  }
  if (membersOf(value) !== members) throw new InputError(`${file}: ${describeDuplicate(text, line)}`);
  return value;
}

/** Call this before a parser that recurses. @throws InputError if the text is nested too deeply */
export function checkedStructure(file: string, text: string, levels = MAX_DEPTH): ReturnType<typeof structureOf> {
  const structure = structureOf(text);
  if (structure.depth > levels) throw new InputError(`${file}: expected at most ${levels} levels of nesting, got more`);
  return structure;
}

const lineAt = (text: string, at: number, firstLine: number): number => firstLine + (text.slice(0, at).match(/\r\n?|\n/g)?.length ?? 0);

/** Describes a syntax error. @param why the parser's message */
function describeSyntaxError(text: string, line: number, why: string): string {
  if (why.includes('forbidden prototype')) return 'expected no member with the name "__proto__", got one';
  const at = errorOffset(text, why);
  if (at === null) return `expected JSON, got ${printable(why)}`;
  const [got = ''] = /^[\w.+-]{1,20}|./su.exec(text.slice(at, at + 20)) ?? [];
  const [before] = /\S(?=\s*$)/u.exec(text.slice(Math.max(0, at - 200), at)) ?? [];
  const quoted = (some: string): string => some === '"' ? `'"'` : `"${printable(some)}"`;
  return `line ${lineAt(text, at, line)}: expected JSON, got ${got === '' ? 'the end' : quoted(got)}${before === undefined ? '' : ` after ${quoted(before)}`}`;
}

/** Finds the offset of a syntax error, or null. Node gives it for some errors, and momoa's parser for others. */
function errorOffset(text: string, why: string): number | null {
  const position = /at position (\d+)/.exec(why)?.[1];
  if (position !== undefined) return Number(position);
  if (why.startsWith('Unexpected end')) return text.length;
  try {
    parse(text.slice(0, SEARCHED));
  } catch (error) {
    if (error instanceof Error && 'offset' in error && typeof error.offset === 'number' && error.offset < SEARCHED) return error.offset;
  }
  return null;
}

/** Describes the first duplicate field. `JSON.parse` would silently keep only the last value. */
function describeDuplicate(text: string, line: number): string {
  const found = text.length > SEARCHED ? null : findDuplicate(parse(text).body);
  return found === null ? 'expected each member once, got one twice' : `line ${line + found.line - 1}: expected each member once, got "${printable(found.name)}" twice`;
}

function findDuplicate(node: ValueNode): { readonly name: string; readonly line: number } | null {
  if (node.type === 'Array') return firstDuplicate(node.elements.map(({ value }) => value));
  if (node.type !== 'Object') return null;
  const names = new Set<string>();
  for (const { name, loc } of node.members) {
    const text = name.type === 'String' ? name.value : name.name;
    if (names.has(text)) return { name: text, line: loc.start.line };
    names.add(text);
  }
  return firstDuplicate(node.members.map(({ value }) => value));
}

function firstDuplicate(nodes: readonly ValueNode[]): ReturnType<typeof findDuplicate> {
  for (const node of nodes) {
    const found = findDuplicate(node);
    if (found !== null) return found;
  }
  return null;
}
