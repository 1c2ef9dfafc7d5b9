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
Do not return the fields of \`looked_up_by_the_runner\`: the suite reads them from the directory. "Steps of the start" are
those of [the start-up guards](../spec/6E-3/start-up-guards.md#6e-3start-up-order).

## Vectors and repairs

The vectors record functions of elastickv, which has no repairs. A repaired store needs no second code path for them.
Checks whose ids end in \`-as-proposed\` are required only under the profile \`proposal\`. In the cases below, \`proposal\`
requires the recorded answer, and \`repaired\` also accepts the answer of the repair:

| groups | the recorded answer | also accepted under \`repaired\` |
|---|---|---|
| \`applier-script\`, \`with-state-machine\` | a key entry whose values do not fit halts the replica, or takes effect before the bootstrap | the entry is [rejected](../spec/repair/refuse-before-append.md), and changes nothing |
| \`load-epochs\` | the first nonce has the count 1 | [any count](../spec/repair/fresh-epoch.md#repaircopies-apart), with the same node id and epoch |
| those of \`raft-dispatch\` | an envelope reaches the state machine unopened, or is skipped behind a damaged header above the cutover | the replica halts at that entry |

A malformed key entry must halt the replica under both profiles. So must a fault of its own, such as a damaged registry row.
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
    '## Types', '', ...typeBlock(typesOf(all.flatMap(({ input, observed, seen }) => [input, observed, ...seen ? [seen] : []])).filter(([name]) => !DECLARED.includes(name))),
  ].join('\n');
}

const REASONS = `A *reason* is the published name of the cause of a refusal. The list is closed: an answer with any other name fails. If
your errors have names of their own, [map them once](adapter-guide.md#reasons) in the handshake.

\`cutcheck explain REASON\` prints one reason, and \`cutcheck explain CLAUSE\` the clause that demands it.

## Reasons by name

The last column tells an operator or a client what to do. Where it is empty, only code sees the reason: correct that
code or its input.
`;

const IN_ELASTICKV = `## Errors in elastickv

This table gives the reason for each named error in elastickv's code.
`;

/** `docs/reasons.md` in Markdown. */
export function reasonsPage(): string {
  const all = Object.entries<ReasonRow>(reasons);
  return [
    '<!-- Made by `npm run generate` from spec/reasons.ts and test/tools/publish; change it there. -->',
    '# Reasons', '', REASONS,
    '| reason | meaning | remedy |', '|---|---|---|',
    ...all.toSorted(([one], [other]) => one < other ? -1 : 1).map(([slug, { clause, what, remedy = '' }]) =>
      `| \`${slug}\` | ${cell(what)} (\`${clause}\`) | ${cell(remedy)} |`), '',
    IN_ELASTICKV, '| error | reason |', '|---|---|',
    ...all.flatMap(([slug, { error }]) => error === null ? [] : [`| \`${error}\` | \`${slug}\` |`]).sort(), '',
  ].join('\n');
}
