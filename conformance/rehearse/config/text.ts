/** The text of a cluster file: JSON with comments, as people leave it after an edit. Each mistake is named with its line. */
import { evaluate, parse, type ObjectNode } from '@humanwhocodes/momoa';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { readText } from '../../shared/read-text.js';

export interface ClusterText {
  readonly value: unknown;
  /** The line of an entry; null: it is not there. */
  readonly lineOf: (entry: string) => number | null;
}

/** Comments may stand on lines of their own and after an entry, and a comma may follow the last entry. @throws InputError */
export function clusterText(path: string): ClusterText {
  const text = readText(path);
  const root = parsed(path, text);
  if (root.type !== 'Object') return { value: evaluate(root), lineOf: () => null };
  const lines = new Map<string, number>();
  for (const { name, loc } of root.members) {
    const [entry, { line }] = [name.type === 'String' ? name.value : name.name, loc.start];
    const first = lines.get(entry);
    if (first !== undefined) throw new InputError(`${path}, line ${line}: expected each entry once, got "${printable(entry)}" in line ${first} too: delete one of them`);
    lines.set(entry, line);
  }
  return { value: valueOf(root), lineOf: (entry) => lines.get(entry) ?? null };
}

/** The object has its own members alone. So a name such as `__proto__` is an unknown name like any other. */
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
