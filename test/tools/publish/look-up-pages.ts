/** The reference pages of vector groups and of reasons, `docs/formats.md` and `docs/reasons.md`, made from what the code itself uses. */
import { reasons, RESTORE_BACKUP, THEN_REPLACE, type ReasonRow } from '../../../spec/reasons.js';
import type { Format, Group } from '../../../conformance/protocol/formats/format.js';
import { formats } from '../../../conformance/protocol/formats/index.js';
import { sorting } from '../../../conformance/suite/vectors/sort/index.js';
import { cell, explainingOnce, schemaOf, typesOf, wrapped } from './type-text.js';

/** Types that the protocol page declares. */
const DECLARED = ['Hex', 'PositiveU64', 'U16', 'U32', 'U64'];

const FORMATS = `A *format* is a family of test vectors, such as \`raft-envelope\`. Its vectors are in *groups*, and the request \`vec\`
names both. Each group has an \`input\`, and the \`observed\` outputs that an adapter answers. A refused input has no
outputs, unless the group says so.

The *class* says what a group needs. It is \`codec\` unless the group names another. An adapter declares the classes of each format
that it answers.

| class | needs |
|---|---|
| \`codec\` | a pure function |
| \`file\` | a directory that the suite prepares, and inspects afterwards |
| \`machine\` | test doubles inside the node |

[The protocol](protocol.md#notation) explains the notation. Within a format, a field has its comment where it first occurs.
\`cutcheck show CHECK\` prints the vectors of a check.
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

/** `docs/formats.md` in Markdown. */
export function formatsPage(): string {
  const all = Object.values(formats).flatMap(({ groups }) => Object.values<Group>(groups));
  return [
    '<!-- Made by `npm run generate` from conformance/protocol/formats and test/tools/publish; change it there. -->',
    '# Formats', '', FORMATS,
    ...Object.values(formats).flatMap(formatPart),
    '## Types', '', ...explainingOnce()(typesOf(all.flatMap(({ input, observed, seen }) => [input, observed, ...seen ? [seen] : []])).filter(([name]) => !DECLARED.includes(name))),
  ].join('\n');
}

const REASONS = `A *reason* is the published name of the cause of a refusal. The list is closed: an answer with any other name fails. If
your errors have names of their own, [map them once](adapter-guide.md#reasons) in the handshake.

\`cutcheck explain REASON\` prints one reason, and \`cutcheck explain CLAUSE\` the clause that demands it.

## Reasons by name

The last column tells an operator or a client what to do. Where it is empty, only code sees the reason: correct that
code or its input. A number refers to [the shared remedies](#shared-remedies).
`;

/** Many remedies end with this procedure. Its last resort is to restore a backup. */
const REPLACEMENT = THEN_REPLACE.slice('replace this member: '.length);

/** A remedy with links in place of the two procedures. */
const withLinks = (remedy: string): string => remedy
  .replace(/(replace [^:.]+): (keep its directory.*)/i, (_, verb: string, steps: string) =>
    `[${verb}](#replace-a-member)${steps === REPLACEMENT ? '' : ' under another raft id'}`)
  .replace(RESTORE_BACKUP, '[restore a backup](#replace-a-member)');

/** A remedy of up to this many words stays in its row, even if other reasons have it too. */
const FEW_WORDS = 5;

const IN_ELASTICKV = `## Errors in elastickv

This table gives the reason for each named error in elastickv's code.
`;

/** `docs/reasons.md` in Markdown. */
export function reasonsPage(): string {
  const all = Object.entries<ReasonRow>(reasons).toSorted(([one], [other]) => one < other ? -1 : 1);
  const remedies = all.map(([, { remedy = '' }]) => remedy);
  const repeated = remedies.filter((remedy, at) => remedies.indexOf(remedy) < at);
  const shared = [...new Set(repeated)].filter((remedy) => remedy.split(' ').length > FEW_WORDS);
  const inRow = (remedy: string): string =>
    shared.includes(remedy) ? `[${shared.indexOf(remedy) + 1}](#shared-remedies)` : cell(withLinks(remedy));
  return [
    '<!-- Made by `npm run generate` from spec/reasons.ts and test/tools/publish; change it there. -->',
    '# Reasons', '', REASONS,
    '| reason | meaning | remedy |', '|---|---|---|',
    ...all.map(([slug, { clause, what, remedy = '' }]) =>
      `| \`${slug}\` | ${cell(what)} (\`${clause}\`) | ${inRow(remedy)} |`), '',
    '## Shared remedies', '',
    ...shared.flatMap((remedy, at) => wrapped(`${withLinks(remedy)}.`, `${at + 1}. `, '    ')), '',
    '### Replace a member', '', ...wrapped(`To replace a member, ${REPLACEMENT}.`), '',
    IN_ELASTICKV, '| error | reason |', '|---|---|',
    ...all.flatMap(([slug, { error }]) => error === null ? [] : [`| \`${error}\` | \`${slug}\` |`]).sort(), '',
  ].join('\n');
}
