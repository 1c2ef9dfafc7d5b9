/**
 * The messages of the protocol as types of Go, for the kit that stores in Go copy: one struct for each message, from the schemas that
 * are published. A union becomes one struct with the members of all its variants. The inputs and outputs of the vector groups are in a file of their own.
 */
import { z } from 'zod';
import { formats } from '../../../conformance/protocol/formats/index.js';
import { publishedSchemas } from '../../../conformance/cli/json-schema.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { sorting } from '../../../conformance/suite/vectors/sort/index.js';
import { wrapped, type Node } from './type-text.js';

/** Written by hand in the kit, or words of Go. */
const KNOWN: Readonly<Record<string, string>> = { U64: 'U64', PositiveU64: 'U64', Hex: 'Hex', U32: 'uint32', U16: 'uint16', U8: 'uint8', Nonce: 'Hex' };
/** Their zero means something, so that one which may be left out needs a pointer. */
const SCALARS = new Set(['U64', 'uint32', 'uint16', 'uint8', 'int64', 'bool']);
const MESSAGES = /^(request|reply|hello\.args|hello\.ok|vec\.args|vec\.ok|operations\/.+)\.schema\.json$/;

const nameOf = ($ref: string): string => $ref.slice($ref.lastIndexOf('/') + 1);
export const exported = (text: string): string => text.split(/[^A-Za-z0-9]+/)
  .map((word) => word.toLowerCase() === 'id' ? 'ID' : word.toLowerCase() === 'ids' ? 'IDs' : word.slice(0, 1).toUpperCase() + word.slice(1)).join('');
const isNull = (node: Node): boolean => node.type === 'null';
/** Where a node dies instead of answering: no variant that its other members follow. */
const isDeath = ({ properties = {} }: Node): boolean => Object.keys(properties).join() === 'crashed';

/** One type for what can be either. */
function merged(one: Node, other: Node): Node {
  if (one.properties !== undefined && other.properties !== undefined) return union([one, other]);
  if (one.type === 'string' && other.type === 'string') return { type: 'string', ...(one.description !== undefined && { description: one.description }) };
  return JSON.stringify({ ...one, description: '' }) === JSON.stringify({ ...other, description: '' }) ? one : {};
}

function union(variants: readonly Node[]): Node {
  const properties = new Map<string, Node>();
  for (const [name, member] of variants.flatMap((variant) => Object.entries(variant.properties ?? {}))) {
    const before = properties.get(name);
    properties.set(name, before === undefined ? member : merged(before, member));
  }
  const living = variants.filter((variant) => !isDeath(variant));
  return { type: 'object', properties: Object.fromEntries(properties), required: [...properties.keys()].filter((name) => living.every(({ required = [] }) => required.includes(name))) };
}

class GoTypes {
  readonly #declared = new Map<string, string[]>();

  get names(): ReadonlySet<string> {
    return new Set(this.#declared.keys());
  }

  /** The declarations by name, without these. */
  text(without: ReadonlySet<string> = new Set()): string {
    return [...this.#declared].filter(([name]) => !without.has(name)).sort(([a], [b]) => a < b ? -1 : 1).map(([, lines]) => lines.join('\n')).join('\n\n');
  }

  /** Another name for a type. */
  alias(name: string, of: string): void {
    this.#declared.set(name, [`type ${name} = ${of}`]);
  }

  declare(name: string, node: Node): void {
    if (this.#declared.has(name) || KNOWN[name] !== undefined) return;
    this.#declared.set(name, []);
    const variants = node.anyOf ?? node.oneOf;
    const comment = node.description === undefined ? [] : wrapped(node.description, '// ');
    if (node.type === 'string' && node.enum === undefined) {
      this.#declared.set(name, [...comment, `type ${name} = string`]);
      return;
    }
    this.#declared.set(name, [...comment, ...node.enum === undefined ? this.#struct(name, variants === undefined ? node : union(variants)) : this.#words(name, node.enum)]);
  }

  #words(name: string, words: readonly string[]): string[] {
    const names = words.map((word) => name + exported(word));
    const width = Math.max(...names.map(({ length }) => length));
    return [`type ${name} string`, '', 'const (', ...words.map((word, at) => `\t${names[at]?.padEnd(width) ?? ''} ${name} = "${word}"`), ')'];
  }

  #struct(name: string, { properties = {}, required = [] }: Node): string[] {
    const members = Object.entries(properties).map(([member, node]) => {
      const optional = !required.includes(member);
      return { field: exported(member), type: this.#member(name, member, node, optional), tag: `\`json:"${member}${optional ? ',omitempty' : ''}"\``, about: node.description };
    });
    if (members.length === 0) return [`type ${name} struct{}`];
    // As gofmt has it: fields stand in columns up to the next comment.
    const blocks: (typeof members)[] = [];
    for (const member of members) {
      if (member.about !== undefined || blocks.length === 0) blocks.push([]);
      blocks.at(-1)?.push(member);
    }
    return [`type ${name} struct {`, ...blocks.flatMap((block) => {
      const [fields, types] = [Math.max(...block.map(({ field }) => field.length)), Math.max(...block.map(({ type }) => type.length))];
      return block.flatMap(({ field, type, tag, about }) => [...about === undefined ? [] : wrapped(about, '\t// '), `\t${field.padEnd(fields)} ${type.padEnd(types)} ${tag}`]);
    }), '}'];
  }

  #member(owner: string, name: string, node: Node, optional: boolean): string {
    // The kit translates the errors of a store wherever they are.
    if (name === 'reasons' && owner.includes('Output')) return '[]error';
    const variants = node.anyOf ?? node.oneOf ?? [];
    const value = variants.find((variant) => !isNull(variant));
    if (variants.some(isNull) && value !== undefined) {
      const type = this.#type(owner, name, value);
      return optional ? `*Nullable[${type}]` : `*${type}`;
    }
    const type = this.#type(owner, name, node);
    return optional && (SCALARS.has(type) || this.#isStruct(type)) ? `*${type}` : type;
  }

  #isStruct(type: string): boolean {
    return this.#declared.get(type)?.some((line) => line.startsWith(`type ${type} struct`)) ?? false;
  }

  #type(owner: string, name: string, node: Node): string {
    if (node.$ref !== undefined) return KNOWN[nameOf(node.$ref)] ?? nameOf(node.$ref);
    if (node.type === 'array') return `[]${this.#type(owner, name.replace(/s$/, ''), node.items ?? {})}`;
    if (node.type === 'boolean') return 'bool';
    if (node.type === 'string' || node.enum !== undefined || node.const !== undefined) return 'string';
    if (node.type === 'integer') return 'int64';
    const variants = node.anyOf ?? node.oneOf ?? [];
    if (node.properties !== undefined || (variants.length > 0 && variants.every(({ properties }) => properties !== undefined))) {
      const inner = owner.replace(/(Args|Reply)$/, '') + exported(name);
      this.declare(inner, { ...node, description: `In ${owner}: \`${name}\`.` });
      return inner;
    }
    const { additionalProperties: values } = node;
    if (typeof values === 'object' && Object.keys(values).length > 0) return `map[string]${this.#type(owner, name, values)}`;
    // What a request brings is read once its operation is known; an answer takes any value.
    return /^(Request|.*Args)$|Input/.test(owner) ? 'json.RawMessage' : 'any';
  }
}

/** Declares types by their names. Those that others refer to come first, so that it is known what they are. */
function declareAll(types: GoTypes, named: Map<string, Node>): void {
  const refersTo = (node: Node | undefined): string[] => [...JSON.stringify(node ?? {}).matchAll(/"\$ref":"#\/\$defs\/([^"]+)"/g)].map(([, name = '']) => name);
  const declare = (name: string): void => {
    const node = named.get(name);
    if (node === undefined) return;
    named.delete(name);
    refersTo(node).forEach(declare);
    types.declare(name, node);
  };
  [...named.keys()].sort().forEach(declare);
}

function messageTypes(): GoTypes {
  const types = new GoTypes();
  const schemas = [...publishedSchemas()].filter(([name]) => MESSAGES.test(name)).map(([name, schema]) => [name, schema as Node] as const);
  const named = new Map<string, Node>(schemas.flatMap(([, { $defs = {} }]) => Object.entries($defs)));
  for (const [name, schema] of schemas) {
    if (schema.$ref !== undefined) continue;
    const [, operation = name, part] = /^(?:operations\/)?(.+)\.(args|ok)\.schema\.json$/.exec(name) ?? [];
    named.set(exported(operation) + (part === 'args' ? 'Args' : 'Reply'), schema);
  }
  declareAll(types, named);
  return types;
}

/** The file with the messages. */
export const goTypes = (): string => `// Code generated by "npm run generate" of cutcheck from the schemas of its protocol. DO NOT EDIT.

package cutcheck

import "encoding/json"

${messageTypes().text()}
`;

/** The outputs of a group: those that a valid answer has may not be left out, so that they need no pointer. A word that is not there has no zero. */
function outputsOf(observed: z.ZodType, schema: Node): Node {
  const shape = observed instanceof z.ZodObject ? observed.shape as Readonly<Record<string, z.ZodOptional>> : {};
  const isWord = ({ enum: words, const: word }: Node = {}): boolean => words !== undefined || word !== undefined;
  const isAlways = (name: string): boolean => !(shape[name]?.unwrap() instanceof z.ZodOptional) && !isWord(schema.properties?.[name]);
  return { ...schema, required: Object.keys(schema.properties ?? {}).filter(isAlways) };
}

/** What the kit must know of each group, as a table of Go. */
function groupTable(): string {
  const withOutputs = new Set(loadSuite({}).checks
    .filter(({ cases }) => cases.some(({ expect }) => expect?.observed !== undefined && expect.result !== 'valid'))
    .map(({ format, group }) => `${format}/${group}`));
  const rows = Object.entries(sorting).flatMap(([format, groups]) => Object.entries(groups).map(([group, rules]) =>
    `\t{"${format}", "${group}", "${rules.class}", ${withOutputs.has(`${format}/${group}`)}},`));
  return ['var vectorGroups = []vectorGroup{', ...rows, '}'].join('\n');
}

/** The file with the inputs and outputs of all vector groups: `RaftEnvelopeUnwrapInput`, `RaftEnvelopeUnwrapOutput`. */
export function goFormats(): string {
  const types = messageTypes();
  const messages = types.names;
  for (const format of Object.values(formats)) {
    const schema = publishedSchemas().get(`formats/${format.name}.schema.json`) as Node;
    const named = new Map<string, Node>(Object.entries(schema.$defs ?? {}));
    const same = new Map<string, string>();
    const aliases: [string, string][] = [];
    for (const [name, { about, observed }] of Object.entries(format.groups)) {
      for (const [part, of] of [['Input', schema.properties?.[`${name}.input`] ?? {}], ['Output', outputsOf(observed, schema.properties?.[`${name}.observed`] ?? {})]] as const) {
        const type = exported(format.name) + exported(name) + part;
        const known = same.get(JSON.stringify(of));
        if (known !== undefined) aliases.push([type, known]);
        else {
          same.set(JSON.stringify(of), type);
          named.set(type, { ...of, description: `${part} of ${format.name}/${name}: ${about}` });
        }
      }
    }
    declareAll(types, named);
    for (const [name, of] of aliases) types.alias(name, of);
  }
  return `// Code generated by "npm run generate" of cutcheck from the schemas of its vector formats. DO NOT EDIT.

package cutcheck

import "encoding/json"

${types.text(messages)}

${groupTable()}
`;
}

