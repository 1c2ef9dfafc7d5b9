/** Schemas as text to read: types in the way of TypeScript, with what is said of a member as a comment above it. */
import { z } from 'zod';

export interface Node {
  readonly type?: string | readonly string[]; readonly description?: string; readonly $ref?: string; readonly enum?: readonly string[]; readonly const?: unknown;
  readonly items?: Node; readonly anyOf?: readonly Node[]; readonly oneOf?: readonly Node[]; readonly properties?: Readonly<Record<string, Node>>; readonly required?: readonly string[];
  readonly $defs?: Readonly<Record<string, Node>>; readonly additionalProperties?: Node | boolean; readonly minimum?: number; readonly maximum?: number;
}

/** The longest line of prose, and of a type that stays on one line. */
const WIDTH = 110;

const nameOf = ($ref: string): string => $ref.slice($ref.lastIndexOf('/') + 1);
const jsonSchema = (schema: z.ZodType): Node => z.toJSONSchema(schema, { target: 'draft-2020-12', io: 'input' }) as Node;

/** The schema itself, also where it is published as a named definition that the root refers to. */
export function schemaOf(schema: z.ZodType): Node {
  const root = jsonSchema(schema);
  return root.$ref === undefined ? root : root.$defs?.[nameOf(root.$ref)] ?? root;
}

/** The named types that these schemas refer to, by name. */
export function typesOf(schemas: readonly z.ZodType[]): readonly (readonly [string, Node])[] {
  const types = new Map(schemas.map(jsonSchema).flatMap(({ $ref = '', $defs = {} }) =>
    Object.entries($defs).filter(([name]) => name !== nameOf($ref))));
  return [...types].sort(([a], [b]) => a < b ? -1 : 1);
}

/** Prose, broken into lines that a terminal shows whole. */
export function wrapped(text: string, first = '', next = first): string[] {
  const lines: string[] = [];
  let line = first;
  for (const word of text.split(/\s+/).filter((each) => each !== '')) {
    if (line.length + word.length >= WIDTH && line.trim() !== first.trim()) {
      lines.push(line.trimEnd());
      line = next;
    }
    line += `${word} `;
  }
  return [...lines, line.trimEnd()];
}

/** The description of a type or a field, as a comment. A line break in it stays. */
const commentOf = ({ description }: Node, indent: string): string[] =>
  description?.split('\n').flatMap((line) => wrapped(line, `${indent}// `)) ?? [];

const variantsOf = (node: Node): readonly Node[] | undefined => node.anyOf ?? node.oneOf;

/** A type on one line. `$ref` names are those of the published definitions. */
function short(node: Node): string {
  if (node.$ref !== undefined) return nameOf(node.$ref);
  if (node.enum !== undefined) return node.enum.map((value) => `"${value}"`).join(' | ');
  if (node.const !== undefined) return JSON.stringify(node.const);
  const variants = variantsOf(node);
  if (variants !== undefined) return variants.map(short).join(' | ');
  if (node.type === 'array') return `[${node.items === undefined ? 'any' : short(node.items)}]`;
  if (node.properties !== undefined) return `{${Object.entries(node.properties).map(([name, member]) => `${named(node, name)}: ${short(member)}`).join(', ')}}`;
  if (typeof node.additionalProperties === 'object') return `{name: ${short(node.additionalProperties)}}`;
  return node.type === undefined ? 'any' : [node.type].flat().join(' | ');
}
const named = (node: Node, name: string): string => `${name}${node.required?.includes(name) === true ? '' : '?'}`;

/** Whether something is said of a member, so that the type needs a line for each. */
const isCommented = (node: Node): boolean => Object.values(node.properties ?? {}).some((member) => member.description !== undefined || isCommented(member))
  || (variantsOf(node) ?? []).some(isCommented) || (node.items !== undefined && isCommented(node.items));

/** A type on as many lines as it needs. The first has no indentation. */
function long(node: Node, indent: string): string[] {
  const line = short(node);
  if (!isCommented(node) && indent.length + line.length <= WIDTH) return [line];
  const variants = variantsOf(node) ?? node.enum?.map((value): Node => ({ const: value }));
  if (variants !== undefined) {
    return ['', ...variants.flatMap((variant) => {
      const [first = '', ...rest] = long(variant, `${indent}    `);
      return [...commentOf(variant, `${indent}  `), `${indent}  | ${first}`, ...rest];
    })];
  }
  if (node.type === 'array' && node.items !== undefined) {
    const items = long(node.items, indent);
    return items.map((text, at) => `${at === 0 ? '[' : ''}${text}${at === items.length - 1 ? ']' : ''}`);
  }
  if (node.properties === undefined) return [line];
  return ['{', ...membersOf(node, `${indent}  `), `${indent}}`];
}

function membersOf(node: Node, indent: string): string[] {
  return Object.entries(node.properties ?? {}).flatMap(([name, member]) => {
    const [first = '', ...rest] = long(member, indent);
    return [...commentOf(member, indent), `${indent}${named(node, name)}: ${first}`.trimEnd(), ...rest];
  });
}

/** A type without the comments of fields that are in `explained`. It adds the others to that set. */
function withoutRepeats(node: Node, explained: Set<string>): Node {
  const visit = (inner: Node): Node => withoutRepeats(inner, explained);
  const field = ([name, member]: [string, Node]): [string, Node] => {
    const { description, ...bare } = member;
    const key = `${name} ${description}`;
    const isRepeat = explained.has(key);
    explained.add(key);
    return [name, visit(isRepeat ? bare : member)];
  };
  const { properties, items, anyOf, oneOf } = node;
  return {
    ...node,
    ...properties && { properties: Object.fromEntries(Object.entries(properties).map(field)) },
    ...items && { items: visit(items) },
    ...anyOf && { anyOf: anyOf.map(visit) },
    ...oneOf && { oneOf: oneOf.map(visit) },
  };
}

export type TypeBlock = (types: readonly (readonly [string, Node])[]) => string[];

/** Makes the blocks of one part of a page, which explain a field only where it first occurs. */
export function explainingOnce(): TypeBlock {
  const explained = new Set<string>();
  return (types) => typeBlock(types.map(([name, node]) => [name, withoutRepeats(node, explained)]));
}

/** A block that declares types by name. */
const typeBlock: TypeBlock = (types) => types.length === 0 ? [] : [
  '```ts', ...types.flatMap(([name, node]) => {
    const [first = '', ...rest] = long(node, '');
    const range = node.type === 'integer' && node.maximum !== undefined ? `  // ${node.minimum ?? 0} to ${node.maximum}` : '';
    return [...commentOf(node, ''), `${name} = ${first}${range}`.trimEnd(), ...rest];
  }), '```', '',
];

/** Table cells. */
export const cell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('\n', ' ');
