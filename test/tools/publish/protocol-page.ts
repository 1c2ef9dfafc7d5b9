/** The two pages on the protocol. Their prose is edited in place, and their marked parts are made from the schemas. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { adminOperations } from '../../../conformance/protocol/admin-operations.js';
import { leaderOperations } from '../../../conformance/protocol/leader-operations.js';
import { helloArgs, helloReply, level, outcomes, request, vecArgs, vecReply } from '../../../conformance/protocol/messages.js';
import { CAPABILITIES, FILE_ROLES, operations, WAYS, type OperationName } from '../../../conformance/protocol/operations.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { cell, explainingOnce, schemaOf, typesOf, wrapped, type Node, type TypeBlock } from './type-text.js';

const MARKED_PART = /^<!-- generated: (.+) -->\n[^]*?^<!-- end -->$/gm;

const PROTOCOL_PAGE = 'docs/protocol.md';
export const RACES_PAGE = 'conformance/adapters/README.md';

/** A field is explained where it first occurs, so a part is made only when the page reaches it. */
type Parts = Readonly<Record<string, () => string[]>>;

const read = (path: string): string => readFileSync(join(packageRoot(), path), 'utf8');

export const protocolPage = (page = read(PROTOCOL_PAGE)): string =>
  withParts(PROTOCOL_PAGE, page, protocolParts(explainingOnce()));
export const racesPage = (): string => withParts(RACES_PAGE, read(RACES_PAGE), raceParts(explainingOnce()));

/** The page with fresh parts. @throws Error unless it has a mark for each part, and no other */
function withParts(path: string, page: string, parts: Parts): string {
  const expected = Object.keys(parts).sort().join(', ');
  const marked = [...page.matchAll(MARKED_PART)].map(([, name]) => name).sort().join(', ');
  if (marked !== expected) throw new Error(`${path}: expected marks for ${expected}, got ${marked}`);
  return page.replace(MARKED_PART, (_, name: string) =>
    [`<!-- generated: ${name} -->`, ...parts[name]?.() ?? [], '<!-- end -->'].join('\n'));
}

const protocolParts = (typeBlock: TypeBlock): Parts => {
  const declared = (types: Readonly<Record<string, z.ZodType>>): string[] =>
    typeBlock(Object.entries(types).map(([name, schema]) => [name, schemaOf(schema)]));
  const operationsOf = (section: Section) => (): string[] =>
    namesIn(section).flatMap((name) => operationPart(name, typeBlock));
  return {
    messages: () => declared({ request, ...outcomes }),
    hello: () => declared({ args: helloArgs, ok: helloReply }),
    capabilities: () => nameList(CAPABILITIES),
    ways: () => nameList(WAYS),
    roles: () => nameTable('role', FILE_ROLES),
    vec: () => declared({ args: vecArgs, ok: vecReply }),
    replica: operationsOf('replica'),
    leader: operationsOf('leader'),
    operator: operationsOf('operator'),
    crashes: operationsOf('crashes'),
    types: () => typeBlock(typesOf(messages)),
  };
};

function raceParts(typeBlock: TypeBlock): Parts {
  // The protocol's page has `StateReply` as the reply to `state`.
  const defined = ['StateReply', ...typesOf(messages).map(([name]) => name)];
  return {
    races: () => namesIn('races').flatMap((name) => operationPart(name, typeBlock)),
    raceTypes: () => typeBlock(typesOf(messagesIn('races')).filter(([name]) => !defined.includes(name))),
  };
}

const MAIN_SECTIONS = ['replica', 'leader', 'operator', 'crashes'] as const;
type Section = typeof MAIN_SECTIONS[number] | 'races';

const namesIn = (section: Section): OperationName[] =>
  (Object.keys(operations) as OperationName[]).filter((name) => sectionOf(name) === section);
const messagesIn = (section: Section): z.ZodType[] =>
  namesIn(section).flatMap((name) => [operations[name].args, operations[name].ok]);

function sectionOf(name: OperationName): Section {
  if (/^(crash|disk)\./.test(name)) return 'crashes';
  if (/^(race|preempt)\b/.test(name)) return 'races';
  if (Object.hasOwn(adminOperations, name)) return 'operator';
  return Object.hasOwn(leaderOperations, name) ? 'leader' : 'replica';
}

/** An answer without its crash on a virtual disk, which the page states once for all of them. */
const living = (node: Node): Node => ({
  ...node, ...(node.anyOf !== undefined && { anyOf: node.anyOf.filter(({ properties = {} }) => Object.keys(properties).join() !== 'crashed') }),
  ...(node.properties !== undefined && { properties: Object.fromEntries(Object.entries(node.properties).filter(([name]) => name !== 'crashed')) }),
});
const only = (node: Node): Node => node.anyOf?.length === 1 ? node.anyOf[0] ?? node : node;
const isEmpty = (node: Node): boolean => node.properties !== undefined && Object.keys(node.properties).length === 0;

const isLevel = (needs: string): boolean => level.options.some((each) => each === needs);

/** One operation: what it does, what it takes and what it answers. */
const operationPart = (name: OperationName, typeBlock: TypeBlock): string[] => {
  const { args, ok, needs, about } = operations[name];
  const types = [['args', schemaOf(args)], ['ok', name === 'crash.now' ? schemaOf(ok) : only(living(schemaOf(ok)))]] as const;
  return [
    `#### \`${name}\``, '', ...wrapped(`${isLevel(needs) ? `Level ${needs}.` : `Capability \`${needs}\`.`} ${about}`), '',
    ...typeBlock(types.filter(([, node]) => !isEmpty(node))),
  ];
};

/** Names and what they mean. */
const nameTable = (first: string, names: Readonly<Record<string, string>>): string[] =>
  [`| ${first} | meaning |`, '|---|---|', ...Object.entries(names).map(([name, about]) => `| \`${name}\` | ${cell(about)} |`), ''];
/** The same, where the texts are longer than a table can take. */
const nameList = (names: Readonly<Record<string, string>>): string[] => [...Object.entries(names).flatMap(([name, about]) => wrapped(`\`${name}\`: ${about}`, '- ', '  ')), ''];

const messages: readonly z.ZodType[] = [
  request, ...Object.values(outcomes), helloArgs, helloReply, vecArgs, vecReply, ...MAIN_SECTIONS.flatMap(messagesIn),
];
