/** docs/results.md, from the manifests of the stores and their records. */
import { count, shellWords, visible } from '../../../spec/common/text.js';
import { isUnexplained, readDigest, readReplay, type Digest, type FailureGroup } from './digest.js';
import { STORES, type Finding, type Run, type Store } from './manifest.js';
import { CRASH_BUDGET } from './run.js';

const WIDTH = 140;

/** Text from a manifest or a store, as text in Markdown. */
const plain = (text: string): string => visible(text).replace(/[\\`*_[\]<>|&~]/g, '\\$&');

/** A space, but not before a word that would begin a list or a heading, nor inside a link or a code span. */
const BREAK = / (?![-+#=]|\d+[.)](?: |$)|[^[\]]*\]\(|[^`]*`(?:[^`]*`[^`]*`)*[^`]*$)/;

function wrapped(text: string, indent = '', width = WIDTH): string {
  const lines = [''];
  for (const word of text.split(BREAK)) {
    const line = lines.pop() ?? '';
    if (line === '') lines.push(word);
    else lines.push(...line.length + 1 + word.length > width ? [line, indent + word] : [`${line} ${word}`]);
  }
  return lines.join('\n');
}

const bullets = (items: readonly string[]): string => items.map((item) => wrapped(`- ${item}`, '  ')).join('\n');
const quoted = (message: string): string => `\`\`\`text\n${wrapped(visible(message), '    ', 110)}\n\`\`\``;
const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [tableRow(head), `|${'---|'.repeat(head.length)}`, ...rows.map(tableRow)].join('\n');
const linkTo = (id: string): string => `[${id}](#${id.toLowerCase()})`;
const fileLink = (text: string, store: Store, file: string): string => `[${text}](../${STORES}/${store.name}/${file})`;
const casesIn = (groups: readonly FailureGroup[]): number => groups.reduce((sum, { cases }) => sum + cases, 0);

interface Result { readonly store: Store; readonly run: Run; readonly digest: Digest | null }

function crashCell({ crash_states: states }: Digest): string {
  return states === null ? 'not run' : states.checked === 0 ? 'not tested' : `${states.checked}`;
}

function verdictCell({ verdict, failures, properties }: Digest): string {
  const untested = Object.keys(properties).filter((name) => properties[name] === 'not tested');
  if (verdict === 'conformant') return untested.length === 0 ? 'passes' : `passes; ${untested.join(', ')} not tested`;
  // A message that fits two findings proves neither, so it is named unless both are certain from other failures.
  const certain = failures.flatMap(({ findings }) => findings.length === 1 ? findings : []);
  const named = failures
    .filter(({ findings }) => findings.length === 1 || findings.some((id) => !certain.includes(id)));
  const findings = [...new Set(named.map((group) => group.findings.map(linkTo).join(' or ')))].sort();
  const unexplained = casesIn(failures.filter(isUnexplained));
  return `fails: ${[...findings, ...unexplained > 0 ? [`**${unexplained} unexplained**`] : []].join(', ')}`;
}

const summary = (results: readonly Result[]): string => table(
  ['run', 'version', 'verdict', 'scenarios and schedules', 'crash states'],
  results.map(({ run, digest }) => digest === null ? [linkTo(run.id), run.version, '**not recorded**', '', '']
    : [linkTo(run.id), digest.version, verdictCell(digest), `${digest.played.scenarios + digest.played.schedules}`,
      crashCell(digest)]),
);

const KINDS: Readonly<Record<Finding['kind'], { name: string; heading: string; says: string }>> = {
  bug: {
    name: 'bug', heading: 'Bugs',
    says: 'Each bug has a witness: a Go test that shows it without cutcheck, and passes while the bug exists.',
  },
  documented: {
    name: 'documented', heading: 'Documented properties',
    says: 'The suite reports these as violations, but the code does what its documentation says. They are not bugs.',
  },
  planted: {
    name: 'our mistake', heading: 'Planted mistakes',
    says: 'We made these mistakes on purpose, to show that the suite finds them. The code under test is not at fault.',
  },
};

/** How often the whole runs have met the finding, without its own scenario. */
function metBy(finding: Finding, results: readonly Result[]): string {
  const met = results.flatMap(({ run, digest }) => {
    const groups = digest?.failures.filter(({ findings }) => findings.includes(finding.id)) ?? [];
    const shared = groups.filter(({ findings }) => findings.length > 1);
    const others = [...new Set(shared.flatMap(({ findings }) => findings))].filter((id) => id !== finding.id);
    const doubt = shared.length === 0 ? '' : ` (${casesIn(shared)} could also be ${others.map(linkTo).join(' or ')})`;
    return groups.length === 0 ? [] : [`${count(casesIn(groups), 'case')} of ${linkTo(run.id)}${doubt}`];
  });
  if (met.length > 0) return `Its message appears in ${met.join(' and ')}.`;
  return results.some(({ run, digest }) => run === finding.run && digest !== null)
    ? `No case of ${linkTo(finding.run.id)} has met it; only its own scenario does.`
    : `The run ${linkTo(finding.run.id)} is not recorded.`;
}

function findingBlocks(store: Store, finding: Finding, results: readonly Result[]): string[] {
  const { id, title, cause, run, issue, witness } = finding;
  const replayed = readReplay(store, finding);
  return [
    `### ${id}`,
    wrapped(`**${plain(title)}** (${plain(store.title)} ${run.version}).`),
    ...replayed === null ? ['Its steps are not recorded.'] : [
      replayed.steps.map((step, at) => wrapped(`${at + 1}. ${plain(step)}`, '    ')).join('\n'),
      quoted(`Violated "${replayed.property.replaceAll('-', ' ')}": ${replayed.message}`),
    ],
    wrapped(`**Cause.** ${plain(cause)}`),
    bullets([
      ...issue === undefined ? [] : [`Related public issue: <${issue}>`],
      ...witness === undefined ? [] : [`Witness: \`${witness}\`.`],
      metBy(finding, results),
      `Replay ${fileLink('its scenario', store, finding.scenario)} with \`npm run stores -- ${run.id} --findings\``,
    ]),
  ];
}

function unexplainedBlocks(results: readonly Result[]): string[] {
  const blocks = results.flatMap(({ run, digest }) =>
    (digest?.failures ?? []).filter(isUnexplained).flatMap((group) => [
      wrapped(`${count(group.cases, 'case')} of ${linkTo(run.id)}, such as ${plain(group.case)}:`),
      quoted(group.message),
    ]));
  return blocks.length === 0 ? [] : [
    '## Unexplained failures',
    'No finding explains these failures. The fault may be in the adapter, in the suite or in the store.', ...blocks,
  ];
}

function runBlocks({ store, run, digest }: Result): string[] {
  const flags = run.args.length === 0 ? '' : ` Flags of the adapter: \`${shellWords(run.args)}\`.`;
  const head = [
    `### ${run.id}`,
    wrapped(`\`${run.module}\` ${digest?.version ?? run.version}: ${plain(run.title)}.${flags}`),
  ];
  if (digest === null) return [...head, `**Not recorded.** \`npm run stores -- ${run.id} --record\` records it.`];
  const { played, seconds, lines } = digest;
  const glue = lines.glue === 0 ? '' : `, and ${lines.glue} of reusable glue`;
  const adapterTime = seconds.adapter === null ? '' : `, ${seconds.adapter} s in the adapter`;
  return [
    ...head,
    table(['property', 'result'], Object.entries(digest.properties).map((row) => row.map(plain))),
    bullets([
      `**Played:** ${count(played.scenarios, 'scenario')} and ${count(played.schedules, 'schedule')}, of which `
        + `${played.failed} failed. ${fileLink('Known failures', store, `recorded/${run.id}.txt`)}.`,
      ...Object.entries(digest.reached).map(([name, text]) => `**${plain(capitalized(name))}:** ${plain(text)}.`),
      `**Cost:** ${lines.adapter} lines of Go${glue}. CPU time: ${seconds.runner} s in the runner${adapterTime}.`,
      `**Recorded:** ${digest.date}, with cutcheck ${digest.cutcheck} and ${plain(digest.go)}, in ${seconds.wall} s `
        + `on ${plain(digest.machine)}.`,
      ...digest.notes.map((note) => `**Note:** ${plain(note.replace(/^Note, /, ''))}`),
    ]),
    ...ownGaps(digest).length === 0 ? [] : ['Not tested:', bullets(ownGaps(digest).map(plain))],
  ];
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** A limit of the profile is the same in every report, so the page has it once. */
const isOfProfile = (gap: string): boolean => /: (beyond the profile|the model of the disk has none)$/.test(gap);
const ownGaps = ({ not_tested: gaps }: Digest): string[] => gaps.filter((gap) => !isOfProfile(gap));

const INTRODUCTION = `<!-- Made by "npm run generate" from store.json and recorded/ in ${STORES}. -->
# Results on real stores

The profile [\`safety\`](test-your-store.md) runs here on public Go code, which each adapter imports as a pinned
library. A verdict covers the real part of a store under the suite's model of Raft. It says nothing about the rest of
that product.`;

const LIMITS = [
  'This project has reported none of the findings to the maintainers. The linked issues were filed by others.',
  'No real power loss was tried. [Crash states](crash-states.md) come from traced system calls and a modelled disk.',
  `A run on a store with files checks ${CRASH_BUDGET} of them, fewer than \`--crash all\` does by default.`,
  `Badger v2.2007.4 has neither bug B1 nor B2 of v2.0.0: [both pass there](../${STORES}/badger/README.md).`,
];

const COMMANDS = [
  '## Run it again',
  wrapped('In a clone, with Go 1.26, a C compiler, Linux and strace. A run exits with 0 if it fails exactly as its '
    + 'list of known failures says, and a finding explains each failure. Builds and reports stay in `dist/stores`.'),
  table(['command', 'effect'], [
    ['`npm run stores`', 'confirms every finding, and plays every run'],
    ['`npm run stores -- NAME`', 'the same for one folder of `conformance/adapters/stores`, or one run'],
    ['`npm run stores -- --findings`', 'only replays the findings, and runs their witnesses'],
    ["`npm run stores -- NAME --run 'safety/restart/*'`", 'plays only some cases, without crash states'],
    ['`npm run stores -- --record`', 'rewrites the records, from which `npm run generate` makes this page'],
  ]),
  wrapped("The adapter's CPU time is that of all child processes of the runner, strace among them, without the build. "
    + 'CI confirms every finding, and plays a few cases of each run.'),
];

const bugsOf = ({ findings }: Store): number => findings.filter(({ kind }) => kind === 'bug').length;

export function resultsPage(unsorted: readonly Store[]): string {
  const stores = unsorted.toSorted((one, other) => bugsOf(other) - bugsOf(one));
  const results = stores.flatMap((store) => store.runs.map((run) => ({ store, run, digest: readDigest(store, run) })));
  const findings = stores.flatMap((store) => store.findings.map((one) => ({ store, one })));
  const kinds = Object.entries(KINDS).map(([kind, words]) => ({
    ...words,
    members: findings.filter(({ one }) => one.kind === kind),
  })).filter(({ members }) => members.length > 0);
  const commonGaps = [...new Set(results.flatMap(({ digest }) => digest?.not_tested.filter(isOfProfile) ?? []))];
  return `${[
    INTRODUCTION,
    summary(results),
    table(['finding', 'kind', 'store', 'what happens'], kinds.flatMap(({ name, members }) =>
      members.map(({ store, one }) => [linkTo(one.id), name, plain(store.title), plain(one.title)]))),
    bullets(LIMITS),
    ...unexplainedBlocks(results),
    ...kinds.flatMap(({ heading, says, members }) =>
      [`## ${heading}`, says, ...members.flatMap(({ store, one }) => findingBlocks(store, one, results))]),
    ...stores.flatMap((store) => [
      `## ${plain(store.title)}`,
      bullets([
        `**Real:** ${plain(store.real)}`, `**Imitated:** ${plain(store.imitated)}`,
        `${fileLink('The adapter', store, 'README.md')} is an example that you can copy.`,
      ]),
      ...results.filter((result) => result.store === store).flatMap(runBlocks),
    ]),
    ...commonGaps.length === 0 ? [] : ['## Not tested in any run', bullets(commonGaps.map(plain))],
    ...COMMANDS,
  ].join('\n\n')}\n`;
}
