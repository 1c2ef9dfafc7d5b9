/** The reference pages of vector groups and of reasons, `conformance/vectors/formats.md` and `docs/reasons.md`, made from what the code itself uses. */
import { reasons, type ReasonRow } from '../../../spec/reasons.js';
import type { Format, Group } from '../../../conformance/protocol/formats/format.js';
import { formats } from '../../../conformance/protocol/formats/index.js';
import { sorting } from '../../../conformance/suite/vectors/sort/index.js';
import { cell, explainingOnce, schemaOf, typesOf, wrapped } from './type-text.js';

/** Types that the protocol page declares. */
const DECLARED = ['Hex', 'PositiveU64', 'U16', 'U32', 'U64'];

const FORMATS = `A *format* is a family of test vectors, such as \`raft-envelope\`. Each of its *vector groups* tests one function, and the request \`vec\`
names both. Each group has an \`input\`, and the \`observed\` outputs that an adapter answers. A refused input has no
outputs, unless the group says so.

The *class* says what a group needs. It is \`codec\` unless the group names another. An adapter declares the classes of each format
that it answers.

| class | needs |
|---|---|
| \`codec\` | a pure function |
| \`file\` | a directory that the suite prepares, and inspects afterwards |
| \`machine\` | test doubles inside the node |

[The protocol](../../docs/protocol.md#notation) explains the notation. Within a format, a field has its comment where it first occurs.
\`cutcheck show CHECK\` prints the vectors of a check.
Do not return the fields of \`looked_up_by_the_runner\`: the suite reads them from the directory. "Steps of the start" are
those of [the start-up guards](../../spec/6E-3/start-up-guards.md#6e-3start-up-order).

## Vectors and repairs

The vectors record functions of elastickv, which has no repairs. A repaired store needs no second code path for them.
Checks whose ids end in \`-as-proposed\` are required only under the profile \`proposal\`. In the cases below, \`proposal\`
requires the recorded answer, and \`repaired\` also accepts the answer of the repair:

| groups | the recorded answer | also accepted under \`repaired\` |
|---|---|---|
| \`applier-script\`, \`with-state-machine\` | a key entry whose values do not fit halts the replica, or takes effect before the bootstrap | the entry is [rejected](../../spec/repair/refuse-before-append.md), and changes nothing |
| \`load-epochs\` | the first nonce has the count 1 | [any count](../../spec/repair/fresh-epoch.md#repaircopies-apart), with the same node id and epoch |
| those of \`raft-dispatch\` | an envelope reaches the state machine unopened, or is skipped behind a damaged header above the cutover | the replica halts at that entry |

A malformed key entry must halt the replica under both profiles. So must a fault of its own, such as a damaged registry row.
For \`proposal-wrapping\`, start the nonce counter at 0 under both profiles, because its vectors compare whole envelopes.
`;

/** A format with its groups. A group names an earlier one that has the same types, instead of repeating them. */
function formatPart(format: Format): string[] {
  const typeBlock = explainingOnce();
  const firstWith = new Map<string, string>();
  const groupPart = ([name, { about, input, observed, seen }]: [string, Group]): string[] => {
    const types = Object.entries({ input, observed, ...seen && { looked_up_by_the_runner: seen } })
      .map(([part, schema]) => [part, schemaOf(schema)] as const);
    const key = JSON.stringify(types);
    const like = firstWith.get(key);
    firstWith.set(key, like ?? name);
    const kind = sorting[format.name]?.[name]?.class ?? 'codec';
    const text = kind === 'codec' ? about : `Class \`${kind}\`. ${about}`;
    const body = like === undefined ? [...wrapped(text), '', ...typeBlock(types)]
      : [...wrapped(`${text} Types as in \`${like}\`.`), ''];
    return [`### \`${name}\``, '', ...body];
  };
  return [`## ${format.name}`, '', ...wrapped(format.about), '', ...Object.entries<Group>(format.groups).flatMap(groupPart)];
}

/** `conformance/vectors/formats.md` in Markdown. */
export function formatsPage(): string {
  const all = Object.values(formats).flatMap(({ groups }) => Object.values<Group>(groups));
  return [
    '<!-- Made by `npm run generate` from conformance/protocol/formats and test/tools/publish; change it there. -->',
    '# Formats', '', FORMATS,
    ...Object.values(formats).flatMap(formatPart),
    '## Types', '', ...explainingOnce()(typesOf(all.flatMap(({ input, observed, seen }) => [input, observed, ...seen ? [seen] : []])).filter(([name]) => !DECLARED.includes(name))),
  ].join('\n');
}

const REASONS = `A *reason* is the published name of why a node refuses or halts. The list is closed: any other name from a store fails. A kit
[maps your errors to reasons](adapter-guide.md#5-halt-on-a-bad-entry). Without a kit, map them in \`reasons\` of [\`hello\`](protocol.md#hello).

\`cutcheck explain REASON\` adds the clause that demands it, the remedy for an operator, and elastickv's name for the error. It also accepts that name.

The protocol has one more name, [\`behind-earlier-proposal\`](protocol.md#what-a-leader-must-and-may-do). It comes from an adapter that cannot take a step yet,
and never from a store.
`;

/** `docs/reasons.md` in Markdown. */
export function reasonsPage(): string {
  const all = Object.entries<ReasonRow>(reasons).toSorted(([one], [other]) => one < other ? -1 : 1);
  return [
    '<!-- Made by `npm run generate` from spec/reasons.ts and test/tools/publish; change it there. -->',
    '# Reasons', '', REASONS,
    '| reason | meaning |', '|---|---|',
    ...all.map(([slug, { what }]) => `| \`${slug}\` | ${cell(what)} |`), '',
  ].join('\n');
}
