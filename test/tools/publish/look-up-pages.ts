/** The reference pages of vector groups and of reasons, `docs/formats.md` and `docs/reasons.md`, made from what the code itself uses. */
import { reasons, type ReasonRow } from '../../../spec/reasons.js';
import type { Group } from '../../../conformance/protocol/formats/format.js';
import { formats } from '../../../conformance/protocol/formats/index.js';
import { sorting } from '../../../conformance/suite/vectors/sort/index.js';
import { cell, schemaOf, typeBlock, typesOf, wrapped } from './type-text.js';

/** Types that the protocol page declares. */
const DECLARED = ['Hex', 'PositiveU64', 'U16', 'U32', 'U64'];

const FORMATS = `A *format* is a family of test vectors, such as \`raft-envelope\`. Its vectors are in *groups*, and the request \`vec\`
names both. Each group has an \`input\`, and the \`observed\` outputs that an adapter answers. A refused input has no
outputs, unless the group says so.

The *class* says what a group needs. An adapter declares the classes of each format that it answers.

| class | needs |
|---|---|
| \`codec\` | a pure function |
| \`file\` | a directory that the suite prepares, and inspects afterwards |
| \`machine\` | test doubles inside the node |

[The protocol](protocol.md#notation) explains the notation. \`cutcheck show CHECK\` prints the vectors of a check.
`;

const groupPart = (name: string, group: Group, kind: string | undefined): string[] => [
  `### \`${name}\``, '', ...wrapped(`${kind === undefined ? '' : `Class \`${kind}\`. `}${group.about}`), '',
  ...typeBlock([
    ['input', schemaOf(group.input)], ['observed', schemaOf(group.observed)],
    ...group.seen === undefined ? [] : [['looked_up_by_the_runner', schemaOf(group.seen)] as const],
  ]),
];

/** `docs/formats.md` in Markdown. */
export function formatsPage(): string {
  const all = Object.values(formats).flatMap(({ groups }) => Object.values<Group>(groups));
  return [
    '<!-- Made by `npm run generate` from conformance/protocol/formats and test/tools/publish; change it there. -->',
    '# Formats', '', FORMATS,
    ...Object.values(formats).flatMap((format) => [
      `## ${format.name}`, '', ...wrapped(format.about), '',
      ...Object.entries<Group>(format.groups).flatMap(([name, group]) => groupPart(name, group, sorting[format.name]?.[name]?.class)),
    ]),
    '## Types', '', ...typeBlock(typesOf(all.flatMap(({ input, observed }) => [input, observed])).filter(([name]) => !DECLARED.includes(name))),
  ].join('\n');
}

const REASONS = `A *reason* is the published name of the cause of a refusal. The list is closed: an answer with any other name fails. If
your errors have names of their own, [map them once](adapter-guide.md#reasons) in the handshake.

\`cutcheck explain REASON\` prints one reason, and \`cutcheck explain CLAUSE\` the clause that demands it.

## What to do

Operators and clients can see these reasons. They are grouped by remedy.
`;

const OF_FORMATS = `## Reasons of formats

Only code that reads or writes bytes sees these. Correct that code or its input.
`;

const IN_ELASTICKV = `## Errors in elastickv

For readers of elastickv's code.
`;

/** `docs/reasons.md` in Markdown. */
export function reasonsPage(): string {
  const all = Object.entries<ReasonRow>(reasons);
  const remedies = new Set(all.flatMap(({ 1: { remedy } }) => remedy ?? []));
  return [
    '<!-- Made by `npm run generate` from spec/reasons.ts and test/tools/publish; change it there. -->',
    '# Reasons', '', REASONS,
    ...[...remedies].flatMap((one) => [
      ...wrapped(`**${one}.**`, '- ', '  '),
      ...all.flatMap(([slug, { clause, what, remedy }]) => remedy === one ? wrapped(`\`${slug}\`: ${what} (\`${clause}\`)`, '  - ', '    ') : []),
    ]), '',
    OF_FORMATS, '| reason | meaning | clause |', '|---|---|---|',
    ...all.flatMap(([slug, { clause, what, remedy }]) => remedy === undefined ? [`| \`${slug}\` | ${cell(what)} | \`${clause}\` |`] : []), '',
    IN_ELASTICKV, '| error | reason |', '|---|---|',
    ...all.flatMap(([slug, { error }]) => error === null ? [] : [`| \`${error}\` | \`${slug}\` |`]).sort(), '',
  ].join('\n');
}
