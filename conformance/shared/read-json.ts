/** Reads JSON that people have edited, or programs have exported. A mistake is named with its line, and nothing is dropped without a word. */
import { parse, type ValueNode } from '@humanwhocodes/momoa';
import secureJson from 'secure-json-parse';
import { InputError } from '../../spec/common/errors.js';
import { printable } from '../../spec/common/text.js';
import { membersOf, structureOf } from './json-structure.js';

/** As deep as a line of the protocol. */
const MOST_LEVELS = 64;
/** A mistake is looked for in so many characters: the tree of a text takes a hundred times its memory. */
const SEARCHED = 1 << 22;

/**
 * The value of a text that is one JSON document.
 *
 * @param line that of the file in which the text begins
 * @throws InputError naming the file and the line: no JSON, a member that stands twice or is named after the prototype, or too many levels
 */
export function parseJson(file: string, text: string, line = 1, levels = MOST_LEVELS): unknown {
  const { members } = checkedStructure(file, text, levels);
  let value: unknown;
  try {
    value = secureJson.parse(text, { protoAction: 'error', constructorAction: 'ignore' });
  } catch (error) {
    throw new InputError(`${file}: ${mistakeIn(text, line, error instanceof Error ? error.message : String(error))}`);
  }
  if (membersOf(value) !== members) throw new InputError(`${file}: ${repeatedIn(text, line)}`);
  return value;
}

/** Call this before a parser that recurses. @throws InputError if the text is nested too deeply */
export function checkedStructure(file: string, text: string, levels = MOST_LEVELS): ReturnType<typeof structureOf> {
  const structure = structureOf(text);
  if (structure.depth > levels) throw new InputError(`${file}: expected at most ${levels} levels of nesting, got more`);
  return structure;
}

const lineAt = (text: string, at: number, first: number): number => first + (text.slice(0, at).match(/\r\n?|\n/g)?.length ?? 0);

/** What is wrong with a text that is no JSON. */
function mistakeIn(text: string, line: number, why: string): string {
  if (why.includes('forbidden prototype')) return 'expected no member with the name "__proto__", got one';
  const at = placeOf(text, why);
  if (at === null) return `expected JSON, got ${printable(why)}`;
  const [got = ''] = /^[\w.+-]{1,20}|./su.exec(text.slice(at, at + 20)) ?? [];
  const [before] = /\S(?=\s*$)/u.exec(text.slice(Math.max(0, at - 200), at)) ?? [];
  const quoted = (some: string): string => some === '"' ? `'"'` : `"${printable(some)}"`;
  return `line ${lineAt(text, at, line)}: expected JSON, got ${got === '' ? 'the end' : quoted(got)}${before === undefined ? '' : ` after ${quoted(before)}`}`;
}

/** Where the mistake is; null: nothing says it. Of some mistakes Node tells the place, and of others the parser of momoa. */
function placeOf(text: string, why: string): number | null {
  const told = /at position (\d+)/.exec(why)?.[1];
  if (told !== undefined) return Number(told);
  if (why.startsWith('Unexpected end')) return text.length;
  try {
    parse(text.slice(0, SEARCHED));
  } catch (error) {
    if (error instanceof Error && 'offset' in error && typeof error.offset === 'number' && error.offset < SEARCHED) return error.offset;
  }
  return null;
}

/** Of a member that stands twice JSON.parse would drop the first. */
function repeatedIn(text: string, line: number): string {
  const found = text.length > SEARCHED ? null : repeated(parse(text).body);
  return found === null ? 'expected each member once, got one twice' : `line ${line + found.line - 1}: expected each member once, got "${printable(found.name)}" twice`;
}

function repeated(node: ValueNode): { readonly name: string; readonly line: number } | null {
  if (node.type === 'Array') return first(node.elements.map(({ value }) => value));
  if (node.type !== 'Object') return null;
  const names = new Set<string>();
  for (const { name, loc } of node.members) {
    const text = name.type === 'String' ? name.value : name.name;
    if (names.has(text)) return { name: text, line: loc.start.line };
    names.add(text);
  }
  return first(node.members.map(({ value }) => value));
}

function first(nodes: readonly ValueNode[]): ReturnType<typeof repeated> {
  for (const node of nodes) {
    const found = repeated(node);
    if (found !== null) return found;
  }
  return null;
}
