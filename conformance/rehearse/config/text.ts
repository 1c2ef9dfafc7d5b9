/** Parses a cluster file, which is JSON with comments, and keeps the line of each entry for error messages. */
import { statSync } from 'node:fs';
import { evaluate, parse, type ObjectNode } from '@humanwhocodes/momoa';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { checkedStructure } from '../../shared/read-json.js';
import { readText } from '../../shared/read-text.js';

export interface ClusterText {
  readonly value: unknown;
  /** Returns the line of an entry, or null if it is missing. */
  readonly lineOf: (entry: string) => number | null;
  /** The duplicate entries. */
  readonly repeated: readonly { readonly line: number; readonly what: string }[];
}

/** The size limit, since the parser takes a hundred times the memory of its text. */
const MOST_BYTES = 1 << 20;
/** Removed before the check of nesting depth, since brackets in them do not count. */
const STRINGS_AND_COMMENTS = /"(?:[^"\\\r\n]+|\\.)*"?|\/\/.*|\/\*[^]*?(?:\*\/|$)/g;

/** Allows comments and trailing commas. @throws InputError */
export function clusterText(path: string): ClusterText {
  if (statSync(path).size > MOST_BYTES) {
    throw new InputError(`${path}: expected a cluster file of up to 1 MB, got a larger one: move long commands into scripts`);
  }
  const text = readText(path);
  checkedStructure(path, text.replace(STRINGS_AND_COMMENTS, ''));
  const root = parsed(path, text);
  if (root.type !== 'Object') return { value: evaluate(root), lineOf: () => null, repeated: [] };
  const lines = new Map<string, number>();
  const repeated: ClusterText['repeated'][number][] = [];
  for (const { name, loc } of root.members) {
    const [entry, { line }] = [name.type === 'String' ? name.value : name.name, loc.start];
    const first = lines.get(entry);
    if (first !== undefined) repeated.push({ line, what: `expected each entry once, got "${printable(entry)}" in line ${first} too: delete one of them` });
    lines.set(entry, line);
  }
  return { value: valueOf(root), lineOf: (entry) => lines.get(entry) ?? null, repeated };
}

/** Creates only own properties, so that `__proto__` is reported like any other unknown entry. */
const valueOf = ({ members }: ObjectNode): unknown => Object.fromEntries(members.map(({ name, value }) => [name.type === 'String' ? name.value : name.name, evaluate(value)]));

function parsed(path: string, text: string): ReturnType<typeof parse>['body'] {
  try {
    return parse(text, { mode: 'jsonc', allowTrailingCommas: true }).body;
  } catch (error) {
    const { line, message } = error as Error & { readonly line?: number };
    if (line === undefined) throw error;
    const [shown, before] = [lineAt(text, line), lineAt(text, line - 1)];
    const why = shown.startsWith('#') ? 'comments begin with //, not with #'
      : /Unexpected token String/.test(message) && before !== '' && !/[,{[]$/.test(before) ? `a comma is missing after line ${line - 1}`
      : message.replace(/ \(\d+:\d+\)$/, '').replace(/^Unexpected (token|character) (.*) found\.$/, 'this is not expected there: $2');
    throw new InputError(`${path}, line ${line}: expected JSON, and ${why}${shown === '' ? '' : `: ${printable(shown, 80)}`}`);
  }
}

const lineAt = (text: string, line: number): string => text.split(/\r\n|\r|\n/)[line - 1]?.trim() ?? '';
